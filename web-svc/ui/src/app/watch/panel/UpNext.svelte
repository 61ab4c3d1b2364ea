<script lang="ts">
  import { untrack } from 'svelte';
  import { authorOf, isWaitingHandIn, type Video } from '../../../api/video';
  import CardAudience from '../../../video/cards/CardAudience.svelte';
  import CardNotes from '../../../video/cards/CardNotes.svelte';
  import { originOf } from '../../../video/cards/origin';
  import Thumbnail from '../../../video/cards/Thumbnail.svelte';
  import { formatVideoDate } from '../../../utilities/format';
  import { launch } from '../../../utilities/routing/launch';
  import { collectionPath, savedPath, watchPath } from '../../../utilities/routing/route';
  import { session } from '../../../api/session.svelte';
  import { m } from '../../../paraglide/messages';
  import type { PlayerState } from '../../../video/player/player-state.svelte';
  import { isWithheld, isWithheldHere } from '../../../video/audience/reach';
  import { openVideo } from '../open-video.svelte';
  import { readAutoplay, saveAutoplay } from './autoplay';
  import { nextVideos, playsNext, type NextVideos } from './next-videos';

  interface Props {
    video: Video;
    player: PlayerState;
    /** The collection through which the person came. Without it, the video's loan or home decides what follows. */
    collection: string | undefined;
    /** The next video also follows while another tab is open. */
    isShown: boolean;
  }
  const { video, player, collection, isShown }: Props = $props();

  let following: NextVideos | null = $state.raw(null);
  const videos = $derived.by(() => following?.videos);
  const others = $derived.by(() => following?.others);
  const from = $derived.by(() => following?.from ?? null);
  const list = $derived.by(() => following?.list);
  let autoplay = $derived(!launch.isOfVideo && readAutoplay(from !== null));

  const { id, created_at } = $derived(video);
  // These stay after a release, or Autoplay would take the teacher away from the assignment.
  const wasWaiting = untrack(() => isWaitingHandIn(video));
  const assignment = untrack(() => (wasWaiting ? (video.hand_in?.link ?? undefined) : undefined));
  const source = $derived(collection ?? video.loan?.collection ?? video.collection);

  const openedFrom = untrack(() => openVideo.page?.list);

  $effect(() => {
    if (!session.settled) return;
    const abort = new AbortController();
    nextVideos({ id, created_at, assignment, list: openedFrom }, source, abort.signal).then(
      (found) => (following = found),
      // The page is complete without it.
      () => undefined,
    );
    return () => abort.abort();
  });

  $effect(() => {
    const next = playsNext(others ?? videos ?? []);
    const isAutomatic = autoplay && !others && !wasWaiting;
    const open = (): void => next && openVideo.goOn(pathOf(next), others ? undefined : list?.path);
    player.next = next && !launch.isOfVideo ? { title: next.title || m.shell_untitled(), isAutomatic, open } : null;
  });

  function pathOf(next: Video): string {
    if (others) return watchPath(next.id);
    return watchPath(next.id, undefined, undefined, list ? collection : from?.id);
  }

  function choose(): void {
    saveAutoplay(from !== null, autoplay);
  }
</script>

{#if isShown && videos}
  <div class="tab-head">
    {#if from}
      <span>
        <a href={from.is_saved ? savedPath() : collectionPath(from.id)}>{m.collections_from({ title: from.is_saved ? m.collections_saved() : from.title })}</a>
        {#if videos.length === 0}<br />{m.collections_last()}{/if}
      </span>
    {:else if list}
      <span>
        <a href={list.path}>{list.title}</a>
        {#if videos.length === 0}<br />{m.collections_last()}{/if}
      </span>
    {:else}
      <span>{videos.length > 0 ? m.watch_more_videos() : m.watch_no_next()}</span>
    {/if}
    {#if videos.length > 0 && !launch.isOfVideo && !wasWaiting}
      <label class="check-row">{m.watch_autoplay()}<input class="switch" type="checkbox" role="switch" bind:checked={autoplay} onchange={choose} /></label>
    {/if}
  </div>
  <ul class="tab-list" data-list={others ? undefined : list?.path}>
    {#each others ?? videos as next (next.id)}
      {const person = $derived(originOf(next) || (session.open ? null : authorOf(next)))}
      <li data-video={next.id}>
        <a class="video-line" href={pathOf(next)}>
          <Thumbnail video={next} position_ms={next.position_ms} />
          <span>
            <span class="title">{next.title || m.shell_untitled()}</span>
            <span class="muted">{#if person}{person} ·{' '}{/if}{formatVideoDate(next)}</span>
            {#if isWithheld(next)}
              <span class="card-meta"><CardAudience shared={next} /></span>
            {:else if isWithheldHere(next)}
              <CardNotes video={next} showsLoan />
            {/if}
          </span>
        </a>
      </li>
    {/each}
  </ul>
{/if}

<style>
  .tab-head > :first-child {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }

  /* These pictures are too small for words. */
  li :global(.thumb .state) {
    display: none;
  }
</style>
