<!-- The page behind a guest link of a stream. -->
<script lang="ts">
  import type { SharedStream } from '../../../api/library/streams';
  import DownloadButton from '../../../video/details/DownloadButton.svelte';
  import LinkGate from '../../guest/LinkGate.svelte';
  import { formatDate } from '../../../utilities/format';
  import { m } from '../../../paraglide/messages';
  import { pageTitle, site } from '../../../components/branding/site.svelte';
  import Room from './Room.svelte';
  import { WaitingGuest } from './waiting';

  interface Props {
    token: string;
  }
  const { token }: Props = $props();

  // App.svelte creates the page anew for each token.
  // svelte-ignore state_referenced_locally
  const guest = new WaitingGuest(token);

  function bylineOf({ shared_by, link_expires_at }: SharedStream): string {
    const shared = shared_by ? m.guest_shared_by({ name: shared_by }) : m.guest_shared();
    return link_expires_at ? `${shared} ${m.guest_until({ date: formatDate(link_expires_at) })}` : shared;
  }
</script>

<svelte:head><title>{guest.content ? pageTitle(guest.content.title) : site.current.name}</title></svelte:head>

<LinkGate {guest}>
  {#if guest.content}
    {const { title, video } = $derived(guest.content)}
    <Room
      {title}
      {video}
      byline={bylineOf(guest.content)}
      startsAt={guest.content.starts_at}
      nextHint={m.live_next_guest_hint()}
      onMissing={() => guest.renew()}
    >
      {#snippet actions()}
        <DownloadButton source={video ?? {}} renew={() => guest.renew()} />
      {/snippet}
    </Room>
  {/if}
</LinkGate>
