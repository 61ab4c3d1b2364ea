<script lang="ts">
  import type { IconNode } from 'lucide';
  import type { HTMLButtonAttributes } from 'svelte/elements';
  import Icon from '../../../components/Icon.svelte';
  import { singleKeys } from '../../../utilities/keyboard/single-keys.svelte';

  interface Props extends HTMLButtonAttributes {
    /** The accessible name, which the tooltip repeats. */
    label: string;
    /** The key that does the same. */
    shortcut?: string;
    icon: IconNode;
    element?: HTMLButtonElement;
  }
  let { label, shortcut, icon, element = $bindable(), class: classes, ...attributes }: Props = $props();
  const key = $derived(singleKeys.areOn ? shortcut : undefined);
</script>

<button {...attributes} bind:this={element} class={['icon-button', classes]} type="button" aria-label={label} aria-keyshortcuts={key}>
  <Icon {icon} />
  <span class="tooltip" aria-hidden="true">{label}{#if key}<kbd>{key}</kbd>{/if}</span>
</button>

<style>
  button {
    --control: 40px;

    position: relative;
    color: var(--media-text);
  }

  button:hover,
  button[aria-expanded='true'] {
    background: rgb(255 255 255 / 16%);
  }

  button:focus-visible {
    outline-color: var(--media-text);
    outline-offset: -2px;
  }

  button :global(.icon) {
    width: 1.375rem;
    height: 1.375rem;
  }

  button[aria-pressed='true'] :global(.icon) {
    color: var(--media-accent);
  }

  /* Not everybody can tell the two colours apart. */
  button[aria-pressed='true']::after {
    position: absolute;
    inset: auto 25% 4px;
    height: 2px;
    border-radius: 1px;
    background: var(--media-accent);
    content: '';
  }

  button[data-badge]::after {
    position: absolute;
    top: 1px;
    right: -2px;
    padding: 0 3px;
    border-radius: 4px;
    background: var(--media-accent);
    color: #000;
    content: attr(data-badge);
    font-size: 0.6875rem;
    font-weight: 650;
    line-height: 1.2;
  }

  .tooltip {
    position: absolute;
    bottom: calc(100% + 0.375rem);
    left: 50%;
    visibility: hidden;
    background: rgb(13 20 21 / 94%);
    color: var(--media-text);
    line-height: 1.4;
    white-space: nowrap;
    pointer-events: none;
    transform: translateX(-50%);
  }

  /* The outer ones would leave the picture. */
  button:first-child .tooltip {
    left: 0;
    transform: none;
  }

  button:last-child .tooltip {
    right: 0;
    left: auto;
    transform: none;
  }

  button:focus-visible .tooltip {
    visibility: visible;
  }

  @media (hover: hover) {
    button:hover .tooltip {
      visibility: visible;
      transition: visibility 0s 500ms;
    }
  }

  button[aria-expanded='true'] .tooltip {
    visibility: hidden;
  }

  @media (pointer: coarse) {
    button {
      --control: 44px;
    }
  }
</style>
