<script lang="ts" generics="T extends string">
  import { ChevronDown } from 'lucide';
  import Icon from '../Icon.svelte';

  interface Props {
    /** Names the choice for screen readers. */
    label: string;
    value: T | undefined;
    /** The first one has no value, and is the default. */
    choices: { value?: T; label: string }[];
    onChoose(value: T | undefined): void;
  }
  const { label, value, choices, onChoose }: Props = $props();
</script>

<span class={['chip', { chosen: value !== undefined }]}>
  <select aria-label={label} value={value ?? ''} onchange={(event) => onChoose(choices[event.currentTarget.selectedIndex]?.value)}>
    {#each choices as choice (choice.value)}<option value={choice.value ?? ''}>{choice.label}</option>{/each}
  </select>
  <Icon icon={ChevronDown} />
</span>

<style>
  .chip {
    position: relative;
    padding: 0;
  }

  select {
    max-width: 16rem;
    height: 100%;
    padding: 0 2rem 0 0.75rem;
    border: 0;
    border-radius: inherit;
    appearance: none;
    background: transparent;
    text-overflow: ellipsis;
    field-sizing: content;
  }

  option {
    background: var(--surface-raised);
    color: var(--text);
  }

  .chip :global(.icon) {
    position: absolute;
    right: 0.625rem;
    pointer-events: none;
  }

  .chosen {
    border-color: transparent;
    background: var(--accent-soft);
    color: var(--accent);
    font-weight: 600;
  }
</style>
