<script lang="ts">
  import { Inbox } from 'lucide';
  import { changeVideo } from '../api/client';
  import type { Video } from '../api/video';
  import Icon from '../components/Icon.svelte';
  import Notice from '../components/Notice.svelte';
  import { Attempt } from '../lib/attempt.svelte';
  import { m } from '../paraglide/messages';

  interface Props {
    id: string;
    handIn: NonNullable<Video['hand_in']>;
    onChange(video: Video): void;
  }
  const { id, handIn, onChange }: Props = $props();

  const attempt = new Attempt();
  const sender = $derived.by(() => {
    const { from: name, was_signed_in } = handIn;
    if (!name) return m.collections_handed_in();
    return was_signed_in ? m.collections_handed_in_by({ name }) : m.collections_handed_in_typed({ name });
  });

  async function toggle(): Promise<void> {
    onChange((await changeVideo(id, { released: !handIn.released }, null)).video);
  }
</script>

<div class="notice">
  <Icon icon={Inbox} />
  <div>
    <strong>{sender}</strong>
    {#if !handIn.released}<p>{m.collections_unreleased()}</p>{/if}
  </div>
  <button class={['button', { primary: !handIn.released }]} type="button" onclick={() => void attempt.run(toggle)}>
    {handIn.released ? m.collections_unrelease() : m.collections_release()}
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
