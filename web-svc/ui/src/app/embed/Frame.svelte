<script lang="ts">
  import { untrack, type Snippet } from 'svelte';
  import { session } from '../../api/session.svelte';
  import { isPlayable, type Video } from '../../api/video';
  import { m } from '../../paraglide/messages';
  import { site } from '../../components/branding/site.svelte';
  import { parseOptions } from './frame-options';
  import FramePlayer from './FramePlayer.svelte';
  import { followOpenAccess } from './playerjs/open-access';
  import { ERRORS, Receiver } from './playerjs/receiver';

  interface Props {
    /** Null while the video loads. */
    video: Video | null;
    /** A sentence in place of the video. */
    message: string | null;
    /** The page of the video, which opens in a new tab. */
    page: string;
    start_s?: number;
    autoplay: boolean;
    of?: 'video' | 'collection';
    /** Returns true if strangers get this video, too. Only then may the embedding page know of it. */
    isOpen(id: string): Promise<boolean>;
    onMissing(): Promise<boolean>;
    /** Plays another video. Without it, `loop` repeats this one. */
    onEnded?(loop: boolean): void;
    /** A bar below the player. */
    children?: Snippet;
  }
  const { video, message, page, start_s, autoplay, of = 'video', isOpen, onMissing, onEnded, children }: Props = $props();

  const options = untrack(() => parseOptions(location.search, of));
  const receiver = window.parent === window ? null : new Receiver(window);

  const id = $derived(video?.id);
  /** A narrower audience changes the media address, so an answer of the server counts only for one address. */
  const address = $derived(video?.playback?.dash ?? id);
  let openAddress: string | null = $state(null);
  /** This lasts. In a collection, the silence would otherwise reveal the length of the restricted video. */
  let isRestricted = $state(false);
  const isUnavailable = $derived(isRestricted || message !== null);
  const allowedReceiver = $derived(!isUnavailable && openAddress === address ? receiver : null);

  $effect(() => {
    const asked = address;
    if (!receiver || isUnavailable || !id || !asked) return;
    const onAnswer = (isAllowed: boolean): void => {
      if (isAllowed) openAddress = asked;
      else isRestricted = true;
    };
    return untrack(() => followOpenAccess(() => isOpen(id), () => session.user !== null, onAnswer));
  });

  $effect(() => {
    if (isUnavailable) receiver?.emit('error', ERRORS.unavailable);
  });
</script>

<svelte:window onmessage={(event) => receiver?.receive(event)} />
<svelte:head><title>{video?.title || site.current.name}</title></svelte:head>

<main class="embed-frame">
  {#if message}
    <p>{message}</p>
  {:else if video && isPlayable(video) && video.playback}
    {#key video.id}
      <FramePlayer {video} playback={video.playback} {page} {start_s} {autoplay} {options} receiver={allowedReceiver} {onMissing} {onEnded} />
    {/key}
  {:else if video?.state === 'failed'}
    <p>{m.guest_embed_failed()}</p>
  {:else if video}
    <p>{m.guest_embed_soon()}</p>
  {/if}
  {@render children?.()}
</main>

<style>
  p {
    display: grid;
    place-items: center;
    height: 100%;
    padding: var(--space-4);
    text-align: center;
  }
</style>
