<script lang="ts">
  import {
    Airplay,
    Captions,
    ChevronRight,
    Maximize,
    Minimize,
    Pause,
    PictureInPicture2,
    Play,
    RectangleHorizontal,
    RotateCcw,
    SkipForward,
    Speech,
    Volume2,
    VolumeX,
  } from 'lucide';
  import Icon from '../../../components/Icon.svelte';
  import { formatDuration } from '../../../utilities/format';
  import { m } from '../../../paraglide/messages';
  import { chooseAirPlayDevice, followAirPlay } from '../browsers/airplay';
  import type { Chapter } from '../chapters';
  import LiveButton from '../live/LiveButton.svelte';
  import BarButton from './BarButton.svelte';
  import CommentMarks from './CommentMarks.svelte';
  import type { Adjustable } from './settings';
  import SettingsMenu from './SettingsMenu.svelte';
  import type { PlayerAction } from './shortcuts';

  interface Props extends Adjustable {
    /** The whole length, also while only the beginning can be played. */
    total_s: number;
    hasStoryboard: boolean;
    chapter: Chapter | undefined;
    /** Null if the video has no descriptions. */
    isDescribing: boolean | null;
    /** Null where the page has no theatre mode. */
    inTheatre: boolean | null;
    onAction(action: PlayerAction): void;
    onChapters: (() => void) | null;
  }
  const { total_s, hasStoryboard, chapter, isDescribing, inTheatre, onAction, onChapters, ...adjustable }: Props = $props();
  const { player, edge, captions, captionChoice } = $derived(adjustable);

  let menuOpen = $state(false);
  // iPhones do not have this property.
  let isFullScreen = $state(Boolean(document.fullscreenElement));
  let isPip = $state(Boolean(document.pictureInPictureElement));
  let hasAirPlay = $state(false);
  const isPaused = $derived(!player.isPlaying);

  $effect(() => (player.media ? followAirPlay(player.media, (isAvailable) => (hasAirPlay = isAvailable)) : undefined));

  $effect(() => {
    const { media } = player;
    if (!media) return;
    const read = (): void => void (isPip = document.pictureInPictureElement === media);
    for (const name of ['enterpictureinpicture', 'leavepictureinpicture']) media.addEventListener(name, read);
    return () => {
      for (const name of ['enterpictureinpicture', 'leavepictureinpicture']) media.removeEventListener(name, read);
    };
  });
</script>

<svelte:document onfullscreenchange={() => (isFullScreen = Boolean(document.fullscreenElement))} />

