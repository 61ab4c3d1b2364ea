<!-- The children of the video element. That is older than the player if a visit begins with a video. -->
<script lang="ts">
  import type { Playback, Video } from '../../api/video';
  import CaptionTrack from './captions/CaptionTrack.svelte';
  import type { Loader } from './loader.svelte';

  interface Props {
    shown(): { video: Video; playback: Playback };
    loader: Loader;
    onMissing(): Promise<boolean>;
  }
  const { shown, loader, onMissing }: Props = $props();

  const { video, playback } = $derived(shown());

  /** Browsers follow `default` only for the first tracks of an element. */
  function load({ track }: HTMLTrackElement): void {
    track.mode = 'hidden';
  }
</script>

{#if playback.storyboard}
  <!-- Cuts change the storyboard, but not its address. -->
  {#key video.duration_ms}<track kind="metadata" label="thumbnails" src={playback.storyboard} {@attach load} />{/key}
{/if}
{#if loader.hasOwnTracks}
  {#each video.captions as caption (caption.language)}<CaptionTrack {caption} {onMissing} />{/each}
{/if}
