<script lang="ts">
  import { ChevronDown, VideoOff } from 'lucide';
  import { onMount, untrack, type Snippet } from 'svelte';
  import { isPlayable, isWaitingHandIn } from '../../api/video';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { launch } from '../../utilities/routing/launch';
  import { loadOrExplain } from '../../utilities/load-code';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { gently } from '../../utilities/routing/scroll';
  import { session } from '../../api/session.svelte';
  import { readChoice, saveChoice } from '../../utilities/storage';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import { m } from '../../paraglide/messages';
  import { guessedRate_bps } from '../../video/player/adaptation/clues';
  import LazyPlayer from '../../video/player/LazyPlayer.svelte';
  import { PlayerState } from '../../video/player/player-state.svelte';
  import { pageTitle } from '../../components/branding/site.svelte';
  import type { Tab } from './panel/SidePanel.svelte';
  import { takePrepared } from './prepare';
  import { keepPosition, storePosition } from '../../video/details/resume';
  import NoVideo from './NoVideo.svelte';
  import ResumeNote from './ResumeNote.svelte';
  import VideoDetails from './VideoDetails.svelte';
  import { WatchedVideo } from '../../video/details/watched-video.svelte';

  interface Props {
    id: string;
    start_s?: number;
    q?: string;
    collection?: string;
    comment?: string;
    /** Replaces the text about a video that cannot be opened. */
    missing?: Snippet;
    /** Shows in place of the player. The video plays when it goes. */
    cover?: Snippet;
    /** Shows below the player. */
    note?: Snippet<[PlayerState]>;
    /** Can replace the position at which the person stopped. */
    resumeAt?: (duration_s: number) => number | undefined;
  }
  const { id, start_s, q, collection, comment, missing, cover, note, resumeAt }: Props = $props();

  const THEATRE = 'theatre';
  const TAB = 'watch-tab';

  // App.svelte creates the page anew for each video.
  const prepared = untrack(() => takePrepared(id));
  const watched = new WatchedVideo(untrack(() => id), prepared?.tagged, untrack(() => collection));
  const player = new PlayerState();
  const video = $derived(watched.video);
  const resume_s = $derived(video ? (resumeAt?.((video.duration_ms ?? 0) / 1000) ?? watched.resume_s) : 0);
  const isPortrait = $derived((video?.height ?? 0) > (video?.width ?? 0));
  // People who follow a link to a comment read first.
  const autoplay = untrack(() => Boolean(cover) || (!comment && (navigator.userActivation?.hasBeenActive ?? false)));

  /** Everything else waits for the first picture, but not for ever. */
  const PATIENCE_MS = 1_500;
  /** On a slower line, it also waits for the second segment. That would otherwise queue behind the panel's files, and the video would stop. */
  const FAST_LINE_BPS = 3_000_000;
  const SLOW_LINE_PATIENCE_MS = 6_000;
  const needsReserve = autoplay && guessedRate_bps() < FAST_LINE_BPS;
  let isLate = $state(false);
  const hasStarted = $derived(autoplay ? player.hasPicture : player.hasData);
  const isLineFree = $derived(needsReserve ? player.hasReserve : hasStarted);
  const isPanelDue = $derived(isLineFree || isLate || Boolean(comment) || (video !== null && !isPlayable(video)));
  const panel = $derived(isPanelDue ? loadOrExplain(() => import('./panel/SidePanel.svelte')) : null);
  const areCommentsDue = $derived(session.user !== null && isPanelDue);
  const comments = $derived(areCommentsDue ? loadComments() : null);
  const mayCount = $derived(session.hasCourses && !launch.token);
  const grade = $derived(mayCount ? loadOrExplain(() => import('../../site/lti/grades/WebsiteGrade.svelte')) : null);

  let inTheatre = $state(readChoice(THEATRE) === 'on');
  let tab = $state(untrack(() => (q ? 'transcript' : (readChoice(TAB) as Tab | null))));
  /** A hand-in that was shown to the others earlier plays like a lesson, perhaps on a projector. */
  let isForFeedback = $state(false);
  /** People open a waiting hand-in for its feedback. If the comments have no tab, the panel keeps the other one. */
  let wantsComments = $derived(Boolean(comment) || (isForFeedback && !q));
  let discussion: HTMLElement | undefined = $state();
  let hasComments = $state(false);
  let isOwnHandIn = $state(false);
  const goneTitle = $derived(isOwnHandIn ? m.comments_kept_title() : m.watch_gone());
  let side: HTMLElement | undefined = $state();
  let asked_s = untrack(() => start_s);

  onMount(() => {
    void watched.load();
    const timer = setTimeout(() => (isLate = true), needsReserve ? SLOW_LINE_PATIENCE_MS : PATIENCE_MS);
    return () => {
      clearTimeout(timer);
      watched.close();
      void prepared?.player.then((unused) => unused?.player.destroy());
    };
  });

  // It stays after a release, so that the field does not move.
  $effect(() => {
    if (video && isWaitingHandIn(video)) isForFeedback = true;
  });

  // A link to another time of the same video changes only the address. If the back button leads to one without a time, the video
  // plays on.
  $effect(() => {
    if (start_s !== undefined && start_s !== asked_s) player.playFrom(start_s);
    asked_s = start_s;
  });

  $effect(() => {
    const { media } = player;
    return media ? untrack(() => keepPosition(media, save)) : undefined;
  });

  /** Waits for the panel, too. Comments that moved into its tab later would lose their scroll position. */
  async function loadComments(): Promise<typeof import('../../library/comments/Comments.svelte') | null> {
    const [loaded] = await Promise.all([import('../../library/comments/Comments.svelte').catch(() => null), panel]);
    return loaded;
  }

  function save(position_s: number, generation?: number): void {
    if (watched.video) storePosition(watched.video, session.user !== null, position_s, generation);
  }

  function toggleTheatre(): void {
    inTheatre = !inTheatre;
    saveChoice(THEATRE, inTheatre ? 'on' : null);
  }

  function choose(chosen: Tab): void {
    tab = chosen;
    wantsComments = false;
    saveChoice(TAB, chosen);
  }

  function showChapters(): void {
    choose('chapters');
    side?.scrollIntoView({ block: 'nearest', behavior: gently() });
  }

  /** The link leads to the home page for those who came from elsewhere. */
  function leave(event: MouseEvent): void {
    if (!navigation.canGoBack) return;
    event.preventDefault();
    history.back();
  }
