<!-- The removed parts, each with buttons to look at it and to bring it back. -->
<script lang="ts">
  import { RotateCcw } from 'lucide';
  import Icon from '../../../components/Icon.svelte';
  import { m } from '../../../paraglide/messages';
  import type { Editing } from '../model/editing.svelte';

  const { editing }: { editing: Editing } = $props();
  const current = $derived(editing.gap);
</script>

{#if editing.gaps.length === 0}
  <p>{m.cut_nothing_removed()}</p>
{:else}
  <ol>
    <!-- With the index as the key, the focus passes to the next part when one is brought back. -->
    {#each editing.gaps as gap, i (i)}
      {const times = $derived(`${editing.frames.format(gap.start)} – ${editing.frames.format(gap.end)}`)}
      <li class={{ current: gap === current }}>
        <button class="link-button number" type="button" onclick={() => editing.show(gap.start)}>{times}</button>
        <button class="button quiet" type="button" aria-label="{m.cut_bring_back()}: {times}" onclick={() => editing.bringBack(gap)}>
          <Icon icon={RotateCcw} />{m.cut_bring_back()}
        </button>
      </li>
    {/each}
  </ol>
  <button class="button" type="button" onclick={() => editing.bringBack({ start: 0, end: editing.frames.total })}>
    {m.cut_bring_all_back()}
  </button>
{/if}

<style>
  li {
    display: flex;
    align-items: center;
    padding-left: var(--space-2);
    border-radius: var(--radius-m);
  }

  button {
    outline-offset: -2px;
  }

  .link-button {
    flex: 1;
    align-self: stretch;
    font-weight: 500;
    text-align: start;
  }

  .current {
    background: var(--fill);
  }
</style>
