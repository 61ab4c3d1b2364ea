<script lang="ts">
  import PasswordField from '../../components/fields/PasswordField.svelte';
  import UserNameField from '../../components/fields/UserNameField.svelte';
  import { setupToken } from '../../api/accounts/accounts';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { loginPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import { pageTitle, site } from '../../components/branding/site.svelte';
  import { changeSite } from '../../api/site/site';
  import type { Visibility } from '../../api/video';
  import DefaultAudience from '../settings/DefaultAudience.svelte';
  import Entrance from './Entrance.svelte';
  import { focusFirstEmpty } from '../../components/fields/focus-first-empty';
  import picture from './pictures/dawn.webp';

  const attempt = new Attempt();
  let token = $state(setupToken(location.hash));
  let name = $state('');
  let password = $state('');
  let audience = $state<Visibility>(site.current.default_visibility ?? 'private');
  /** The audience is saved after the account, and that step can be repeated after a failure. */
  let hasAccount = $state(false);

  async function submit(event: Event): Promise<void> {
    event.preventDefault();
    // Replaces the address, so that the token does not stay in the history.
    if (await attempt.run(protect)) navigation.replace('/');
  }

  async function protect(): Promise<void> {
    if (!hasAccount) await session.setUp(name.trim(), password, token);
    hasAccount = true;
    site.show(await changeSite({ default_visibility: audience }));
  }
</script>

<svelte:head><title>{pageTitle(session.open ? m.shell_protect() : m.account_welcome())}</title></svelte:head>
<svelte:window onhashchange={() => (token = setupToken(location.hash))} />

{#if hasAccount}
  <Entrance title={m.shell_protect()} hint={attempt.error ? m.site_setup_failed() : m.site_setup_saving()} {picture}>
    {#if attempt.error}
      <Notice error={attempt.error} />
      <button class="button primary" type="button" onclick={submit}>{m.shell_try_again()}</button>
    {/if}
  </Entrance>
{:else if session.known && !session.needsSetup}
  <Entrance title={m.account_protected()} hint={m.account_protected_hint()} {picture}>
    <a class="button primary" href={session.user ? '/' : loginPath()}>{session.user ? m.shell_go_home() : m.shell_sign_in()}</a>
  </Entrance>
{:else if session.known && !session.open && !token}
  <Entrance title={m.account_first_admin()} hint={m.account_first_admin_address()} {picture} />
{:else if session.known}
  <Entrance
    title={session.open ? m.shell_protect() : m.account_running()}
    hint={session.open ? m.account_protect_why() : m.account_running_hint()}
    {picture}
  >
    <form onsubmit={submit} {@attach focusFirstEmpty}>
      {#if attempt.error}<Notice error={attempt.error} />{/if}
      <UserNameField bind:value={name} />
      <PasswordField label={m.account_password()} isNew bind:value={password} />
      <DefaultAudience value={audience} onChange={(chosen) => (audience = chosen)} isSetup />
      {#if session.open}<p class="muted">{m.account_chosen_audiences()}</p>{/if}
      <button class="button primary" type="submit" disabled={attempt.busy}>{m.people_create_account()}</button>
    </form>
  </Entrance>
{/if}
