<script lang="ts">
  import { isPlayable } from '../../api/video';
  import Clamp from '../../components/Clamp.svelte';
  import DownloadButton from '../../video/details/DownloadButton.svelte';
  import { formatDate } from '../../utilities/format';
  import { m } from '../../paraglide/messages';
  import { linkedStart_s } from '../../video/details/resume-point';
  import LazyPlayer from '../../video/player/LazyPlayer.svelte';
  import { PlayerState } from '../../video/player/player-state.svelte';
  import { pageTitle, site } from '../../components/branding/site.svelte';
  import SlideStrip from '../../video/slides/SlideStrip.svelte';
  import CaptionProgress from '../../video/status/CaptionProgress.svelte';
  import Description from '../../video/details/Description.svelte';
  import Pending from '../../video/status/Pending.svelte';
  import Progress from '../../video/status/Progress.svelte';
  import { GuestVideo } from './guest-video';
  import LinkGate from './LinkGate.svelte';

  interface Props {
    token: string;
    start_s?: number;
  }
  const { token, start_s }: Props = $props();

  // The page is made anew for every token (see App.svelte).
  // svelte-ignore state_referenced_locally
  const guest = new GuestVideo(token);
  const player = new PlayerState();
  const video = $derived(guest.content);
</script>

<svelte:head>
  <title>{video ? pageTitle(video.title || m.shell_untitled()) : site.current.name}</title>
</svelte:head>

<LinkGate {guest}>
  <div class="guest">
    {#if !video}
      <div class="ghost" role="status"><span class="visually-hidden">{m.guest_loading()}</span></div>
    {:else if isPlayable(video) && video.playback}
      <LazyPlayer {video} playback={video.playback} start_s={start_s && linkedStart_s(video, start_s)} autoplay={Boolean(video.live)} {player} onMissing={() => guest.renew()} />
    {:else}
      <Pending {video} onRetry={() => guest.load()} />
    {/if}
    {#if video}
      <div class="about">
        <div>
          <Clamp lines={3}><h1>{video.title || m.shell_untitled()}</h1></Clamp>
          <p class="muted">
            {video.shared_by ? m.guest_shared_by({ name: video.shared_by }) : m.guest_shared()}
            {#if video.link_expires_at}{m.guest_until({ date: formatDate(video.link_expires_at) })}{/if}
          </p>
          <Progress {video} />
          <CaptionProgress {video} />
        </div>
        <DownloadButton source={video} renew={() => guest.renew()} />
      </div>
      {#if video.slide_count}<SlideStrip {video} {player} />{/if}
      {#if video.description}<Description {video} onTime={(time_s) => player.playFrom(time_s)} />{/if}
    {/if}
  </div>
</LinkGate>

<style>
  .ghost {
    border-radius: var(--radius-l);
    background: var(--fill);
    aspect-ratio: 16 / 9;
  }

  .about {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--space-3);
    margin-block: var(--space-4);
  }

  .about > div {
    flex: 1 1 16rem;
    min-width: 0;
  }

  .about :global(.badge) {
    margin-top: var(--space-2);
  }

  @media (max-width: 39.99rem) {
    .about :global(.button) {
      flex: 1 0 100%;
    }
  }
</style>
