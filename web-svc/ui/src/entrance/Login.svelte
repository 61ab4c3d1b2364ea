<script lang="ts">
  import PasswordField from '../account/PasswordField.svelte';
  import UserNameField from '../account/UserNameField.svelte';
  import { explainSignIn } from '../api/accounts';
  import Notice from '../components/Notice.svelte';
  import { Attempt } from '../lib/attempt.svelte';
  import { navigation } from '../lib/navigation.svelte';
  import type { ProviderProblem } from '../lib/route';
  import { session } from '../lib/session.svelte';
  import { m } from '../paraglide/messages';
  import { pageTitle } from '../site/site.svelte';
  import Entrance from './Entrance.svelte';
  import { focusFirstEmpty } from './focus-first-empty';
  import picture from './pictures/sea.webp';
  import ProviderLink from './ProviderLink.svelte';

  interface Props {
    /** The page that the person wanted. */
    next: string;
    /** The reason why signing in with the identity provider failed. */
    problem?: ProviderProblem;
    /** The token of the invitation for another attempt. */
    invitation?: string;
  }
  const { next, problem, invitation }: Props = $props();

  const PROBLEMS: Record<ProviderProblem, () => string> = {
    expired: m.account_provider_expired,
    refused: m.account_provider_refused,
    unavailable: m.account_provider_unavailable,
    failed: m.account_provider_error,
    'no-account': m.account_provider_unknown,
    disabled: m.account_provider_disabled,
    'no-access': m.account_provider_no_access,
  };

  const attempt = new Attempt();
  let name = $state('');
  let password = $state('');

  // Also for somebody who is signed in already and follows an old link.
  $effect(() => {
    if (session.user) navigation.replace(next);
  });

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void attempt.run(() => session.signIn(name.trim(), password), explainSignIn);
  }
</script>

<svelte:head><title>{pageTitle(m.shell_sign_in())}</title></svelte:head>

<Entrance title={m.shell_sign_in()} hint={session.needsSetup ? m.account_none_yet() : m.account_sign_in_hint()} {picture}>
  <form onsubmit={submit} {@attach focusFirstEmpty}>
    {#if attempt.error}
      <Notice error={attempt.error} />
    {:else if problem}
      <Notice error={{ what: m.account_provider_failed(), why: PROBLEMS[problem](), todo: m.account_provider_failed_hint(), reference: null }} />
    {/if}
    <UserNameField bind:value={name} />
    <div>
      <PasswordField label={m.account_password()} bind:value={password} />
      <p class="muted">{m.account_forgotten()}</p>
    </div>
    <button class="button primary" type="submit" disabled={attempt.busy}>{m.shell_sign_in()}</button>
    <ProviderLink {next} {invitation} />
    <a href="/">{m.account_without()}</a>
  </form>
</Entrance>

<style>
  p {
    margin-top: 0.375rem;
    font-size: var(--text-s);
  }

  form > a {
    justify-self: center;
  }
</style>
