<!-- The page of a stream for its audience. -->
<script lang="ts">
  import { Link, Lock, Settings, VideoOff } from 'lucide';
  import { onMount } from 'svelte';
  import BroadcastPanel from '../broadcast/BroadcastPanel.svelte';
  import ChannelLine from '../../channels/ChannelLine.svelte';
  import { readsComments } from '../../comments/readers';
  import Comments from '../../comments/Comments.svelte';
  import CopyButton from '../../../components/fields/CopyButton.svelte';
  import EmptyState from '../../../components/feedback/EmptyState.svelte';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { navigation } from '../../../utilities/routing/navigation.svelte';
  import { loginPath, streamPath, watchPath } from '../../../utilities/routing/route';
  import { session } from '../../../api/session.svelte';
  import TryAgain from '../../../components/feedback/TryAgain.svelte';
  import { m } from '../../../paraglide/messages';
  import { pageTitle } from '../../../components/branding/site.svelte';
  import FileNotices from '../../../video/status/FileNotices.svelte';
  import Refusal from '../streams/Refusal.svelte';
  import Room from './Room.svelte';
  import { WaitingAudience } from './waiting';

  interface Props {
    id: string;
  }
  const { id }: Props = $props();

  // App.svelte creates the page anew for each stream.
  // svelte-ignore state_referenced_locally
  const waiting = new WaitingAudience(id);

  onMount(() => {
    void waiting.load();
    return () => waiting.close();
  });
</script>

<svelte:head><title>{pageTitle(waiting.content?.stream.title ?? m.live_badge())}</title></svelte:head>

{#if waiting.ended || waiting.locked}
  <!-- The server does not tell strangers whether a stream exists. -->
  <EmptyState title={m.live_gone()} icon={session.signedOut ? Lock : VideoOff}>
    <p>{session.signedOut ? m.live_gone_sign_in() : m.live_gone_hint()}</p>
    {#if session.signedOut}<a class="button primary" href={loginPath(navigation.path)}>{m.shell_sign_in()}</a>{/if}
    <a class={['button', { primary: !session.signedOut }]} href="/">{m.shell_go_home()}</a>
  </EmptyState>
{:else if waiting.error}
  <Notice error={waiting.error}>
    <TryAgain onLoad={() => void waiting.load()} />
  </Notice>
{:else if waiting.content}
  {const { stream, video } = $derived(waiting.content)}
  <Room
    title={stream.title}
    {video}
    byline={stream.channel ? '' : (stream.owner ?? '')}
    startsAt={stream.starts_at}
    nextHint={m.live_next_hint()}
    onMissing={() => waiting.renew()}
  >
    {#snippet actions()}
      {#if stream.channel}<ChannelLine channel={stream.channel} />{/if}
      <CopyButton value={stream.url} action={m.sharing_copy_link()} icon={Link} />
      {#if video}<a class="button" href={watchPath(video.id)}>{m.live_open_video()}</a>{/if}
      {#if stream.can_manage}<a class="button" href={streamPath(id)}><Icon icon={Settings} />{m.live_set_up()}</a>{/if}
    {/snippet}
    {#snippet below(shown, player)}
      {#if readsComments(shown)}<Comments video={shown} {player} onChange={() => waiting.renew()} />{/if}
    {/snippet}
    {#if !video?.live}<Refusal {stream} onReopened={() => void waiting.renew()} />{/if}
    {#if video?.live && video.can_manage}
      {#key video.id}<BroadcastPanel id={video.id} onEnded={() => void waiting.renew()} />{/key}
    {:else if video}
      <FileNotices {video} />
    {/if}
  </Room>
{/if}
