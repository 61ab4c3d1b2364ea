<script lang="ts">
  import { Lock, ShieldCheck, WifiOff } from 'lucide';
  import type { Snippet } from 'svelte';
  import { site } from '../branding/site.svelte';
  import EmptyState from './EmptyState.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { loginPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    allowed: boolean;
    /** True if the page has no use as long as there are no accounts. */
    needsAccounts?: boolean;
    children: Snippet;
  }
  const { allowed, needsAccounts = false, children }: Props = $props();
</script>

{#if session.open && needsAccounts}
  <EmptyState title={m.shell_no_accounts()} icon={ShieldCheck}>
    <p>{m.shell_no_accounts_hint()}</p>
    <a class="button primary" href="/setup">{m.shell_protect()}</a>
  </EmptyState>
{:else if allowed}
  {@render children()}
{:else if session.signedOut}
  <EmptyState title={m.shell_sign_in_first()} icon={Lock}>
    {#if !site.current.allow_account_requests}<p>{m.shell_sign_in_first_hint()}</p>{/if}
    <a class="button primary" href={loginPath(navigation.path)}>{m.shell_sign_in()}</a>
  </EmptyState>
{:else if session.user}
  <EmptyState title={m.shell_not_allowed()} icon={Lock}>
    <p>{m.shell_not_allowed_hint()}</p>
    <a class="button primary" href="/">{m.shell_go_home()}</a>
  </EmptyState>
{:else}
  <div class="waiting" role="status">
    <EmptyState title={m.errors_no_answer()} icon={WifiOff}><p>{m.shell_continues()}</p></EmptyState>
  </div>
{/if}

<style>
  /* The answer usually comes sooner. */
  .waiting {
    animation: appear 0s 2s backwards;
  }

  @keyframes appear {
    from {
      visibility: hidden;
    }
  }
</style>
