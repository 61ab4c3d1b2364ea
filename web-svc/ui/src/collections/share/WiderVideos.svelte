<!-- Offers to make the videos private that reach further than their home. -->
<script lang="ts">
  import { changeAllVideos, listAll, listCollectionVideos, type Collection } from '../../api/collections';
  import type { Video } from '../../api/video';
  import Notice from '../../components/Notice.svelte';
  import { Attempt } from '../../lib/attempt.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    collection: Collection;
    onChange(): Promise<void>;
  }
  const { collection, onChange }: Props = $props();

  const attempt = new Attempt();
  let wider: Video[] = $state.raw([]);

  const { id, visibility } = $derived(collection);
  /** A text, so that it only changes when the people do. */
  const chosen = $derived(JSON.stringify(collection.shared_with));

  $effect(() => {
    wider = [];
    if (visibility === 'public' || !chosen) return;
    const [home, abort] = [id, new AbortController()];
    listAll((cursor) => listCollectionVideos(home, { cursor }, abort.signal)).then(
      (videos) => (wider = videos.filter((video) => video.collection === home && video.audience?.wider_than_home)),
      // The cards mark these videos, too.
      () => undefined,
    );
    return () => abort.abort();
  });

  async function makePrivate(): Promise<void> {
    await changeAllVideos(wider, { visibility: 'private', shared_with: { users: [], groups: [] } });
    wider = [];
    await onChange();
  }
</script>

{#if wider.length > 0}
  <div class="notice warning">
    <div>
      <p role="status">{m.collections_more_visible({ count: wider.length })}</p>
      <button class="link-button" type="button" disabled={attempt.busy} onclick={() => void attempt.run(makePrivate)}>
        {m.collections_make_private({ count: wider.length })}
      </button>
      {#if attempt.error}<Notice error={attempt.error} />{/if}
    </div>
  </div>
{/if}

<style>
  .notice {
    flex: 1 0 100%;
  }
</style>
