<!-- Offers a picture for the videos that wait for their maker, and then publishes them. -->
<script lang="ts">
  import { Attempt } from '../../api/attempt.svelte';
  import { choosePoster } from '../../api/library/captions-and-poster';
  import { changeVideos, SELECTION_MAX } from '../../api/library/collections';
  import { isPlayable } from '../../api/video';
  import Notice from '../../components/feedback/Notice.svelte';
  import { m } from '../../paraglide/messages';
  import { toaster } from '../../utilities/toast.svelte';
  import Poster from '../edit/Poster.svelte';
  import type { UploadItem } from './upload-item.svelte';

  const { items }: { items: UploadItem[] } = $props();

  const publishing = new Attempt();
  const waiting = $derived(items.filter((item) => item.awaitsPublishing).slice(0, SELECTION_MAX));
  const single = $derived(items.length === 1 ? waiting[0] : undefined);

  async function publish(): Promise<void> {
    const chosen = waiting;
    // Otherwise, viewers could get the former title or a wider audience.
    await Promise.all(chosen.map((item) => item.draft.save()));
    if (!chosen.every((item) => item.draft.isSaved)) return toaster.show(m.upload_publish_unsaved());
    const ids = chosen.flatMap((item) => item.id ?? []);
    const { items: videos } = await changeVideos(ids, { released: true });
    for (const video of videos) chosen.find((item) => item.id === video.id)?.update(video);
    toaster.show(m.upload_published({ count: videos.length }));
  }
</script>

{#if single?.video && isPlayable(single.video)}
  {const { id } = $derived(single.video)}
  <Poster video={single.video} onChoose={async (choice, generation) => single.update(await choosePoster(id, choice, generation))} />
{/if}
{#if waiting.length > 0}
  {#if publishing.error}<Notice error={publishing.error} />{/if}
  <button class="button primary" type="button" disabled={publishing.busy} onclick={() => void publishing.run(publish)}>
    {m.upload_publish()}
  </button>
{/if}
