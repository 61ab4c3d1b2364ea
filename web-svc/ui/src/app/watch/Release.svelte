<script lang="ts">
  import { Inbox } from 'lucide';
  import { changeVideo } from '../../api/client';
  import { pendingEdit, type Video } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    /** A draft or a hand-in. */
    video: Video;
    onChange(video: Video): void;
  }
  const { video, onChange }: Props = $props();

  const attempt = new Attempt();
  const isReleased = $derived(video.hand_in?.released ?? false);
  /** Viewers would get the video as it was before the edit. */
  const mustWait = $derived(!isReleased && pendingEdit(video) !== null);
  const heading = $derived.by(() => {
    if (!video.hand_in) return m.watch_draft();
    return isReleased ? m.desk_shown() : m.collections_unreleased();
  });

  async function toggle(): Promise<void> {
    // An undo runs after this notice has gone, and its props with it.
    const [id, report, releases] = [video.id, onChange, !isReleased];
    const set = async (released: boolean): Promise<void> => report(await changeVideo(id, { released }));
    await set(releases);
    if (releases) toaster.show(m.collections_released({ count: 1 }), () => set(false));
  }
</script>

<div class="notice">
  <Icon icon={Inbox} />
  <div>
    <strong>{heading}</strong>
    {#if !video.hand_in}<p>{m.collections_unreleased()}</p>{/if}
    {#if mustWait}<p>{m.collections_release_later()}</p>{/if}
  </div>
  <button class={['button', { primary: !video.hand_in }]} type="button" disabled={mustWait} onclick={() => void attempt.run(toggle)}>
    {#if !video.hand_in}{m.upload_publish()}{:else}{isReleased ? m.collections_unrelease() : m.collections_release()}{/if}
  </button>
</div>
{#if attempt.error}<Notice error={attempt.error} />{/if}

<style>
  .notice {
    align-items: center;
    margin-top: var(--space-3);
    overflow-wrap: anywhere;
  }
</style>
