<script lang="ts">
  import { Play, VolumeX } from 'lucide';
  import { mount, onMount, tick, unmount, untrack } from 'svelte';
  import { captionName } from '../../api/captions/caption-names';
  import { isEncoded, thumbnailUrl, type Playback, type Video } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import { formatLeft, formatNumber } from '../../utilities/format';
  import { singleKeys } from '../../utilities/keyboard/single-keys.svelte';
  import { loadOrExplain } from '../../utilities/load-code';
  import { m } from '../../paraglide/messages';
  import { reportPlayed } from './network/played-reports';
  import { CaptionChoice, LIVE_LANGUAGE, liveCaption } from './captions/captions.svelte';
  import { addChapterTrack, chapterAt } from './chapters';
  import { isForFocusedControl, perform, stepFrame } from './controls/actions';
  import Controls from './controls/Controls.svelte';
  import { doubleTap } from './controls/double-tap';
  import { HELD_RATE, speedUpWhileHeld } from './controls/hold';
  import { actionFor, JUMP_S, type PlayerAction } from './controls/shortcuts';
  import { audioToChoose, DescriptionChoice, hasDescribedAudio, isDescribed, unlockSpeech } from './descriptions/description-choice.svelte';
  import LockScreen from './device/LockScreen.svelte';
  import { hideControlsOnTap } from './device/paused-taps';
  import { rememberedQuality, rememberQuality } from './device/picked-quality';
  import { neighbourSpeed, rememberSpeed, setSpeed } from './device/speed';
  import { revealWhenTurned } from './device/turned-phone';
  import { editionOf, renewAfterPauses } from './edition';
  import type { PreparedPlayer } from './engine';
  import { Loader } from './loader.svelte';
  import { playerLanguage, spinOnlyWhileLoading } from './media-chrome';
  import NextCountdown from './NextCountdown.svelte';
  import type { PlayerState } from './player-state.svelte';
  import PlayerError from './PlayerError.svelte';
  import type { FirstPlayer } from './start/first-player';
  import { beginsSilenced, takeMedia } from './start/media-element';
  import TextTracks from './TextTracks.svelte';
  import ViewingAids from './ViewingAids.svelte';

  // LazyPlayer.svelte describes them.
  interface Props {
    video: Video;
    playback: Playback;
    /** The element that fills the screen in full screen. */
    stage: HTMLElement;
    start_s?: number;
    autoplay: boolean;
    embeddedFrom: string | null;
    player: PlayerState;
    prepared: Promise<PreparedPlayer | null> | null;
    /** The player that has started before the page. */
    first: FirstPlayer | null;
    inTheatre: boolean | null;
    onTheatre(): void;
    onChapters: (() => void) | null;
    onMissing(): Promise<boolean>;
  }
  const { video, playback, stage, start_s, autoplay, embeddedFrom, player, prepared, first, inTheatre, onTheatre, onChapters, onMissing }: Props = $props();

  /** How long the word for a key press stays over the picture. */
  const FLASH_MS = 900;
  const SENTENCE_MS = 4_000;
  /** The time to wait is an estimate, and screen readers announce each change. */
  const WAIT_STEP_S = 10;
  /** Drawing the controls would delay the first picture, so they wait for it, but at most this long. */
  const CONTROLS_WAIT_MS = 700;
  /** The picture-in-picture window waits this long for the next video. */
  const NEXT_VIDEO_MS = 3_000;
  /**
   * Media Chrome hides everything over the picture after a while, except elements with this attribute. Svelte's types know it
   * only for elements of Media Chrome, so others get it from here.
   */
  const ALWAYS_SHOWN = { noautohide: '' };

  let media: HTMLVideoElement | undefined = $state();
  let controller: (HTMLElement & { fullscreenElement: HTMLElement }) | undefined = $state();
  const captionChoice = new CaptionChoice();
  const descriptionChoice = new DescriptionChoice();
  let isPictureLate = $state(false);
  let helpOpen = $state(false);
  // Few people open the help, and its files would delay the first picture.
  let ShortcutHelp: (typeof import('./controls/ShortcutHelp.svelte'))['default'] | undefined = $state.raw();
  let flash = $state('');
  let flashTimer: ReturnType<typeof setTimeout> | undefined;

  // svelte-ignore state_referenced_locally
  const wasLive = Boolean(video.live);
  // svelte-ignore state_referenced_locally
  const startsByItself = autoplay;
  // svelte-ignore state_referenced_locally
  const loader = new Loader({
    start_s,
    autoplay,
    prepared,
    first,
    source: () => ({ ...playback, duration_s: total_s, complete: isEncoded(video), live: isLive }),
    onMissing,
  });
  const captions = $derived(playback.live_captions ? [...video.captions, liveCaption()] : video.captions);
  const isAudioDescribed = $derived(hasDescribedAudio(loader.audioTracks));
  const hasDescriptions = $derived(isAudioDescribed || Boolean(video.descriptions?.length));
  const dueAudio = $derived(player.hasData ? audioToChoose(loader.audioTracks, descriptionChoice.isOn) : null);
  const isLive: boolean = $derived(Boolean(video.live) && !loader.edge.hasEnded);
  const total_s = $derived(video.duration_ms == null || video.live ? player.duration_s : video.duration_ms / 1000);
  // If the video plays at once, the large picture would only delay it.
  const poster = $derived(autoplay ? thumbnailUrl(playback) : playback.poster);
  const chapter = $derived(chapterAt(video.chapters, player.time_s));
  const waitingFor = $derived.by(() => {
    if (loader.isQueued) return m.player_queued();
    if (loader.wait_s !== null) return m.player_waits({ left: formatLeft(Math.ceil(loader.wait_s / WAIT_STEP_S) * WAIT_STEP_S * 1000) });
    if (!isLive) return loader.isAhead ? m.player_ahead() : null;
    const { interruption } = loader.edge;
    return interruption && (interruption === 'signal' ? m.live_interrupted() : m.live_reconnecting());
  });

  onMount(() => {
    const element = first?.media ?? takeMedia(video);
    if (!first) forgetFormerVideo(element);
    loader.silenced = first && !first.options.waitsForPage ? first.isSilenced : beginsSilenced(video, autoplay);
    if (!first || first.options.waitsForPage) element.muted ||= loader.silenced;
    element.oncanplay = () => (loader.failure = null);
    element.onvolumechange = onVolumeChange;
    controller?.prepend(element);
    media = element;
    const tracks = mount(TextTracks, { target: element, props: { shown: () => ({ video, playback }), loader, onMissing } });
    return () => {
      void unmount(tracks);
      setTimeout(closeUnusedPictureInPicture, NEXT_VIDEO_MS);
    };
  });

  /** A cancelled countdown stays so until the video plays again. */
  let isNextCancelled = $derived(!player.ended);

  onMount(() => {
    const timer = setTimeout(() => (isPictureLate = true), CONTROLS_WAIT_MS);
    return () => clearTimeout(timer);
  });

  $effect(() => (media ? loader.attach(media) : undefined));
  $effect(() => {
    const edition = editionOf(video, wasLive);
    untrack(() => loader.followEdition(edition));
  });
  $effect(() => (media && !isLive ? renewAfterPauses(media, startsByItself, () => onMissing()) : undefined));
  $effect(() => (media ? loader.followWaiting(media) : undefined));
  $effect(() => (media && isLive ? loader.edge.attach(media) : undefined));
  $effect(() => (media ? captionChoice.attach(media) : undefined));
  $effect(() => (media ? player.attach(media, loader) : undefined));
  // The last report is sent when the props are already gone.
  let reportAddress: string | null | undefined;
  $effect(() => void (reportAddress = playback.played));
  $effect(() => (media ? reportPlayed(media, () => reportAddress, { isLive: wasLive, countsEarlier: true }) : undefined));
  $effect(() => (media ? addChapterTrack(media, video.chapters, total_s) : undefined));
  $effect(() => {
    if (controller) controller.fullscreenElement = document.documentElement;
  });
  $effect(() => doubleTap((direction) => act({ do: 'seek-by', seconds: direction * JUMP_S }))(stage));
  $effect(() => (controller && media && player.hasPicture ? hideControlsOnTap(controller, media) : undefined));
  $effect(() => (embeddedFrom || player.isSmall ? undefined : revealWhenTurned(stage)));
  $effect(() => (media && !isLive ? speedUpWhileHeld(stage, media, showHold) : undefined));

  // A broadcast and a video that is still being encoded need the automatic choice to keep up.
  $effect(() => {
    if (!player.hasData || isLive || !isEncoded(video) || loader.pickedQuality !== null) return;
    const quality = rememberedQuality(loader.qualities);
    if (quality) untrack(() => loader.choose(quality.trackId, { keepsBuffer: true }));
  });

  $effect(() => {
    const index = dueAudio;
    if (index !== null) untrack(() => loader.chooseAudio(index));
  });

  $effect(() => {
    const offered = captions;
    // This value adds and removes the tracks below. Reading it here runs the effect again.
    void loader.hasOwnTracks;
    void tick().then(() => captionChoice.offer(offered));
  });

  function forgetFormerVideo(element: HTMLVideoElement): void {
    element.pause();
    element.load();
    element.loop = false;
    element.onratechange = null;
    element.removeAttribute('poster');
    // Browsers cannot remove the track of live captions.
    for (const track of element.textTracks) track.mode = 'disabled';
  }

  function closeUnusedPictureInPicture(): void {
    if (document.pictureInPictureElement?.isConnected === false) void document.exitPictureInPicture().catch(() => undefined);
  }

  function onKeyDown(event: KeyboardEvent): void {
    if (event.defaultPrevented || !singleKeys.allow(event) || isForFocusedControl(event)) return;
    // The keys belong to the page that somebody is browsing.
    if (player.isSmall && !ownsArrows()) return;
    const action = actionFor(event);
    if ((action?.do === 'volume-by' || action?.do === 'seek-to-edge') && !ownsArrows()) return;
    if (!action || (document.querySelector('dialog[open]') && !(helpOpen && action.do === 'help'))) return;
    event.preventDefault();
    act(action);
  }

  /** Elsewhere on the page, Home, End and the arrows up and down scroll. */
  function ownsArrows(): boolean {
    return embeddedFrom !== null || Boolean(document.fullscreenElement) || stage.contains(document.activeElement);
  }

  function act(action: PlayerAction): void {
    if (!media || !controller) return;
    if (action.do === 'help') void toggleHelp();
    else if (action.do === 'toggle-theatre') onTheatre();
    else if (action.do === 'play-next') player.next?.open();
    else if (action.do === 'step-frame') stepFrame(media, action.step, loader.frame_s);
    else if (action.do === 'change-speed') show(changeSpeed(media, action.step));
    else if (action.do === 'toggle-descriptions') show(toggleDescriptions());
    else show(action.do === 'toggle-captions' ? toggleCaptions() : perform(action, media, controller, video.chapters));
  }

  function changeSpeed(element: HTMLVideoElement, step: 1 | -1): string {
    const rate = neighbourSpeed(player.rate, step);
    setSpeed(element, rate);
    if (!isLive) rememberSpeed(rate);
    return `${formatNumber(rate)}×`;
  }

  function showHold(isHeld: boolean): void {
    clearTimeout(flashTimer);
    flash = isHeld ? `${formatNumber(HELD_RATE)}×` : '';
  }

  async function toggleHelp(): Promise<void> {
    ShortcutHelp ??= (await loadOrExplain(() => import('./controls/ShortcutHelp.svelte')))?.default;
    // The dialog returns the focus to the element that had it. Without one, a button would get it, and take the next Space.
    if (document.activeElement === document.body) media?.focus({ preventScroll: true });
    if (ShortcutHelp) helpOpen = !helpOpen;
  }

  function onVolumeChange(): void {
    if (!media?.muted) loader.silenced = false;
  }

  function toggleCaptions(): string {
    if (captions.length === 0) return m.player_no_captions();
    captionChoice.toggle();
    return captionChoice.shown ? captionName(captionChoice.shown) : m.player_captions_off();
  }

  function toggleDescriptions(): string {
    if (!hasDescriptions) return m.player_no_descriptions();
    descriptionChoice.choose(!descriptionChoice.isOn);
    unlockSpeech();
    return descriptionChoice.isOn ? m.player_audio_description() : m.player_descriptions_off();
  }

  function chooseAudio(index: number): void {
    const track = loader.audioTracks[index];
    loader.chooseAudio(index);
    if (track && isAudioDescribed) descriptionChoice.choose(isDescribed(track));
  }

  function chooseQuality(trackId: number | null): void {
    if (!isLive) rememberQuality(loader.qualities.find((quality) => quality.trackId === trackId));
    loader.choose(trackId);
    if (trackId !== null && loader.isAheadOfLadder) show(m.player_quality_later(), SENTENCE_MS);
  }

  function show(text: string | null, duration_ms: number = FLASH_MS): void {
    clearTimeout(flashTimer);
    flash = text ?? '';
    flashTimer = setTimeout(() => (flash = ''), duration_ms);
  }

  /** A button that keeps the focus after a click would take the next Space, which should pause the video. */
  function onMouseDown(event: MouseEvent): void {
    if (!(event.target instanceof Element && event.target.closest('button'))) return;
    event.preventDefault();
    media?.focus({ preventScroll: true });
  }

  /** The first click of the two has paused or started the video, and the second has undone that. */
  function onDoubleClick(event: MouseEvent): void {
    if (event.target === media && matchMedia('(pointer: fine)').matches) act({ do: 'toggle-fullscreen' });
  }
