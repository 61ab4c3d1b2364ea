<script lang="ts">
  import type { Collection } from '../api/collections';
  import CardAudience from '../cards/CardAudience.svelte';
  import { formatMoment } from '../lib/format';
  import { collectionPath } from '../lib/route';
  import { m } from '../paraglide/messages';
  import Cover from './Cover.svelte';

  interface Props {
    collection: Collection;
    /** The level of the title among the headings of the page. */
    level: 2 | 3;
  }
  const { collection, level }: Props = $props();
</script>

<li class="card">
  <a class="card-link" href={collectionPath(collection.id)}>
    <Cover {collection} />
    <svelte:element this={`h${level}`} class="card-title" title={collection.title}>{collection.title}</svelte:element>
  </a>
  {#if collection.due_at}<p class="due">{m.collections_due({ time: formatMoment(collection.due_at) })}</p>{/if}
  <p class="card-meta">
    <CardAudience shared={collection} />
    <span class="count">{m.collections_count({ count: collection.video_count })}</span>
  </p>
</li>

<style>
  .card-link {
    padding-top: 6px;
  }

  /* The edge of a second picture tells a collection from a video. */
  .card-link::before {
    position: absolute;
    inset: 0 0.75rem auto;
    height: 4px;
    border-radius: 4px 4px 0 0;
    background: var(--line-strong);
    content: '';
    opacity: 0.5;
  }

  .due {
    font-size: var(--text-s);
  }

  .count {
    flex: none;
  }
</style>
