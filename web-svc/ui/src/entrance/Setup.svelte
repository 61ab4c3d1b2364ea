<script lang="ts">
  import PasswordField from '../account/PasswordField.svelte';
  import UserNameField from '../account/UserNameField.svelte';
  import { setupToken } from '../api/accounts';
  import Notice from '../components/Notice.svelte';
  import { Attempt } from '../lib/attempt.svelte';
  import { navigation } from '../lib/navigation.svelte';
  import { loginPath } from '../lib/route';
  import { session } from '../lib/session.svelte';
  import { m } from '../paraglide/messages';
  import { pageTitle } from '../site/site.svelte';
  import Entrance from './Entrance.svelte';
  import { focusFirstEmpty } from './focus-first-empty';
  import picture from './pictures/dawn.webp';

  const attempt = new Attempt();
  let token = $state(setupToken(location.hash));
  let name = $state('');
  let password = $state('');

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    // Replaces the address, so that the token does not stay in the history.
    if (await attempt.run(() => session.setUp(name.trim(), password, token))) navigation.replace('/');
  }
</script>

<svelte:head><title>{pageTitle(session.open ? m.shell_protect() : m.account_welcome())}</title></svelte:head>
<svelte:window onhashchange={() => (token = setupToken(location.hash))} />

{#if session.known && !session.needsSetup}
  <Entrance title={m.account_protected()} hint={m.account_protected_hint()} {picture}>
    <a class="button primary" href={session.user ? '/' : loginPath()}>{session.user ? m.shell_go_home() : m.shell_sign_in()}</a>
  </Entrance>
{:else if session.known && !session.open && !token}
  <Entrance title={m.account_first_admin()} hint={m.account_first_admin_hint()} {picture} />
{:else if session.known}
  <Entrance
    title={session.open ? m.shell_protect() : m.account_running()}
    hint={session.open ? m.account_protect_hint() : m.account_running_hint()}
    {picture}
  >
    <form onsubmit={submit} {@attach focusFirstEmpty}>
      {#if attempt.error}<Notice error={attempt.error} />{/if}
      <UserNameField bind:value={name} />
      <PasswordField label={m.account_password()} isNew bind:value={password} />
      <button class="button primary" type="submit" disabled={attempt.busy}>{m.people_create_account()}</button>
    </form>
  </Entrance>
{/if}
