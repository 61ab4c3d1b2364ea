<!-- The two ways to follow a channel: with an account, or with a feed reader. -->
<script lang="ts">
  import { Rss } from 'lucide';
  import type { ChannelName } from '../../api/library/channels';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import { channelPath } from '../../utilities/routing/route';
  import FollowButton from './FollowButton.svelte';
  import { follows } from './follows.svelte';

  const { channel, isOwn }: { channel: ChannelName; isOwn?: boolean } = $props();
  const { handle, name } = $derived(channel);
</script>

{#if !isOwn}<FollowButton {name} isFollowed={follows.has(handle)} onChange={(isFollowed) => follows.set(handle, isFollowed)} />{/if}
<a class="button quiet" href="{channelPath(handle)}/feed.xml" type="application/rss+xml"><Icon icon={Rss} />{m.channels_feed()}</a>
