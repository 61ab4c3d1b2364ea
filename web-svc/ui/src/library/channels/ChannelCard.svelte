<script lang="ts">
  import type { Channel } from '../../api/library/channels';
  import Avatar from '../../components/Avatar.svelte';
  import { m } from '../../paraglide/messages';
  import { channelPath } from '../../utilities/routing/route';

  const { channel }: { channel: Channel } = $props();
</script>

<li>
  <a class="source" href={channelPath(channel.handle)}>
    <Avatar name={channel.name} picture={channel.picture} />
    <span>
      <strong>{channel.name}</strong>
      <span class="muted">@{channel.handle} · {m.collections_count({ count: channel.video_count })}</span>
    </span>
  </a>
</li>
