<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Video } from '../../api/video';
  import { m } from '../../paraglide/messages';
  import type { Section } from './own-videos';

  interface Props {
    sections: Section[];
    selectedCount: number;
    isAllSelected: boolean;
    isLoading: boolean;
    showsRecording: boolean;
    onToggleAll(): void;
    row: Snippet<[Video]>;
  }
  const { sections, selectedCount, isAllSelected, isLoading, showsRecording, onToggleAll, row }: Props = $props();
</script>

<div class="videos">
  <table class={['table', { selecting: selectedCount > 0 }]} aria-busy={isLoading}>
    <thead>
      <tr>
        <th class="pick">
          <label>
            <input
              class="check"
              type="checkbox"
              bind:checked={() => isAllSelected, onToggleAll}
              indeterminate={selectedCount > 0 && !isAllSelected}
            />
            <span class="visually-hidden">{m.studio_select_all()}</span>
          </label>
        </th>
        <th class="video">{m.studio_video()}</th>
        <th class="who">{m.sharing_who()}</th>
        <th class="date">{showsRecording ? m.studio_recorded() : m.studio_added()}</th>
        <th class="size">{m.studio_size()}</th>
        <th class="more"><span class="visually-hidden">{m.people_actions()}</span></th>
      </tr>
    </thead>
    {#each sections as { month, videos } (month)}
      <tbody>
        {#if month}<tr class="month"><th colspan="6" scope="rowgroup"><h2>{month}</h2></th></tr>{/if}
        {#each videos as video (video.id)}{@render row(video)}{/each}
      </tbody>
    {/each}
  </table>
  {#if isLoading}{#each { length: 5 }, i (i)}<span class="skeleton"></span>{/each}{/if}
</div>

<style>
  .videos {
    container: videos / inline-size;
  }

  .table :global(.video) {
    width: 100%;
  }

  .table :global(.more) {
    padding-inline: 0;
  }

  th {
    white-space: nowrap;
  }

  .table .month:hover {
    background: none;
  }

  h2 {
    padding-block: var(--space-4) var(--space-2);
    color: var(--text);
    font-size: var(--text-m);
  }

  .skeleton {
    display: block;
    height: 3.375rem;
    margin-block: 1.375rem;
  }

  @container videos (max-width: 58rem) {
    .table :global(.size) {
      display: none;
    }
  }

  @container videos (max-width: 44rem) {
    .table :global(:is(.who, .date)) {
      display: none;
    }
  }

  /* On phones, a long press or the menu of a video begins a selection. */
  @media (max-width: 39.99rem) {
    .table:not(.selecting) :global(:is(thead, .pick)) {
      display: none;
    }

    .table :global(.video),
    .month th {
      padding-inline: 0;
    }
  }
</style>