</script>

<svelte:window onkeydown={onKeyDown} />

<!-- svelte-ignore a11y_no_static_element_interactions -->
<media-controller
  bind:this={controller}
  nohotkeys
  noautoseektolive
  defaultstreamtype="on-demand"
  lang={playerLanguage()}
  onmousedown={onMouseDown}
  ondblclick={onDoubleClick}
  {@attach (node: HTMLElement) => node.setAttribute('aria-label', m.player_name({ title: video.title }))}
>
  {#if playback.poster && !player.hasPicture}
    <img slot="poster" src={poster} alt="" />
  {/if}
  {#if embeddedFrom}
    <div class="title" slot="top-chrome">
      <a href={embeddedFrom} target="_blank" rel="noopener">{video.title || m.shell_untitled()}</a>
    </div>
  {/if}
  {#if player.hasPlayed || !player.paused}
    <media-loading-indicator slot="centered-chrome" noautohide {@attach spinOnlyWhileLoading}></media-loading-indicator>
  {:else}
    <button class="big-play" slot="centered-chrome" type="button" aria-label={m.player_play()} onclick={() => act({ do: 'toggle-play' })}>
      <Icon icon={Play} size_px={34} />
    </button>
  {/if}
  {#if media && player.hasData}
    <ViewingAids
      {media}
      {stage}
      {player}
      hasOwnTracks={loader.hasOwnTracks}
      showsCaptions={captionChoice.shown !== undefined}
      liveCaptions={captionChoice.shown?.language === LIVE_LANGUAGE ? playback.live_captions : undefined}
      descriptions={descriptionChoice.isOn && !isAudioDescribed ? (video.descriptions ?? []) : []}
      {onMissing}
    />
  {/if}
  {#if player.hasData || isPictureLate}
    <Controls
      {player}
      {total_s}
      edge={isLive ? loader.edge : null}
      hasStoryboard={Boolean(playback.storyboard)}
      {chapter}
      {captions}
      {captionChoice}
      qualities={loader.qualities}
      pickedQuality={loader.pickedQuality}
      audioTracks={loader.audioTracks}
      isDescribing={hasDescriptions ? descriptionChoice.isOn : null}
      {inTheatre}
      onAction={act}
      onQuality={chooseQuality}
      onAudio={chooseAudio}
      {onChapters}
    />
  {/if}
  {#if loader.silenced && player.muted}
    <button class="button unmute" type="button" {...ALWAYS_SHOWN} onclick={() => act({ do: 'toggle-mute' })}><Icon icon={VolumeX} />{m.player_unmute()}</button>
  {/if}
  {#if waitingFor}<div class="ahead" role="status" {...ALWAYS_SHOWN}>{waitingFor}</div>{/if}
  {#if flash}<div class="flash" role="status" {...ALWAYS_SHOWN}>{flash}</div>{/if}
  {#if player.ended && player.next?.isAutomatic}<NextCountdown next={player.next} isSmall={player.isSmall} bind:isCancelled={isNextCancelled} />{/if}
  {#if loader.failure}<PlayerError failure={loader.failure} onRetry={() => loader.retry()} />{/if}
</media-controller>
{#if 'mediaSession' in navigator}<LockScreen {video} {poster} {player} {total_s} {isLive} onAction={act} />{/if}
{#if ShortcutHelp}<ShortcutHelp bind:open={helpOpen} />{/if}

<style>
  media-controller {
    --media-background-color: transparent;
    --media-font-family: var(--font);
    --media-primary-color: var(--media-text);
    --media-secondary-color: transparent;
    --media-control-background: transparent;
    --media-range-bar-color: var(--media-accent);
    --media-range-thumb-background: var(--media-text);
    --media-focus-box-shadow: inset 0 0 0 2px var(--media-text);
    /* Media Chrome counts two whole seconds. With this delay, the controls hide 2.5 s after the last movement. */
    --media-control-transition-out: opacity var(--normal) 500ms;

    position: absolute;
    inset: 0;
    display: block;
  }

  media-controller > :global(video) {
    /* The top bar covers a part of the window. */
    scroll-margin-top: calc(var(--topbar) + var(--space-4));
  }

  media-controller > :global(video),
  img {
    width: 100%;
    height: 100%;
    object-fit: contain;
  }

  /* Captions keep clear of the controls. They return only after those have faded. */
  media-controller {
    --bar-transition: var(--normal) 700ms;
  }

  media-controller:global(:is(:not([userinactive]), [mediapaused], [mediaisairplaying], :has(> .controls[noautohide])):not([data-bare])) {
    --bar-height: calc(44px + 2.5rem);
    --bar-transition: var(--fast);
  }

  media-controller:global(:is(:not([userinactive]), [mediapaused]):not([data-bare])):has(> .title) {
    --title-height: 2.75rem;
  }

  /* Screen readers and the keyboard still reach hidden controls. Pages mark their own buttons on the picture with `.over-picture`. */
  :global([data-bare] > :is(.controls, .title, .unmute, .big-play)),
  :global([data-bare] > :is(.controls, .title) *),
  :global(.stage:has([data-bare]) ~ .over-picture) {
    opacity: 0;
    pointer-events: none !important;
  }

  /* The browser draws captions only where CaptionLayer.svelte cannot. Its own size would be unreadable on a phone. */
  media-controller > :global(video::cue) {
    background: rgb(var(--caption-ground, 8 14 15) / var(--caption-opacity, 0.78));
    color: var(--caption-colour, var(--media-text));
    font-family: var(--caption-font, var(--font));
    font-size: max(100% * var(--caption-scale, 1), var(--caption-size-min, 1rem));
  }

  media-controller > :global(video::-webkit-media-text-track-container) {
    transform: translateY(calc(-1 * var(--bar-height, 0px)));
    transition: transform var(--bar-transition);
  }

  .title {
    display: flex;
    width: 100%;
    padding: var(--space-2) var(--space-3) var(--space-8);
    background: linear-gradient(rgb(0 0 0 / 75%), transparent);
    line-height: 1.45;
    pointer-events: none;
  }

  @media (forced-colors: active) {
    .title {
      padding-bottom: var(--space-1);
      background: Canvas;
    }
  }

  .title a {
    overflow: hidden;
    padding: var(--space-1);
    color: var(--media-text);
    font-weight: 600;
    text-decoration: none;
    text-overflow: ellipsis;
    white-space: nowrap;
    pointer-events: auto;
  }

  .title a:hover {
    text-decoration: underline;
  }

  .title a:focus-visible,
  .big-play:focus-visible {
    outline-color: var(--media-text);
    outline-offset: -4px;
  }

  .big-play {
    display: grid;
    place-items: center;
    width: 76px;
    height: 76px;
    border: 0;
    border-radius: 50%;
    background: var(--media-scrim);
    color: var(--media-text);
  }

  .big-play:hover {
    background: rgb(8 14 15 / 92%);
  }

  .big-play :global(.icon) {
    margin-left: 4px;
    fill: currentcolor;
  }

  /* The timeline would cover its lower edge. */
  @media (max-width: 23.99rem) {
    .big-play {
      width: 3rem;
      height: 3rem;
    }
  }

  /* Below the title, and below the way back on phones. */
  .unmute {
    position: absolute;
    top: 3.5rem;
    left: var(--space-3);
    background: var(--media-text);
    color: #000;
  }

  /* In a small player, it would cover the texts. The bar has the same button. */
  @media (max-width: 39.99rem), (max-height: 30rem) {
    media-controller:global(:has(> .captions, > .descriptions)) .unmute {
      display: none;
    }
  }

  /* Below the loading indicator. */
  .ahead {
    position: absolute;
    /* On a phone, the controls fill the space below the loading indicator, and the corners have buttons. */
    bottom: calc(50% + 2.5rem);
    left: 50%;
    width: max-content;
    max-width: calc(100% - 6.5rem);
    padding: var(--space-1) var(--space-3);
    border-radius: var(--radius-s);
    background: var(--media-scrim);
    color: var(--media-text);
    line-height: 1.45;
    text-align: center;
    transform: translateX(-50%);
  }

  /* A long text would leave the picture at the top. */
  @media (max-width: 29.99rem) {
    .ahead {
      top: var(--space-1);
      bottom: auto;
      font-size: var(--text-s);
      line-height: 1.25;
    }
  }

  .flash {
    position: absolute;
    top: 12%;
    left: 50%;
    max-width: 80%;
    padding: 0.375rem 0.875rem;
    overflow: hidden;
    border-radius: 99px;
    background: var(--media-scrim);
    font-weight: 600;
    font-variant-numeric: tabular-nums;
    line-height: 1.45;
    text-overflow: ellipsis;
    white-space: nowrap;
    pointer-events: none;
    transform: translateX(-50%);
  }
</style>
