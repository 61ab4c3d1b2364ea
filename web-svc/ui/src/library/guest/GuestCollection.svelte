<script lang="ts">
  import { untrack } from 'svelte';
  import Thumbnail from '../../video/cards/Thumbnail.svelte';
  import DownloadButton from '../../video/details/DownloadButton.svelte';
  import { formatDate, formatVideoDate } from '../../utilities/format';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { guestCollectionPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import { pageTitle, site } from '../../components/branding/site.svelte';
  import Description from '../../video/details/Description.svelte';
  import LinkGate from './LinkGate.svelte';
  import { Playlist } from './playlist.svelte';
  import PlaylistVideo from './PlaylistVideo.svelte';

  interface Props {
    token: string;
    /** The video to begin with. */
    video?: string;
  }
  const { token, video: first }: Props = $props();

  // App.svelte creates the page anew for each token.
  const playlist = untrack(() => new Playlist({ token }, first));
  const shared = $derived(playlist.content);
  const currentId = $derived(playlist.current?.id);
  let list: HTMLElement | undefined = $state();

  $effect(() => {
    const id = currentId;
    // A reload continues with the same video.
    if (id && playlist.hasMoved) untrack(() => navigation.replace(guestCollectionPath(token, id)));
    const row = list?.querySelector<HTMLElement>('[aria-current]');
    if (list && row) list.scrollTop = row.offsetTop - row.offsetHeight;
  });
</script>

<svelte:head><title>{shared ? pageTitle(shared.collection.title) : site.current.name}</title></svelte:head>

<LinkGate guest={playlist} lockedTitle={m.guest_locked_collection()}>
  {#if shared}
    {const { title, description, video_count } = $derived(shared.collection)}
    <div class="playlist">
      <header>
        <div>
          <h1>{title}</h1>
          <p class="muted">
            {m.collections_count({ count: video_count })}.
            {shared.shared_by ? m.guest_shared_by({ name: shared.shared_by }) : m.guest_shared()}
            {#if shared.link_expires_at}{m.guest_until({ date: formatDate(shared.link_expires_at) })}{/if}
          </p>
        </div>
        <DownloadButton source={shared.collection} renew={() => playlist.renew()} />
      </header>
      <div>
        {#if playlist.current}
          {#key currentId}<PlaylistVideo video={playlist.current} {playlist} />{/key}
        {:else}
          <p>{m.guest_no_videos()}</p>
        {/if}
      </div>
      <div>
        <ol aria-label={m.shell_videos()} bind:this={list}>
          {#each playlist.videos as video (video.id)}
            <li>
              <button
                class="video-line"
                type="button"
                aria-current={video.id === currentId || undefined}
                onclick={() => {
                  playlist.play(video);
                  scrollTo(0, 0);
                }}
              >
                <Thumbnail {video} />
                <span>
                  <span class="title">{video.title || m.shell_untitled()}</span>
                  <span class="muted">{formatVideoDate(video)}</span>
                </span>
              </button>
            </li>
          {/each}
        </ol>
        {#if shared.next_cursor}
          <button class="button" type="button" onclick={() => void playlist.loadMore()}>{m.shell_load_more()}</button>
        {/if}
        {#if description}<Description video={{ description, duration_ms: null }} />{/if}
      </div>
    </div>
  {:else}
    <p class="visually-hidden" role="status">{m.watch_loading()}</p>
  {/if}
</LinkGate>

<style>
  .playlist {
    --player-max-height: max(16rem, 100dvh - 15rem);

    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-4) var(--space-6);
    max-width: 100rem;
    margin: 0 auto var(--space-10);
  }

  header {
    display: flex;
    flex-wrap: wrap;
    grid-column: 1 / -1;
    align-items: center;
    gap: var(--space-3);
  }

  header > div {
    flex: 1 1 16rem;
    min-width: 0;
  }

  ol {
    position: relative;
    margin: -0.375rem -0.375rem var(--space-2);
    padding: 2px;
  }

  .video-line {
    width: 100%;
    border: 0;
    outline-offset: 0;
    text-align: start;
  }

  .video-line:not(:hover) {
    background: none;
  }

  li .video-line[aria-current] {
    background: var(--accent-soft);
  }

  @media (min-width: 60rem) {
    .playlist {
      grid-template-columns: minmax(0, 1fr) 23.5rem;
      padding-inline: var(--space-2);
    }

    ol {
      max-height: max(20rem, 100dvh - 12rem);
      overflow-y: auto;
      scrollbar-width: thin;
    }
  }
</style>
