<script lang="ts">
  import { Ellipsis, Pencil, Trash2 } from 'lucide';
  import { Attempt } from '../../api/attempt.svelte';
  import { removeChannel, type Channel } from '../../api/library/channels';
  import { session } from '../../api/session.svelte';
  import Avatar from '../../components/Avatar.svelte';
  import Dialog from '../../components/Dialog.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import Icon from '../../components/Icon.svelte';
  import Menu from '../../components/menu/Menu.svelte';
  import ChannelButtons from '../../library/channels/ChannelButtons.svelte';
  import ChannelForm from '../../library/channels/ChannelForm.svelte';
  import { ownChannel } from '../../library/channels/own-channel.svelte';
  import { m } from '../../paraglide/messages';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import Description from '../../video/details/Description.svelte';

  interface Props {
    channel: Channel;
    onChange: (channel: Channel) => void;
  }
  const { channel, onChange }: Props = $props();

  const removing = new Attempt();
  const isOwn = $derived(channel.owner_id === session.user?.id);
  let isEditing = $state(false);
  let isAsking = $state(false);

  async function remove(owner: string): Promise<void> {
    await removeChannel(owner);
    if (isOwn) ownChannel.current = null;
    navigation.replace('/');
  }
</script>

<header>
  <Avatar name={channel.name} picture={channel.picture} />
  <div>
    <h1>{channel.name}</h1>
    <p class="muted">@{channel.handle} · {m.collections_count({ count: channel.video_count })}</p>
  </div>
  <div class="rest">
    {#if channel.about}<Description video={{ description: channel.about, duration_ms: null }} />{/if}
    <div class="chips">
      {#if isOwn && session.user && session.mayUpload}
        <button class="button" type="button" onclick={() => (isEditing = true)}><Icon icon={Pencil} />{m.channels_edit()}</button>
      {/if}
      <ChannelButtons {channel} isOwn={isOwn && session.hasAccount} />
      {#if channel.owner_id}
        <Menu
          label={m.watch_more()}
          entries={[{ label: m.channels_remove(), icon: Trash2, danger: true, onSelect: () => (isAsking = true) }]}
        >
          <Icon icon={Ellipsis} />
        </Menu>
      {/if}
    </div>
  </div>
</header>

{#if isEditing && session.user}<ChannelForm user={session.user} {channel} onSave={onChange} onClose={() => (isEditing = false)} />{/if}
{#if channel.owner_id}
  {const owner = $derived(channel.owner_id)}
  <Dialog title={m.channels_remove()} bind:open={isAsking}>
    <p>{m.channels_remove_hint({ name: channel.name })}</p>
    {#if removing.error}<Notice error={removing.error} />{/if}
    {#snippet footer()}
      <button class="button" type="button" data-focus onclick={() => (isAsking = false)}>{m.shell_cancel()}</button>
      <button class="button danger" type="button" disabled={removing.busy} onclick={() => void removing.run(() => remove(owner))}>
        {m.channels_remove()}
      </button>
    {/snippet}
  </Dialog>
{/if}

<style>
  header {
    display: grid;
    grid-template-columns: auto minmax(0, 48rem);
    justify-content: start;
    align-items: center;
    column-gap: var(--space-6);
    margin-bottom: var(--space-8);
    overflow-wrap: anywhere;
  }

  header > :global(.avatar) {
    grid-row: 1 / 3;
    align-self: start;
    width: 8rem;
    height: 8rem;
    font-size: 2.75rem;
  }

  h1 {
    font-size: var(--text-3xl);
  }

  .chips {
    margin-top: var(--space-4);
  }

  @container sheet (max-width: 40rem) {
    header {
      column-gap: var(--space-4);
      margin-bottom: var(--space-6);
    }

    header > :global(.avatar) {
      grid-row: 1;
      width: 4.5rem;
      height: 4.5rem;
      font-size: var(--text-2xl);
    }

    h1 {
      font-size: var(--text-2xl);
    }

    .rest {
      grid-column: 1 / -1;
    }
  }
</style>