</script>

<svelte:head>
  <title>{pageTitle(watched.gone ? goneTitle : video?.title || m.shell_untitled())}</title>
</svelte:head>

{#snippet gone()}
  {#if missing}
    {@render missing()}
  {:else if watched.isLost && !session.signedOut}
    <div role="alert">
      <EmptyState title={m.ends_lost()} icon={VideoOff}>
        <p>{m.ends_lost_hint()}</p>
        <a class="button primary" href="/">{m.shell_go_home()}</a>
      </EmptyState>
    </div>
  {:else}
    <NoVideo />
  {/if}
{/snippet}

{#if watched.gone && session.hasAccount}
  {#await import('../../library/comments/KeptFeedback.svelte') then { default: KeptFeedback }}
    <KeptFeedback {id} otherwise={gone} onFound={() => (isOwnHandIn = true)} />
  {:catch}
    {@render gone()}
  {/await}
{:else if watched.gone}
  {@render gone()}
{:else if watched.error}
  <Notice error={watched.error}>
    <TryAgain onLoad={() => void watched.load()} />
  </Notice>
{:else}
  <div class="watch" class:portrait={isPortrait} data-theatre={inTheatre || undefined}>
    <div class="player">
      {#if !video}
        <div class="room" role="status" aria-label={m.watch_loading()}></div>
      {:else if cover}
        {@render cover()}
      {:else if isPlayable(video) && video.playback}
        <LazyPlayer
          {video}
          playback={video.playback}
          start_s={start_s ?? (resume_s || undefined)}
          {autoplay}
          {player}
          prepared={prepared?.player}
          {inTheatre}
          onTheatre={toggleTheatre}
          onChapters={showChapters}
          onMissing={() => watched.renew()}
        />
        {#if start_s === undefined && resume_s > 0}<ResumeNote {player} from_s={resume_s} />{/if}
      {:else}
        {#await loadOrExplain(() => import('../../video/status/Pending.svelte'))}
          <div class="room"></div>
        {:then loaded}
          {#if loaded}<loaded.default {video} onRetry={() => watched.retry()} />{/if}
        {/await}
      {/if}
      <a class="icon-button leave over-picture" href="/" aria-label={m.watch_leave()} onclick={leave}><Icon icon={ChevronDown} /></a>
    </div>
    <div class="below">
      {@render note?.(player)}
      {#await grade then loaded}
        {#if loaded}<loaded.default {id} {player} />{/if}
      {/await}
      {#if video}<VideoDetails {video} {watched} {player} />{/if}
      <!-- On narrow pages, the panel moves this element into a tab. It has to be the last one here. -->
      <div bind:this={discussion}>
        {#await comments then loaded}
          {#if video && loaded}
            <loaded.default
              {video}
              {player}
              {collection}
              {comment}
              onChange={() => watched.renew()}
              onContent={(hasContent) => (hasComments = hasContent)}
              onReveal={() => (wantsComments = true)}
            />
          {/if}
        {/await}
      </div>
    </div>
    <aside class="side" aria-label={m.watch_side()} bind:this={side}>
      {#if video && panel}
        {#await panel then loaded}
          {#if loaded}
            <loaded.default
              {video}
              {player}
              {collection}
              {q}
              {start_s}
              wanted={wantsComments ? ['comments', tab] : [tab]}
              comments={hasComments ? discussion : undefined}
              {isForFeedback}
              onTab={choose}
              onChange={(changed) => watched.replace(changed)}
            />
          {/if}
        {/await}
      {/if}
    </aside>
  </div>
{/if}

<style>
  .watch {
    display: grid;
    /* The player leaves room for the title below it. The panel gets what the player does not need. */
    grid-template-columns: minmax(0, calc((100dvh - 14rem) * 16 / 9)) minmax(23.5rem, 1fr);
    grid-template-rows: auto 1fr;
    align-items: start;
    gap: 0 var(--space-6);
  }

  .player {
    --player-max-height: none;

    position: relative;
    grid-area: 1 / 1;
    min-width: 0;
  }

  .room {
    height: var(--player-height, auto);
    border-radius: var(--player-radius, var(--radius-l));
    background: var(--fill);
    aspect-ratio: var(--player-shape, 16 / 9);
  }

  .below {
    grid-area: 2 / 1;
    min-width: 0;
    padding-top: var(--space-4);
  }

  .side {
    position: sticky;
    top: calc(var(--topbar) + var(--space-6));
    display: flex;
    flex-direction: column;
    grid-area: 1 / 2 / 3;
    height: calc(100dvh - var(--topbar) - 2 * var(--space-6));
    min-height: 26rem;
    border: 1px solid var(--line);
    border-radius: var(--radius-l);
  }

  /* There is no other video. */
  .side:has(:global(.tab-list:empty)) {
    height: auto;
    min-height: 0;
  }

  .leave {
    position: absolute;
    top: var(--space-1);
    left: var(--space-1);
    display: none;
    background: rgb(0 0 0 / 35%);
    color: var(--media-text);
    transition: opacity var(--normal);
  }

  .player:has(:global(media-controller[userinactive]:not([mediapaused]))) .leave:not(:focus-visible) {
    opacity: 0;
  }

  @keyframes shrink {
    from {
      height: 62svh;
    }

    to {
      height: 56.25vw;
    }
  }

  @container sheet (max-width: 62rem) {
    .watch {
      grid-template-columns: minmax(0, 1fr);
    }

    .player {
      --player-max-height: calc(100dvh - var(--topbar) - var(--space-6));
    }

    .side {
      position: static;
      grid-area: 3 / 1;
      height: auto;
      min-height: 0;
      margin-top: var(--space-6);
    }
  }

  /* Theatre: the player takes the full width, and the panel moves beside the description. */
  @media (min-width: 40rem) {
    .watch[data-theatre] .player {
      --player-height: min(calc((100cqw + 2 * var(--space-6)) * 9 / 16), calc(100dvh - var(--topbar) - 6.5rem));
      --player-radius: 0;
      --player-shape: auto;

      grid-column: 1 / -1;
      margin: calc(-1 * var(--space-6)) calc(-1 * var(--space-6)) 0;
    }
  }

  @container sheet (min-width: 62.01rem) {
    .watch[data-theatre] .side {
      grid-row: 2;
      margin-top: var(--space-5);
    }
  }

  @media (max-width: 39.99rem) {
    :global(body:has(.watch) :is(.topbar, .tabbar)) {
      display: none;
    }

    :global(.sheet:has(> .watch)) {
      grid-row: 1 / -1;
      padding: 0 0 var(--space-8);
    }

    .player {
      --player-radius: 0;
    }

    .portrait .player {
      --player-height: 62svh;
      --player-shape: auto;
    }

    .below {
      padding: var(--space-3) var(--space-4) 0;
    }

    .side {
      margin-top: var(--space-5);
      border-width: 1px 0 0;
      border-radius: 0;
    }

    .leave {
      display: inline-flex;
    }
  }

  /* The player stays at the top, unless it would cover most of the window. */
  @media (max-width: 39.99rem) and (min-height: 30.01rem) and (orientation: portrait) {
    .player {
      z-index: var(--layer-bar);
      top: 0;
    }

    .watch:not(.portrait) .player {
      position: sticky;
    }

    /* A portrait video shrinks while the page scrolls, and the page moves up behind the room that it leaves. */
    @supports (animation-timeline: scroll()) {
      .portrait .player {
        position: sticky;
        height: 62svh;
        pointer-events: none;
      }

      .portrait .player > :global(*) {
        pointer-events: auto;
      }

      .portrait .player > :global(:first-child) {
        animation: shrink linear both;
        animation-timeline: scroll(root);
        animation-range: 0 calc(62svh - 56.25vw);
      }
    }
  }
</style>
