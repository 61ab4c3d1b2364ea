<script lang="ts">
  import { onMount } from 'svelte';
  import Frame from './Frame.svelte';
  import { isOpenVideo } from './playerjs/open-access';
  import { watchPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import { WatchedVideo } from '../../video/details/watched-video.svelte';

  interface Props {
    id: string;
    start_s?: number;
    autoplay: boolean;
  }
  const { id, start_s, autoplay }: Props = $props();

  // A frame shows one video as long as it exists.
  // svelte-ignore state_referenced_locally
  const watched = new WatchedVideo(id);
  const message = $derived.by(() => {
    if (watched.gone) return watched.isLost ? m.ends_lost() : m.guest_embed_missing();
    return watched.error ? `${watched.error.what}. ${watched.error.todo}` : null;
  });

  onMount(() => {
    void watched.load();
    return () => watched.close();
  });
</script>

<Frame video={watched.video} {message} page={watchPath(id)} {start_s} {autoplay} isOpen={isOpenVideo} onMissing={() => watched.renew()} />
