<!-- A quiet line while the automatic captions grow. Only the people who manage the video see that they are waiting. -->
<script lang="ts">
  import type { Video } from '../../api/video';
  import { formatPercent } from '../../utilities/format';
  import { m } from '../../paraglide/messages';

  const { video }: { video: Video } = $props();

  const { transcription } = $derived(video);
</script>

{#if transcription?.speech_is_off}
  <span class="badge">{m.watch_captions_speech_off()}</span>
{:else if transcription?.state === 'running'}
  <span class="badge number">
    <span class="ring" style:--value={transcription.progress}></span>
    {m.watch_captions_running({ share: formatPercent(transcription.progress) })}
  </span>
{:else if transcription?.state === 'queued' && video.can_manage && video.state === 'ready'}
  <span class="badge">{m.watch_captions_queued()}</span>
{/if}
