<!-- The picture and the name of a channel, with its buttons. -->
<script lang="ts">
  import type { ChannelName } from '../../api/library/channels';
  import Avatar from '../../components/Avatar.svelte';
  import { channelPath } from '../../utilities/routing/route';
  import ChannelButtons from './ChannelButtons.svelte';

  const { channel, isOwn }: { channel: ChannelName; isOwn?: boolean } = $props();
</script>

<div class="line">
  <a class="name" href={channelPath(channel.handle)}><Avatar name={channel.name} picture={channel.picture} /><span>{channel.name}</span></a>
  <ChannelButtons {channel} {isOwn} />
</div>

<style>
  .line,
  .name {
    display: flex;
    align-items: center;
    gap: var(--space-2);
    min-width: 0;
  }

  .line {
    flex-wrap: wrap;
  }

  .name {
    gap: var(--space-3);
    margin-right: var(--space-2);
    color: inherit;
    font-weight: 600;
    line-height: 1.25;
    text-decoration: none;
    overflow-wrap: anywhere;
  }

  .name:hover > span:last-child {
    text-decoration: underline;
  }

  .name > :global(.avatar) {
    width: 2.75rem;
    height: 2.75rem;
    font-size: var(--text-m);
  }

  @media (max-width: 39.99rem) {
    .name {
      flex: auto;
      margin: 0;
    }
  }
</style>
