<script lang="ts">
  import { changeVideo } from '../../api/client';
  import { noticesOf, type Video } from '../../api/video';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    video: Video;
    isAllowed: boolean;
    onChange: (video: Video) => void;
  }
  let { video, isAllowed = $bindable(), onChange }: Props = $props();

  const attempt = new Attempt();
  const hasLocation = $derived(noticesOf(video).some((notice) => notice.kind === 'location'));

  async function save(): Promise<void> {
    const allow_download = isAllowed;
    const isSaved = await attempt.run(async () => onChange((await changeVideo(video.id, { allow_download }, null)).video));
    if (!isSaved) isAllowed = !allow_download;
  }
</script>

<div>
  <label class="check-row">
    <input class="switch" type="checkbox" role="switch" bind:checked={isAllowed} onchange={save} />{m.sharing_allow_download()}
  </label>
  {#if hasLocation}<p class="muted">{m.sharing_download_location()}</p>{/if}
  {#if attempt.error}<Notice error={attempt.error} />{/if}
</div>

<style>
  div {
    flex: 1 0 100%;
  }
</style>
