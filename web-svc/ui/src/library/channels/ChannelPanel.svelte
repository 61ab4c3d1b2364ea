<!-- The part of the account's page that leads to the person's channel. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import type { User } from '../../api/accounts/accounts';
  import { Attempt } from '../../api/attempt.svelte';
  import { removeChannel } from '../../api/library/channels';
  import { session } from '../../api/session.svelte';
  import { site } from '../../components/branding/site.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { m } from '../../paraglide/messages';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { channelPath } from '../../utilities/routing/route';
  import ChannelForm from './ChannelForm.svelte';
  import ChannelReview from './ChannelReview.svelte';
  import { ownChannel } from './own-channel.svelte';

  const { user }: { user: User } = $props();

  const attempt = new Attempt();
  const channel = $derived(ownChannel.current);
  const mayCreate = $derived(session.mayUpload && site.current.allow_channels);
  let isCreating = $state(false);

  onMount(() => attempt.load(() => ownChannel.load()));

  async function remove(): Promise<void> {
    await removeChannel(user.id);
    ownChannel.current = null;
  }
</script>

{#if channel || mayCreate}
  <section class="panel">
    <h2>{m.channels_yours()}</h2>
    <p class="muted">{channel && !site.current.allow_channels ? m.channels_are_off() : m.channels_yours_hint()}</p>
    {#if attempt.error}<Notice error={attempt.error} />{/if}
    {#if channel}<ChannelReview {channel} />{/if}
    <div>
      {#if !channel}
        <button class="button" type="button" disabled={channel === undefined} onclick={() => (isCreating = true)}>
          {m.channels_create()}
        </button>
      {:else if site.current.allow_channels}
        <a class="button" href={channelPath(channel.handle)}>@{channel.handle}</a>
      {:else}
        <button class="button" type="button" onclick={() => void attempt.run(remove)}>{m.channels_remove()}</button>
      {/if}
    </div>
  </section>
{/if}
{#if isCreating}
  <ChannelForm {user} channel={null} onSave={({ handle }) => navigation.go(channelPath(handle))} onClose={() => (isCreating = false)} />
{/if}
