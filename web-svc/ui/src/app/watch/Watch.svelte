<script lang="ts">
  import { ChevronDown, VideoOff } from 'lucide';
  import { onMount, untrack, type Snippet } from 'svelte';
  import { whenTabReturns } from '../../api/known-records';
  import { isPlayable, isWaitingHandIn, loadedGenerations } from '../../api/video';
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
  import { readsComments } from '../../library/comments/readers';
  import type { Tab } from './panel/SidePanel.svelte';
  import { takePrepared } from './prepare';
  import { keepPosition } from '../../video/details/keep-position';
  import { storePosition } from '../../video/details/resume';
  import { linkedStart_s } from '../../video/details/resume-point';
  import { isPortrait, startsByItself, THEATRE } from './first-look';
  import NoVideo from './NoVideo.svelte';
  import { openVideo } from './open-video.svelte';
  import ResumeNote from './ResumeNote.svelte';
  import SiteLine from './SiteLine.svelte';
  import SmallPlayerBar from './SmallPlayerBar.svelte';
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

  const TAB = 'watch-tab';

  // App.svelte creates the page anew for each video.
  const prepared = untrack(() => takePrepared(id));
  const watched = new WatchedVideo(untrack(() => id), prepared?.video, untrack(() => collection));
  const player = new PlayerState();
  const video = $derived(watched.video);
  $effect(() => whenTabReturns(() => void (watched.video && watched.renew())));
  const resume_s = $derived(video ? (resumeAt?.((video.duration_ms ?? 0) / 1000) ?? watched.resume_s) : 0);
  const { isSmall } = $derived(openVideo);
  const autoplay = untrack(() => Boolean(cover) || startsByItself(comment));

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
  const areCommentsDue = $derived(readsComments(video) && isPanelDue);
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
  let shownEntry = untrack(() => openVideo.page?.entry);
  let showsResumeNote = $state(untrack(() => start_s === undefined));

  onMount(() => {
    void watched.load();
    openVideo.playsOn = playsOn;
    const timer = setTimeout(() => (isLate = true), needsReserve ? SLOW_LINE_PATIENCE_MS : PATIENCE_MS);
    return () => {
      clearTimeout(timer);
      watched.close();
      if (openVideo.playsOn === playsOn) openVideo.playsOn = null;
      void prepared?.player.then((unused) => unused?.player.destroy());
    };
  });

  // It stays after a release, so that the field does not move.
  $effect(() => {
    if (video && isWaitingHandIn(video)) isForFeedback = true;
  });

  // Each click on a link to a time of this video makes a new entry. The back button returns from the small player without a jump.
  $effect(() => {
    const entry = openVideo.page?.entry;
    if (start_s !== undefined && entry !== shownEntry) player.playFrom(untrack(() => (video ? linkedStart_s(video, start_s) : start_s)));
    shownEntry = entry;
  });

  $effect(() => {
    const { media } = player;
    return media ? untrack(() => keepPosition(media, save)) : undefined;
  });

  $effect(() => {
    player.isSmall = isSmall;
    if (isSmall) showsResumeNote = false;
    // The small player has no room for an explanation.
    if (isSmall && (watched.gone || watched.error || (video && !isPlayable(video)))) openVideo.close();
  });

  /** The next page shows the position, so it is saved as if the video had stopped. */
  function playsOn(): boolean {
    const { media } = player;
    const isWatched = (player.isPlaying && player.hasPicture) || (media !== null && document.pictureInPictureElement === media);
    if (!media || !isWatched || launch.token || !('popover' in media)) return false;
    save(media.currentTime, loadedGenerations.get(media));
    return true;
  }

  /** In the top layer, it is fixed to the window. Inside the page's container, it would scroll away in many browsers. */
  function float(element: HTMLElement): (() => void) | undefined {
    if (!isSmall) return undefined;
    element.popover = 'manual';
    element.showPopover();
    return () => (element.popover = null);
  }

  /** Waits for the panel, too. Comments that moved into its tab later would lose their scroll position. */
  async function loadComments(): Promise<typeof import('../../library/comments/Comments.svelte') | null> {
    const [loaded] = await Promise.all([import('../../library/comments/Comments.svelte').catch(() => null), panel]);
    return loaded;
  }

  function save(position_s: number, generation?: number): void {
    if (watched.video) storePosition(watched.video, session.user !== null, position_s, generation);
    if (player.media?.paused && navigation.route === openVideo.page?.route) forgetLinkedTime();
  }

  /** A reload then continues at the saved position. */
  function forgetLinkedTime(): void {
    const address = new URL(location.href);
    address.searchParams.delete('t');
    history.replaceState(history.state, '', address);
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
  {#if !isSmall}<title>{pageTitle(watched.gone ? goneTitle : video?.title || m.shell_untitled())}</title>{/if}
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
  <div class={[isSmall ? 'small-player' : 'watch', { portrait: isPortrait(video) }]} data-theatre={inTheatre || undefined} {@attach float}>
    <div class="player">
      {#if !video}
        <div class="room" role="status" aria-label={m.watch_loading()}></div>
      {:else if cover}
        {@render cover()}
      {:else if isPlayable(video) && video.playback}
        <LazyPlayer
          {video}
          playback={video.playback}
          start_s={start_s === undefined ? resume_s || undefined : linkedStart_s(video, start_s)}
          autoplay={autoplay || Boolean(video.live)}
          {player}
          prepared={prepared?.player}
          {inTheatre}
          onTheatre={toggleTheatre}
          onChapters={showChapters}
          onMissing={() => watched.renew()}
        />
        {#if showsResumeNote && start_s === undefined && resume_s > 0}<ResumeNote {player} from_s={resume_s} />{/if}
      {:else}
        {#await loadOrExplain(() => import('../../video/status/Pending.svelte'))}
          <div class="room"></div>
        {:then loaded}
          {#if loaded}<loaded.default {video} onRetry={() => watched.retry()} />{/if}
        {/await}
      {/if}
      <a class="icon-button leave over-picture" href="/" aria-label={m.watch_leave()} onclick={leave}><Icon icon={ChevronDown} /></a>
    </div>
    {#if !isSmall}
      {@render rest()}
    {:else if video}
      <SmallPlayerBar {video} {player} {collection} {gradeNote} />
    {/if}
  </div>
{/if}

{#snippet gradeNote()}
  {#await grade then loaded}
    {#if loaded}<loaded.default {id} {player} />{/if}
  {/await}
{/snippet}

{#snippet rest()}
  <div class="below">
    {#if session.signedOut}<SiteLine />{/if}
    {@render note?.(player)}
    {@render gradeNote()}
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
{/snippet}
