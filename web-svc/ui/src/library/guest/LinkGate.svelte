<script lang="ts">
  import { Hourglass, Link2Off } from 'lucide';
  import { onMount, type Snippet } from 'svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { loginPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import { m } from '../../paraglide/messages';
  import type { GuestLink } from './guest-link.svelte';
  import LinkPassword from './LinkPassword.svelte';

  interface Props {
    guest: GuestLink<unknown>;
    /** The heading above the password. */
    lockedTitle?: string;
    /** The page of a link that works, or that is still loading. */
    children: Snippet;
  }
  const { guest, lockedTitle, children }: Props = $props();

  onMount(() => {
    void guest.load();
    return () => guest.close();
  });
</script>

<svelte:head><meta name="robots" content="noindex" /></svelte:head>

{#if guest.ended}
  <EmptyState title={m.guest_ended()} icon={Link2Off}>
    <p>{session.signedOut ? m.guest_ended_signed_out() : m.guest_ended_hint()}</p>
    {#if session.signedOut}
      <a class="button primary" href={loginPath()}>{m.shell_sign_in()}</a>
    {:else}
      <a class="button primary" href="/">{m.shell_go_home()}</a>
    {/if}
  </EmptyState>
{:else if guest.waits}
  <EmptyState title={m.guest_waits()} icon={Hourglass}><p>{m.guest_waits_hint()}</p></EmptyState>
{:else if guest.locked}
  <LinkPassword {guest} title={lockedTitle} />
{:else if guest.error}
  <Notice error={guest.error}>
    <TryAgain onLoad={() => void guest.load()} />
  </Notice>
{:else}
  {@render children()}
{/if}
