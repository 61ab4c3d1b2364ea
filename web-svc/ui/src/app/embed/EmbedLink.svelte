<script lang="ts">
  import { onMount } from 'svelte';
  import Frame from './Frame.svelte';
  import { GuestVideo } from '../../library/guest/guest-video';
  import LinkPassword from '../../library/guest/LinkPassword.svelte';
  import { guestPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';

  interface Props {
    token: string;
    start_s?: number;
    autoplay: boolean;
  }
  const { token, start_s, autoplay }: Props = $props();

  // A frame shows one video as long as it exists.
  // svelte-ignore state_referenced_locally
  const guest = new GuestVideo(token);
  const message = $derived.by(() => {
    if (guest.waits) return m.guest_embed_soon();
    if (guest.ended) return m.guest_embed_ended();
    return guest.error ? `${guest.error.what}. ${guest.error.todo}` : null;
  });

  /** The link of a video shows everybody the same. */
  const isOpen = (): Promise<boolean> => Promise.resolve(true);

  onMount(() => {
    void guest.load();
    return () => guest.close();
  });
</script>

{#if guest.locked}
  <main><LinkPassword {guest} /></main>
{:else}
  <Frame video={guest.content} {message} page={guestPath(token)} {start_s} {autoplay} {isOpen} onMissing={() => guest.renew()} />
{/if}

<style>
  main {
    min-height: 100dvh;
    padding-inline: var(--space-4);
    isolation: isolate;
  }
</style>
