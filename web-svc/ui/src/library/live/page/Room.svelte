<!-- Waits for a broadcast, and plays it as soon as it begins. An earlier one plays only on request. -->
<script lang="ts">
  import { Play, Radio } from 'lucide';
  import type { Snippet } from 'svelte';
  import { isPlayable, type Video } from '../../../api/video';
  import Clamp from '../../../components/Clamp.svelte';
  import Icon from '../../../components/Icon.svelte';
  import { formatDate, formatMoment } from '../../../utilities/format';
  import { m } from '../../../paraglide/messages';
  import LazyPlayer from '../../../video/player/LazyPlayer.svelte';
  import { PlayerState } from '../../../video/player/player-state.svelte';
  import AttendanceNote from '../../statistics/attendance/AttendanceNote.svelte';
  import Description from '../../../video/details/Description.svelte';

  interface Props {
    title: string;
    /** The current or last broadcast. */
    video: Video | null;
    /** A line below the title. */
    byline: string;
    /** The announced start of the next broadcast. */
    startsAt?: string | null;
    /** Says what happens after a broadcast. */
    nextHint: string;
    onMissing(): Promise<boolean>;
    /** Buttons beside the title. */
    actions?: Snippet;
    children?: Snippet;
    /** Comes last, while a broadcast or its recording is in the player. */
    below?: Snippet<[Video, PlayerState]>;
  }
  const { title, video, byline, startsAt, nextHint, onMissing, actions, children, below }: Props = $props();

  /** The broadcast in the player. It stays there after its end. */
  let chosen: string | null = $state(null);
  const shown = $derived(video && video.id === chosen && isPlayable(video) ? video : null);
  const player = $derived(chosen ? new PlayerState() : null);

  $effect(() => {
    if (video?.live) chosen = video.id;
  });
</script>

<div class="live-room">
  <div class="picture">
    {#if shown?.playback && player}
      {#key chosen}<LazyPlayer video={shown} playback={shown.playback} autoplay {player} {onMissing} />{/key}
    {:else}
      <div class="waiting">
        <Icon icon={Radio} size_px={36} />
        <div role="status">
          {#if startsAt && !video?.live}
            <strong>{m.live_starts({ time: formatMoment(startsAt) })}</strong>
          {:else}
            <strong>{video?.live ? m.live_starting() : video ? m.live_not_now() : m.live_not_yet()}</strong>
          {/if}
          <p class="muted">{video && !video.live ? nextHint : m.live_waiting_hint()}</p>
        </div>
        {#if video && !video.live && isPlayable(video)}
          <button class="button" type="button" onclick={() => (chosen = video.id)}>
            <Icon icon={Play} />{m.live_watch_last({ date: formatDate(video.created_at) })}
          </button>
        {/if}
      </div>
    {/if}
  </div>
  {#if shown && player}<AttendanceNote video={shown} {player} />{/if}
  <div class="about">
    <div>
      <Clamp lines={3}><h1>{title}</h1></Clamp>
      <p class="muted">
        {#if video?.live}<span class="badge live">{m.live_badge()}</span>{/if}
        {byline}
      </p>
    </div>
    {@render actions?.()}
  </div>
  {#if shown && !shown.live}<div class="notice" role="status"><div>{m.live_is_recording()} {nextHint}</div></div>{/if}
  {@render children?.()}
  {#if shown?.description}<Description video={shown} onTime={(time_s) => player?.playFrom(time_s)} />{/if}
  {#if shown && player}{#key chosen}{@render below?.(shown, player)}{/key}{/if}
</div>

<style>
  .live-room {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-4);
    width: min(75rem, 100%, calc((100dvh - 14rem) * 16 / 9));
    min-width: min(100%, 40rem);
    margin: 0 auto var(--space-10);
  }

  .waiting {
    display: grid;
    align-content: center;
    justify-items: center;
    gap: var(--space-3);
    width: 100%;
    padding: var(--space-4);
    border-radius: var(--player-radius, var(--radius-l));
    background: var(--fill);
    text-align: center;
    aspect-ratio: 16 / 9;
  }

  .waiting > :global(.icon) {
    color: var(--accent);
  }

  /* The date may need a second line. */
  .waiting .button {
    height: auto;
    min-height: var(--control);
    padding-block: var(--space-1);
    white-space: normal;
  }

  strong {
    font-size: var(--text-xl);
  }

  .about {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2);
  }

  .about > div {
    flex: 1 1 16rem;
    min-width: 0;
  }

  .badge {
    margin-right: var(--space-1);
  }

  /* The picture reaches the edges of the screen. */
  @media (max-width: 39.99rem) {
    .picture {
      --player-radius: 0;

      margin-inline: calc(-1 * var(--space-4));
    }
  }
</style>