<!-- The bar must not fade away under an open menu. -->
<div class={['controls', { small: player.isSmall }]} {...menuOpen ? { noautohide: '' } : {}}>
  {#if !edge && player.duration_s > 0}<CommentMarks {player} />{/if}
  <media-time-range>
    <div class="peek" slot="preview">
      {#if hasStoryboard}<media-preview-thumbnail></media-preview-thumbnail>{/if}
      <div><media-preview-chapter-display></media-preview-chapter-display><media-preview-time-display></media-preview-time-display></div>
    </div>
  </media-time-range>
  <div class="buttons">
    <BarButton
      class={player.ended ? 'again' : 'play'}
      label={isPaused ? m.player_play() : m.player_pause()}
      shortcut="k"
      icon={player.ended ? RotateCcw : isPaused ? Play : Pause}
      onclick={() => onAction({ do: 'toggle-play' })}
    />
    {#if player.next}
      <BarButton class="next" label={m.player_next()} shortcut="Shift+N" icon={SkipForward} onclick={() => onAction({ do: 'play-next' })} />
    {/if}
    <div class={['volume', { silent: player.muted }]}>
      <BarButton
        label={player.muted ? m.player_unmute() : m.player_mute()}
        shortcut="m"
        icon={player.muted ? VolumeX : Volume2}
        onclick={() => onAction({ do: 'toggle-mute' })}
      />
      <media-volume-range></media-volume-range>
    </div>
    {#if edge}<LiveButton {edge} paused={player.paused} />{/if}
    <span class="time number">
      {formatDuration(player.time_s * 1000) || '0:00'}
      {#if !edge?.isFollowing}<span>/ {formatDuration((edge?.listed_s ?? total_s) * 1000)}</span>{/if}
    </span>
    {#if chapter && onChapters}
      <button class="now-chapter wide" type="button" aria-label={m.player_show_chapters({ title: chapter.title })} onclick={onChapters}>
        <span>{chapter.title}</span><Icon icon={ChevronRight} small />
      </button>
    {/if}
    <span class="gap"></span>
    {#if captions.length > 0}
      <BarButton
        label={m.player_captions()}
        shortcut="c"
        icon={Captions}
        aria-pressed={captionChoice.shown !== undefined}
        onclick={() => onAction({ do: 'toggle-captions' })}
      />
    {/if}
    {#if isDescribing !== null}
      <BarButton
        class="describe"
        label={m.player_audio_description()}
        shortcut="d"
        icon={Speech}
        aria-pressed={isDescribing}
        onclick={() => onAction({ do: 'toggle-descriptions' })}
      />
    {/if}
    <SettingsMenu {adjustable} bind:open={menuOpen} onHelp={() => onAction({ do: 'help' })} />
    {#if inTheatre !== null}
      <BarButton
        class="wide theatre"
        label={inTheatre ? m.player_theatre_off() : m.player_theatre()}
        shortcut="t"
        icon={RectangleHorizontal}
        onclick={() => onAction({ do: 'toggle-theatre' })}
      />
    {/if}
    {#if hasAirPlay}
      <BarButton label={m.player_airplay()} icon={Airplay} onclick={() => chooseAirPlayDevice(player.media)} />
    {/if}
    {#if document.pictureInPictureEnabled}
      <BarButton
        class="wide"
        label={isPip ? m.player_pip_off() : m.player_pip()}
        shortcut="p"
        icon={PictureInPicture2}
        onclick={() => onAction({ do: 'toggle-pip' })}
      />
    {/if}
    <BarButton
      label={isFullScreen ? m.player_full_screen_off() : m.player_full_screen()}
      shortcut="f"
      icon={isFullScreen ? Minimize : Maximize}
      onclick={() => onAction({ do: 'toggle-fullscreen' })}
    />
  </div>
</div>

<style>
  /* White signs stay readable over a bright picture; clicks pass through to it. A higher shade would cover captions. */
  .controls {
    width: 100%;
    padding: 2rem 0.75rem 0.5rem;
    background: linear-gradient(transparent, rgb(0 0 0 / 38%) 40%, rgb(0 0 0 / 78%));
    line-height: 1.45;
    pointer-events: none;
  }

  .controls > :global(*) {
    pointer-events: auto;
  }

  /* A video that fills the screen extends under the notch of a phone. The border keeps the buttons clear of it, in addition to the padding. */
  .controls {
    border: 0 solid transparent;
    border-inline-width: var(--notch-widths, 0);
  }

  media-time-range {
    --media-range-padding: 0px;
    --media-range-track-height: 4px;
    --media-range-track-background: rgb(255 255 255 / 28%);
    --media-time-range-buffered-color: rgb(255 255 255 / 38%);
    --media-range-track-border-radius: 2px;
    --media-range-segments-gap: 3px;
    --media-range-segment-hover-height: 8px;
    --media-range-thumb-width: 14px;
    --media-range-thumb-height: 14px;
    --media-range-thumb-border-radius: 50%;
    --media-range-thumb-box-shadow: 0 1px 4px rgb(0 0 0 / 50%);
    --media-control-hover-background: transparent;
    --media-preview-transition-delay-in: 0s;
    --media-preview-transition-duration-in: var(--fast);
    --media-box-margin: 0 0 0.5rem;

    display: block;
    width: calc(100% - 0.5rem);
    height: 1.5rem;
    margin: 0 0.25rem;
  }

  .peek {
    display: grid;
    gap: 0.25rem;
    padding: 0.25rem;
    border-radius: var(--radius-m);
    background: #0d1415;
    box-shadow: 0 4px 16px rgb(0 0 0 / 45%);
    font-size: var(--text-s);

    --media-control-padding: 0;
    --media-control-height: 1.25rem;
    --media-font-size: var(--text-s);
    --media-font-weight: 600;
  }

  .peek > div {
    display: flex;
    justify-content: space-between;
    gap: 0.5rem;
    width: 0;
    min-width: 100%;
    padding: 0 0.25rem 0.125rem;
    font-weight: 600;
  }

  .peek > div:first-child {
    width: max-content;
    max-width: 14rem;
  }

  media-preview-chapter-display {
    display: block;
    flex: 0 1 auto;
    max-height: 2.5rem;
    overflow: hidden;
    text-align: start;
    white-space: normal;
  }

  media-preview-chapter-display:not([mediapreviewchapter]) {
    display: none;
  }

  media-preview-thumbnail {
    overflow: hidden;
    border-radius: 7px;
  }

  .buttons {
    display: flex;
    align-items: center;
  }

  .gap {
    flex: 1;
  }

  .small .buttons > :global(:not(.play, .again, .next, .volume)) {
    display: none;
  }

  .buttons :global(.play .icon) {
    fill: currentcolor;
  }

  .volume {
    display: flex;
    align-items: center;
  }

  /* The slider appears when somebody is about to use it. */
  media-volume-range {
    width: 0;
    height: 2rem;
    overflow: hidden;
    opacity: 0;
    transition:
      width var(--normal),
      opacity var(--normal);

    --media-range-padding: 6px;
  }

  .volume:is(:hover, :focus-within) media-volume-range {
    width: 5rem;
    opacity: 1;
  }

  .time {
    padding: 0 0.5rem;
    font-size: var(--text-s);
    font-weight: 600;
    white-space: nowrap;
  }

  .time span {
    opacity: 0.8;
    white-space: nowrap;
  }

  .now-chapter {
    display: flex;
    align-items: center;
    gap: 0.125rem;
    min-width: 0;
    height: 2rem;
    padding: 0 0.375rem 0 0.625rem;
    border: 0;
    border-radius: var(--radius-m);
    background: transparent;
    color: inherit;
    font-size: var(--text-s);
    font-weight: 500;
  }

  .now-chapter:hover {
    background: rgb(255 255 255 / 16%);
  }

  .now-chapter span {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  @media (pointer: coarse) {
    media-time-range {
      height: 1.75rem;
    }
  }

  @media (max-width: 39.99rem) {
    .controls {
      padding: 2rem 0.25rem 0;
    }

    .controls :global(.wide) {
      display: none;
    }
  }

  /* Phones have little room. Their volume keys replace the button, but cannot turn the sound of a muted video on. */
  @media (max-width: 39.99rem) and (hover: none) {
    .volume:not(.silent) {
      display: none;
    }
  }

  @media (max-width: 29.99rem) {
    media-volume-range {
      display: none;
    }

    /* Between many buttons, the length moves below the position. */
    .time {
      flex: 100 1 0;
      padding: 0 0.25rem;
      line-height: 1.15;
      white-space: normal;
    }

    .buttons > :global(button) {
      flex-shrink: 1;
      min-width: 1.75rem;
    }
  }

  /* Contrast themes remove gradients and shadows, and would paint the sliders in the colour of the bar. */
  @media (forced-colors: active) {
    .controls {
      padding-top: 0;
      background: Canvas;
    }

    media-time-range,
    media-volume-range {
      --media-range-bar-color: Highlight;
      --media-range-thumb-background: CanvasText;
      --media-range-track-background: GrayText;
      --media-time-range-buffered-color: CanvasText;

      forced-color-adjust: none;
    }

    :is(media-time-range, media-volume-range):focus-within {
      outline: 2px solid CanvasText;
    }
  }
</style>
