<script lang="ts">
  import { Link2Off } from 'lucide';
  import { onMount } from 'svelte';
  import PasswordField from '../../components/fields/PasswordField.svelte';
  import { isEnded } from '../../api/accounts/invitations';
  import { choosePassword, getPasswordLink, type OpenPasswordLink } from '../../api/accounts/people';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { loginPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import { m } from '../../paraglide/messages';
  import { pageTitle } from '../../components/branding/site.svelte';
  import CodeForm from './CodeForm.svelte';
  import Entrance from './Entrance.svelte';
  import { focusFirstEmpty } from '../../components/fields/focus-first-empty';
  import picture from './pictures/aurora.webp';

  interface Props {
    token: string;
  }
  const { token }: Props = $props();

  const attempt = new Attempt();
  let person: OpenPasswordLink | null = $state.raw(null);
  let hasEnded = $state(false);
  let password = $state('');
  let asksForCode = $state(false);

  onMount(load);

  function run(action: () => Promise<void>): void {
    void attempt.run(async () => {
      try {
        await action();
      } catch (error) {
        if (!isEnded(error)) throw error;
        hasEnded = true;
      }
    });
  }

  function load(): void {
    run(async () => {
      person = await getPasswordLink(token);
    });
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    run(async () => {
      // The link signs nobody in who has a second factor.
      asksForCode = !(await choosePassword(token, password)).user;
      if (asksForCode) return;
      await session.load();
      navigation.replace('/');
    });
  }
</script>

<svelte:head><title>{pageTitle(m.people_choose_password())}</title></svelte:head>

{#if hasEnded}
  <EmptyState title={m.people_link_ended()} icon={Link2Off}>
    <p>{m.people_link_ended_hint()}</p>
    <a class="button primary" href={loginPath()}>{m.shell_sign_in()}</a>
  </EmptyState>
{:else if person && asksForCode}
  <Entrance title={m.account_code_title()} hint={m.account_code_after_link()} {picture}>
    <CodeForm name={person.name} {password} onDone={() => navigation.replace('/')} onCancel={() => navigation.replace('/')} />
  </Entrance>
{:else if person}
  <Entrance title={m.people_choose_password()} hint={m.people_choose_password_hint({ name: person.display_name })} {picture}>
    <form onsubmit={submit} {@attach focusFirstEmpty}>
      {#if person.created_by}<p>{m.people_link_made_by({ name: person.created_by })}</p>{/if}
      {#if attempt.error}<Notice error={attempt.error} />{/if}
      <label class="field">{m.account_user_name()}<input class="input" autocomplete="username" readonly value={person.name} /></label>
      <PasswordField label={m.account_password()} isNew bind:value={password} />
      <button class="button primary" type="submit" disabled={attempt.busy}>{m.people_save_password()}</button>
    </form>
  </Entrance>
{:else if attempt.error}
  <Notice error={attempt.error}>
    <TryAgain onLoad={load} />
  </Notice>
{/if}
