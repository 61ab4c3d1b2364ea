<script lang="ts">
  import { Inbox } from 'lucide';
  import { changeVideo } from '../../api/client';
  import { pendingEdit, type Video } from '../../api/video';
  import HandInSteps from '../../library/assignments/HandInSteps.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { toaster } from '../../lib/toast.svelte';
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
    const { from: name, was_signed_in } = video.hand_in;
    if (!name) return m.collections_handed_in();
    return was_signed_in ? m.collections_handed_in_by({ name }) : m.collections_handed_in_typed({ name });
  });

  async function toggle(): Promise<void> {
    // An undo runs after this notice has gone, and its props with it.
    const [id, report, releases] = [video.id, onChange, !isReleased];
    const set = async (released: boolean): Promise<void> => report((await changeVideo(id, { released }, null)).video);
    await set(releases);
    if (releases) toaster.show(m.collections_released({ count: 1 }), () => set(false));
  }
</script>

<div class="notice">
  <Icon icon={Inbox} />
  <div>
    <strong>{heading}</strong>
    {#if video.hand_in?.assignment}<p>{video.hand_in.assignment}</p>{/if}
    {#if !isReleased}<p>{m.collections_unreleased()}</p>{/if}
    {#if mustWait}<p>{m.collections_release_later()}</p>{/if}
  </div>
  <button class={['button', { primary: !isReleased }]} type="button" disabled={mustWait} onclick={() => void attempt.run(toggle)}>
    {isReleased ? m.collections_unrelease() : m.collections_release()}
  </button>
</div>
{#if attempt.error}<Notice error={attempt.error} />{/if}
{#if video.hand_in}<HandInSteps {video} />{/if}

<style>
  .notice {
    align-items: center;
    margin-top: var(--space-3);
    overflow-wrap: anywhere;
  }
</style>
