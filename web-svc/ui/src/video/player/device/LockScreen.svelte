<!-- Shows the video on the lock screen, and takes the commands of earphones and media keys. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Video } from '../../../api/video';
  import { site } from '../../../components/branding/site.svelte';
  import { m } from '../../../paraglide/messages';
  import type { PlayerAction } from '../controls/shortcuts';
  import type { PlayerState } from '../player-state.svelte';
  import { handlersOf, positionOf, register } from './media-session';

  interface Props {
    video: Video;
    poster: string | null | undefined;
    player: PlayerState;
    total_s: number;
    isLive: boolean;
    onAction(action: PlayerAction): void;
  }
  const { video, poster, player, total_s, isLive, onAction }: Props = $props();

  const session = navigator.mediaSession;
  /** A page has one session. It belongs to the video that has begun last, which can be the preview of an editor. */
  let isOwner = $state(false);
  const title = $derived(video.title || m.shell_untitled());
  const hasChapters = $derived(video.chapters.length > 0);
  const second = $derived(Math.floor(player.time_s));

  // The first player has begun before this component.
  $effect(() => {
    if (player.media?.played.length) isOwner = true;
  });

  $effect(() => (isOwner ? register(session, handlersOf(player, { isLive, hasChapters }, onAction)) : undefined));

  $effect(() => {
    if (isOwner) session.metadata = new MediaMetadata({ title, artist: site.current.name, artwork: poster ? [{ src: poster }] : [] });
  });

  $effect(() => {
    if (!isOwner) return;
    const { isPlaying, rate } = player;
    // The device counts on by itself, so one update in each second is enough.
    void second;
    const time_s = untrack(() => player.time_s);
    session.playbackState = isPlaying ? 'playing' : 'paused';
    session.setPositionState(isLive ? undefined : positionOf({ isPlaying, rate, time_s }, total_s));
  });

  $effect(() => (isOwner ? clear : undefined));

  function clear(): void {
    session.metadata = null;
    session.playbackState = 'none';
    session.setPositionState();
  }
</script>

<svelte:document onplayingcapture={({ target }) => (isOwner = target === player.media)} />
