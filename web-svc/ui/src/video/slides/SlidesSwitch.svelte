<script lang="ts">
  import { changeVideo } from '../../api/client';
  import type { Video } from '../../api/video';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { m } from '../../paraglide/messages';

  const { video, onChange }: { video: Video; onChange(video: Video): void } = $props();

  const attempt = new Attempt();
  let isShown = $derived(!video.slides_hidden);

  async function save(): Promise<void> {
    const slides_hidden = !isShown;
    const isSaved = await attempt.run(async () => onChange(await changeVideo(video.id, { slides_hidden })));
    if (!isSaved) isShown = !video.slides_hidden;
  }
</script>

<section>
  <div class="section-head"><h2>{m.watch_slides()}</h2></div>
  <label class="check-row">
    <input class="switch" type="checkbox" role="switch" bind:checked={isShown} onchange={save} />{m.edit_show_slides()}
  </label>
  <p class="muted">{m.edit_show_slides_hint()}</p>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
</section>

<style>
  section {
    padding-top: var(--space-6);
    border-top: 1px solid var(--line);
  }
</style>
