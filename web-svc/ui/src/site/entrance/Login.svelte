<script lang="ts">
  import PasswordField from '../../components/fields/PasswordField.svelte';
  import UserNameField from '../../components/fields/UserNameField.svelte';
  import { explainSignIn, type User } from '../../api/accounts/accounts';
  import { needsCode } from '../../api/accounts/second-factor';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import type { ProviderProblem } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import ForgotPassword from '../mail/ForgotPassword.svelte';
  import { m } from '../../paraglide/messages';
  import { pageTitle, site } from '../../components/branding/site.svelte';
  import AskForAccount from './AskForAccount.svelte';
  import CodeForm from './CodeForm.svelte';
  import DemandedFactor from './DemandedFactor.svelte';
  import Entrance from './Entrance.svelte';
  import { focusFirstEmpty } from '../../components/fields/focus-first-empty';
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
  let asksForCode = $state(false);
  let hasForgotten = $state(false);
  let asksForAccount = $state(false);
  /** The person who sets up a demanded second factor. They stay here until they have saved their recovery codes. */
  let settingUp: User | null = $state.raw(null);

  $effect(() => {
    if (!session.user) settingUp = session.withoutFactor;
    // Also for somebody who is signed in already and follows an old link.
    else if (!settingUp) navigation.replace(next);
  });

  async function signIn(): Promise<void> {
    try {
      await session.signIn(name.trim(), password);
    } catch (error) {
      if (!needsCode(error)) throw error;
      asksForCode = true;
    }
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void attempt.run(signIn, explainSignIn);
  }
</script>

<svelte:head><title>{pageTitle(m.shell_sign_in())}</title></svelte:head>

{#if settingUp}
  <DemandedFactor user={settingUp} onDone={() => (settingUp = null)} />
{:else if asksForCode}
  <Entrance title={m.account_code_title()} hint={m.account_code_hint()} {picture}>
    <CodeForm name={name.trim()} {password} onCancel={() => ([asksForCode, password] = [false, ''])} />
  </Entrance>
{:else if asksForAccount}
  <Entrance title={m.moderation_ask()} hint={m.moderation_ask_hint()} {picture}>
    <AskForAccount onDone={() => (asksForAccount = false)} />
  </Entrance>
{:else if hasForgotten}
  <Entrance title={m.mail_forgot()} hint={m.mail_forgot_hint()} {picture}>
    <ForgotPassword bind:name onDone={() => (hasForgotten = false)} />
  </Entrance>
{:else}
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
        {#if session.sendsMail}
          <button class="forgot" type="button" onclick={() => (hasForgotten = true)}>{m.mail_forgot()}</button>
        {:else}
          <p class="muted">{m.account_forgotten()}</p>
        {/if}
      </div>
      <button class="button primary" type="submit" disabled={attempt.busy}>{m.shell_sign_in()}</button>
      <ProviderLink {next} {invitation} />
      {#if site.current.allow_account_requests}
        <button class="button" type="button" onclick={() => (asksForAccount = true)}>{m.moderation_ask()}</button>
      {/if}
      <a href="/">{m.account_without()}</a>
    </form>
  </Entrance>
{/if}

<style>
  p {
    margin-top: 0.375rem;
    font-size: var(--text-s);
  }

  .forgot {
    padding: var(--space-2) 0;
    border: 0;
    background: none;
    color: var(--accent);
    font-size: var(--text-s);
    text-decoration: underline;
    cursor: pointer;
  }

  form > a {
    justify-self: center;
  }
</style>
