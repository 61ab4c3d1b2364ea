<script lang="ts">
  import { CircleAlert, Film, Radio } from 'lucide';
  import { connection } from '../../api/offline/connection.svelte';
  import { isGrowing, isPlayable, thumbnailUrl, type Video } from '../../api/video';
  import { formatDuration, formatLeft } from '../../utilities/format';
  import { m } from '../../paraglide/messages';
  import Icon from '../../components/Icon.svelte';

  interface Props {
    video: Video;
    /** The position at which the person stopped watching. */
    position_ms?: number | null;
    /** True for the first picture of a page, which loads before the others. */
    urgent?: boolean;
    /** True for the picture at its full size, for people who judge it. */
    large?: boolean;
  }
  const { video, position_ms = null, urgent = false, large = false }: Props = $props();

  const poster = $derived(large ? (video.playback?.poster ?? null) : thumbnailUrl(video.playback));
  let brokenPoster: string | null = $state(null);
  const isPortrait = $derived((video.height ?? 0) > (video.width ?? 0));
  const duration_ms = $derived(video.live ? null : (video.duration_ms ?? null));
  const watched = $derived(position_ms && duration_ms ? Math.min(1, position_ms / duration_ms) : null);
  /** Credits and goodbyes are nothing to return for. */
  const isFinished = $derived(watched !== null && watched > 0.95);

  $effect(() => (brokenPoster ? connection.whenBack(() => (brokenPoster = null)) : undefined));
</script>

<span class={['thumb', { portrait: isPortrait }]}>
  {#if poster && poster !== brokenPoster}
    {#if isPortrait}<img src={poster} alt="" loading="lazy" decoding="async" />{/if}
    <img src={poster} alt="" loading={urgent ? 'eager' : 'lazy'} fetchpriority={urgent ? 'high' : 'low'} decoding="async" onerror={() => (brokenPoster = poster)} />
  {:else if video.state === 'failed' && !isPlayable(video)}
    <span class="soon"><Icon icon={CircleAlert} size_px={28} />{m.home_failed()}</span>
  {:else if isPlayable(video) || video.live}
    <span class="soon"><Icon icon={video.live ? Radio : Film} size_px={28} /></span>
  {:else}
    <span class="soon">
      <span class="ring" style:--value={Math.max(0.08, video.progress)}></span>
      {video.state === 'uploading' ? m.home_arriving() : m.home_plays_soon()}
    </span>
  {/if}
  {#if video.live}
    <span class="on-picture duration live">{m.live_badge()}</span>
  {:else if video.can_manage && isGrowing(video) && !video.deleted_at}
    <!-- Everybody else just watches it. -->
    <span class="on-picture state" title={m.watch_more_soon()}><span class="ring" style:--value={video.progress}></span>{m.home_more_soon()}</span>
  {/if}
  {#if duration_ms !== null && isPlayable(video)}
    <span class="on-picture duration" aria-hidden={watched === null}>
      {watched === null || isFinished ? formatDuration(duration_ms) : formatLeft(duration_ms - (position_ms ?? 0))}
    </span>
  {/if}
  {#if watched !== null}<span class="watched" style:--value={watched}></span>{/if}
</span>
