<!-- Asks the owner of a channel about the videos from before its creation, if they have never answered that. -->
<script lang="ts">
  import { Attempt } from '../../api/attempt.svelte';
  import { saveChannel, type Channel } from '../../api/library/channels';
  import Notice from '../../components/feedback/Notice.svelte';
  import { m } from '../../paraglide/messages';
  import { formatDate } from '../../utilities/format';
  import { ownChannel } from './own-channel.svelte';

  interface Props {
    channel: Channel;
    onAnswer?: () => void;
  }
  const { channel, onAnswer }: Props = $props();

  const attempt = new Attempt();

  async function answer(earlier_work: boolean): Promise<void> {
    const { owner_id, handle, name, about } = channel;
    if (owner_id) ownChannel.current = await saveChannel(owner_id, { handle, name, about, earlier_work });
    onAnswer?.();
  }
</script>

{#if channel.needs_review}
  <div class="notice warning">
    <div>
      <p>{m.channels_review({ date: formatDate(channel.created_at) })}</p>
      <div class="chips">
        <button class="button" type="button" disabled={attempt.busy} onclick={() => void attempt.run(() => answer(false))}>
          {m.channels_review_take_out()}
        </button>
        <button class="button" type="button" disabled={attempt.busy} onclick={() => void attempt.run(() => answer(true))}>
          {m.channels_review_keep()}
        </button>
      </div>
    </div>
  </div>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
{/if}

<style>
  .notice,
  .chips {
    margin-top: var(--space-3);
  }
</style>
