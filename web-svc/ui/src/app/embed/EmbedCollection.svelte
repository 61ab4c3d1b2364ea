<script lang="ts">
  import { SkipBack, SkipForward } from 'lucide';
  import { onMount, untrack } from 'svelte';
  import { isPlayable } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import LinkPassword from '../../library/guest/LinkPassword.svelte';
  import { Playlist } from '../../library/guest/playlist.svelte';
  import { guestCollectionPath, watchPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import Frame from './Frame.svelte';
  import { isOpenEntry, withoutRestricted } from './playerjs/open-access';

  interface Props {
    /** The id of a collection that everybody can open, or else the token of a guest link. */
    id?: string;
    token?: string;
    autoplay: boolean;
  }
  const { id = '', token, autoplay }: Props = $props();

  // A frame shows one collection as long as it exists.
  const source = untrack(() => (token ? { token } : { id }));
  const playlist = new Playlist(source, undefined, window.parent === window ? undefined : withoutRestricted);
  const video = $derived(playlist.current);
  const page = $derived(token ? guestCollectionPath(token, video?.id) : watchPath(video?.id ?? '', undefined, undefined, id));
  const message = $derived.by(() => {
    if (playlist.ended || playlist.locked) return m.guest_embed_collection_missing();
    if (playlist.error) return `${playlist.error.what}. ${playlist.error.todo}`;
    return playlist.content && !video ? m.guest_no_videos() : null;
  });

  onMount(() => {
    void playlist.load();
    return () => playlist.close();
  });

  function playOn(loop: boolean): void {
    if (playlist.hasNext) void playlist.playNext();
    else if (loop) playlist.play(playlist.videos.find(isPlayable));
  }
</script>

{#if playlist.locked && token}
  <main><LinkPassword guest={playlist} title={m.guest_locked_collection()} /></main>
{:else}
  <Frame
    {video}
    {message}
    {page}
    autoplay={autoplay || playlist.hasMoved}
    of="collection"
    isOpen={(shown) => isOpenEntry(shown, source, playlist.password)}
    onMissing={() => playlist.renew()}
    onEnded={playlist.hasNext || playlist.previous ? playOn : undefined}
  >
    {#if video}
      <nav data-theme="dark" aria-label={playlist.content?.collection.title}>
        <button
          class="icon-button"
          type="button"
          aria-label={m.guest_previous()}
          disabled={!playlist.previous}
          onclick={() => playlist.play(playlist.previous)}
        >
          <Icon icon={SkipBack} />
        </button>
        <select
          class="input"
          aria-label={m.shell_videos()}
          value={video.id}
          onchange={({ currentTarget }) => playlist.play(playlist.videos[currentTarget.selectedIndex])}
        >
          {#each playlist.videos as entry, index (entry.id)}
            <option value={entry.id}>{index + 1}. {entry.title}</option>
          {/each}
        </select>
        <button
          class="icon-button"
          type="button"
          aria-label={m.guest_next()}
          disabled={!playlist.hasNext}
          onclick={() => void playlist.playNext()}
        >
          <Icon icon={SkipForward} />
        </button>
      </nav>
    {/if}
  </Frame>
{/if}

<style>
  main {
    min-height: 100dvh;
    padding-inline: var(--space-4);
    isolation: isolate;
  }

  nav {
    display: flex;
    align-items: center;
    gap: var(--space-1);
    padding: var(--space-1);
    background: var(--surface);
  }

  select {
    min-width: 0;
    min-height: var(--control);
    padding-block: 0;
    text-overflow: ellipsis;
  }
</style>
