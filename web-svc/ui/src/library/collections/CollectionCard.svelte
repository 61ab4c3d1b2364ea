<script lang="ts">
  import { shownCount, type Collection } from '../../api/library/collections';
  import { isAhead } from '../../api/video';
  import CardAudience from '../../video/cards/CardAudience.svelte';
  import { formatDate, formatMoment } from '../../utilities/format';
  import { collectionPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import Cover from './Cover.svelte';
  import { describeDeletion, isDeletionNear } from './ends/deletion';

  interface Props {
    collection: Collection;
    /** The level of the title among the headings of the page. */
    level: 2 | 3;
  }
  const { collection, level }: Props = $props();
  const completion = $derived(collection.can_manage ? null : collection.completion);
</script>

<li class="card">
  <a class="card-link" href={collectionPath(collection.id)}>
    <Cover {collection} />
    <svelte:element this={`h${level}`} class="card-title" title={collection.title}>{collection.title}</svelte:element>
  </a>
  {#if isDeletionNear(collection)}<p class="note deletion">{describeDeletion(collection)}</p>{/if}
  {#if collection.archived}<p class="note muted">{m.ends_archived()}</p>{/if}
  {#if isAhead(collection.available_until)}
    <p class="note muted">{m.ends_until({ time: formatDate(collection.available_until ?? '') })}</p>
  {/if}
  {#if completion?.total}<p class={['note', { finished: completion.finished_all }]}>{m.progress_count(completion)}</p>{/if}
  {#if collection.due_at && !completion?.finished_all}<p class="note">
      {m.collections_due({ time: formatMoment(collection.due_at) })}
    </p>{/if}
  <p class="card-meta">
    <CardAudience shared={collection} />
    {#if collection.channel}<span class="owner">{collection.channel.name}</span>{/if}
    <span class="count">{m.collections_count({ count: shownCount(collection) })}</span>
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

  .note {
    font-size: var(--text-s);
  }

  .finished {
    color: var(--accent);
    font-weight: 600;
  }

  .deletion {
    color: var(--warning);
  }

  .count {
    flex: none;
  }
</style>
