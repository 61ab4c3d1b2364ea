<!-- Names the chosen files that have no row on this page. -->
<script lang="ts">
  import ShortList from '../../../library/assignments/ShortList.svelte';
  import { m } from '../../../paraglide/messages';
  import { uploadQueue as queue } from '../upload-queue.svelte';

  interface Props {
    /** The page shows only the uploads into this collection. */
    collection: string | undefined;
  }
  const { collection }: Props = $props();

  const NAMES_AT_FIRST = 20;

  const { others, captions } = $derived(queue.leftOut);
  const refusals = $derived(queue.tally.arrived.flatMap((item) => item.captionProblems));
  const elsewhere = $derived(collection ? queue.items.filter((item) => item.collection !== collection && item.outcome !== 'arrived') : []);
</script>

{@render list(m.upload_not_videos({ count: others.length }), others)}
{@render list(m.collect_stray_captions({ count: captions.length }), captions)}
{@render list(m.upload_captions_refused({ count: refusals.length }), refusals)}
{#if elsewhere.length > 0}<p><a href="/upload">{m.upload_elsewhere({ count: elsewhere.length })}</a></p>{/if}
{#if !queue.isSaved && queue.items.length > 1}<p>{m.upload_list_unsaved()}</p>{/if}

{#snippet list(title: string, names: string[])}
  {#if names.length > 0}
    <details>
      <summary>{title}</summary>
      <ShortList items={names} first={NAMES_AT_FIRST}>
        {#snippet children(shown)}
          <ul>
            {#each shown as name, index (index)}<li>{name}</li>{/each}
          </ul>
        {/snippet}
      </ShortList>
    </details>
  {/if}
{/snippet}

<style>
  details,
  p {
    margin-bottom: var(--space-3);
    padding: var(--space-3) var(--space-4);
    border-radius: var(--radius-l);
    background: var(--warning-soft);
    overflow-wrap: anywhere;
  }

  summary {
    min-height: 1.5rem;
    cursor: pointer;
  }
</style>
