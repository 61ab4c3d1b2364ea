<script lang="ts" module>
  import type { IconNode } from 'lucide';

  export interface SelectionAction {
    label: string;
    icon: IconNode;
    run(): void;
  }
</script>

<script lang="ts">
  import { X } from 'lucide';
  import { m } from '../paraglide/messages';
  import Icon from './Icon.svelte';

  interface Props {
    count: number;
    actions: SelectionAction[];
    onClear(): void;
  }
  const { count, actions, onClear }: Props = $props();
  const id = $props.id();
</script>

<div class="selection-bar" role="group" aria-labelledby={id}>
  <strong {id} role="status">{m.studio_selected({ count })}</strong>
  <div class="actions">
    {#each actions as { label, icon, run } (label)}
      <button class="button quiet" type="button" title={label} onclick={run}><Icon {icon} /><span>{label}</span></button>
    {/each}
  </div>
  <button class="icon-button" type="button" aria-label={m.studio_clear()} onclick={onClear}><Icon icon={X} /></button>
</div>

<style>
  .selection-bar {
    display: flex;
    align-items: center;
    gap: var(--space-2);
    min-height: 3.5rem;
    padding-inline: var(--space-4) var(--space-2);
    border-radius: var(--radius-m);
    background: linear-gradient(var(--accent-soft), var(--accent-soft)), var(--surface);
    container-type: inline-size;
  }

  strong {
    white-space: nowrap;
  }

  .actions {
    position: relative;
    display: flex;
    flex: 1;
    min-width: 0;
    padding-block: var(--space-1);
    overflow-x: auto;
  }

  @container (max-width: 60rem) {
    .actions:has(> :nth-child(3)) span {
      position: absolute;
      width: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }

    .actions:has(> :nth-child(3)) .button {
      flex: 0 1 3rem;
      min-width: 1.75rem;
      padding: 0;
    }

    .actions:has(> :nth-child(3)) :global(.icon) {
      margin: 0;
    }
  }

  @container (max-width: 30rem) {
    .actions:not(:has(> :nth-child(3))) :global(.icon) {
      display: none;
    }
  }
</style>
