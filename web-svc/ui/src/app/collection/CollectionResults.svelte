<script lang="ts">
  import { SearchX } from 'lucide';
  import { untrack } from 'svelte';
  import type { Collection } from '../../api/library/collections';
  import { isTooLong, searchVideos, type FoundVideo } from '../../api/library/watching';
  import { EntryList } from '../../video/lists/entry-list';
  import LoadMore from '../../video/lists/LoadMore.svelte';
  import type { CardList } from '../../library/actions/video-actions';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import { m } from '../../paraglide/messages';
  import Result from '../../library/search/Result.svelte';
  import TooLong from '../../library/search/TooLong.svelte';

  interface Props {
    collection: Collection;
    q: string;
    /** The list of all videos, which has to follow changes, too. */
    page: CardList;
  }
  const { collection, q, page }: Props = $props();

  const id = $derived(collection.id);
  const list = $derived.by(() => {
    const query = { q, collection: id };
    return new EntryList<FoundVideo>((cursor, signal) => searchVideos({ ...query, cursor }, signal));
  });
  const cardList: CardList = $derived({
    collection,
    remove(videoId) {
      const restores = [list.remove(videoId), page.remove(videoId)];
      return () => restores.forEach((restore) => restore());
    },
    replace(video) {
      list.replace(video);
      page.replace(video);
    },
  });

  $effect(() => {
    if (isTooLong(q)) return;
    const opened = list;
    return untrack(() => opened.open());
  });
</script>

<div role="status">
  {#if isTooLong(q)}<TooLong level={2} />{:else if list.empty}<EmptyState title={m.search_nothing({ q })} icon={SearchX} level={2} />{/if}
</div>
<ol aria-busy={list.loading && !isTooLong(q)}>
  {#each list.items as found (found.video.id)}<Result {found} {q} {cardList} collection={id} />{/each}
</ol>
<LoadMore {list} />
