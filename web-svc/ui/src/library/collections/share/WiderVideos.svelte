<!-- Offers to make the videos private that reach further than their home. -->
<script lang="ts">
  import { changeVideo } from '../../../api/client';
  import { changeAllVideos, listAll, listCollectionVideos, type Collection } from '../../../api/library/collections';
  import type { Video } from '../../../api/video';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { m } from '../../../paraglide/messages';

  interface Props {
    collection: Collection;
    onChange(): Promise<void>;
  }
  const { collection, onChange }: Props = $props();

  const TITLES_MAX = 3;

  const attempt = new Attempt();
  let wider: Video[] = $state.raw([]);
  /** The videos as they were before they became private. */
  let changed: Video[] = $state.raw([]);
  let withGuests = $state(0);
  const titles = $derived(wider.slice(0, TITLES_MAX).map(({ title }) => title));

  const { id, visibility } = $derived(collection);
  /** A text, so that it only changes when the people do. */
  const chosen = $derived(JSON.stringify(collection.shared_with));

  $effect(() => {
    wider = [];
    changed = [];
    withGuests = 0;
    if (visibility === 'public' || !chosen) return;
    const abort = new AbortController();
    // The cards mark these videos, too.
    load(id, abort.signal).catch(() => undefined);
    return () => abort.abort();
  });

  async function load(home: string, signal?: AbortSignal): Promise<void> {
    const videos = await listAll((cursor) => listCollectionVideos(home, { cursor }, signal));
    const own = videos.filter((video) => video.collection === home);
    wider = own.filter(({ audience }) => audience?.wider_than_home);
    withGuests = own.filter(({ audience }) => audience?.own.some(({ kind }) => kind === 'guests')).length;
  }

  async function makePrivate(): Promise<void> {
    await changeAllVideos(wider, { visibility: 'private', shared_with: { users: [], groups: [] } });
    changed = wider;
    wider = [];
    // The audience of a public video does not name its guest links.
    await Promise.all([onChange(), load(id)]);
  }

  async function undo(): Promise<void> {
    for (const video of changed) {
      await changeVideo(video.id, { visibility: video.visibility, shared_with: video.shared_with ?? undefined });
    }
    wider = changed;
    changed = [];
    await onChange();
  }
</script>

{#if wider.length > 0 || changed.length > 0 || withGuests > 0}
  <div class={['notice', { warning: wider.length > 0 || withGuests > 0 }]}>
    <div>
      {#if wider.length > 0}
        <p role="status">{m.collections_more_visible({ count: wider.length })}</p>
        <p>{titles.join(', ')}{wider.length > TITLES_MAX ? ', …' : ''}</p>
        <button class="link-button" type="button" disabled={attempt.busy} onclick={() => void attempt.run(makePrivate)}>
          {m.collections_make_private({ count: wider.length })}
        </button>
      {:else if changed.length > 0}
        <p role="status">{m.collections_made_private({ count: changed.length })}</p>
        <button class="link-button" type="button" disabled={attempt.busy} onclick={() => void attempt.run(undo)}>{m.shell_undo()}</button>
      {/if}
      {#if withGuests > 0}<p>{m.collections_guest_links_stay({ count: withGuests })}</p>{/if}
      {#if attempt.error}<Notice error={attempt.error} />{/if}
    </div>
  </div>
{/if}

<style>
  .notice {
    flex: 1 0 100%;
    overflow-wrap: anywhere;
  }

  button {
    text-align: start;
  }
</style>
