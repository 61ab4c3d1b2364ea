<!-- Joins the account that a launch has created with the person's own. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { signOut } from '../../../api/accounts/signing-in';
  import { describeLaunch, joinPlatform } from '../../../api/site/lti';
  import { hasStatus } from '../../../api/accounts/mail';
  import Notice from '../../../components/feedback/Notice.svelte';
  import Entrance from '../../entrance/Entrance.svelte';
  import picture from '../../entrance/pictures/sea.webp';
  import { Attempt } from '../../../api/attempt.svelte';
  import { JOIN_PATH, loginPath } from '../../../utilities/routing/route';
  import { session } from '../../../api/session.svelte';
  import { m } from '../../../paraglide/messages';
  import { pageTitle, site } from '../../../components/branding/site.svelte';
  import Ended from '../Ended.svelte';
  import { keepInTab, readInTab } from '../tab-storage';
  import { announceJoined, receiveToken } from './join-window';

  const SIGN_IN_KEY = 'lti-join-sign-in';

  const attempt = new Attempt();
  let launched: { token: string; person: string; platform: string } | null = $state.raw(null);
  let stage: 'loading' | 'open' | 'ended' | 'joined' = $state('loading');
  /** An older session does not count, because somebody else may have left it open on this computer. */
  let hasSignedIn = $state(readInTab(SIGN_IN_KEY) !== null);
  let isTooLate = $state(false);
  const user = $derived(hasSignedIn && session.hasAccount ? session.user : null);

  onMount(() => void attempt.run(load));

  async function load(): Promise<void> {
    const token = await receiveToken();
    try {
      launched = token ? { token, ...(await describeLaunch(token)) } : null;
    } catch (error) {
      if (!hasStatus(error, 401)) throw error;
    }
    stage = launched ? 'open' : 'ended';
  }

  async function signIn(): Promise<void> {
    // The sign-in page skips people who have a session.
    if (session.hasAccount) await signOut();
    keepInTab(SIGN_IN_KEY, 'begun');
    location.assign(loginPath(JOIN_PATH));
  }

  async function join(id: string, token: string): Promise<void> {
    try {
      await joinPlatform(id, token);
      announceJoined();
      stage = 'joined';
    } catch (error) {
      if (!hasStatus(error, 401)) throw error;
      [hasSignedIn, isTooLate] = [false, true];
    }
    keepInTab(SIGN_IN_KEY, null);
  }
</script>

<svelte:head><title>{pageTitle(m.lti_join())}</title></svelte:head>

{#if stage === 'ended'}
  <Ended />
{:else if stage === 'joined'}
  <Entrance title={m.lti_joined()} hint={m.lti_joined_hint()} {picture} />
{:else if launched && session.settled}
  {const { token, person, platform } = $derived(launched)}
  <Entrance title={m.lti_join()} hint={m.lti_join_hint({ platform })} {picture}>
    <dl class="panel">
      <dt class="muted">{platform}</dt>
      <dd>{person}</dd>
      {#if user}
        <dt class="muted">{site.current.name}</dt>
        <dd>{user.display_name} ({user.name})</dd>
      {/if}
    </dl>
    {#if attempt.error}<Notice error={attempt.error} />{/if}
    {#if user}
      <p>{m.lti_join_warning({ platform })}</p>
      <button class="button primary" type="button" disabled={attempt.busy} onclick={() => void attempt.run(() => join(user.id, token))}>
        {m.lti_join_now()}
      </button>
    {:else}
      <p role="status">{isTooLate ? m.lti_join_too_late() : m.lti_join_sign_in({ site: site.current.name })}</p>
    {/if}
    <button class={['button', { primary: !user }]} type="button" disabled={attempt.busy} onclick={() => void attempt.run(signIn)}>
      {user ? m.lti_join_other() : m.shell_sign_in()}
    </button>
  </Entrance>
{:else if attempt.error}
  <Notice error={attempt.error} />
{/if}

<style>
  dl {
    overflow-wrap: anywhere;
  }

  dd {
    font-size: var(--text-l);
    font-weight: 600;
  }

  dd + dt {
    margin-top: var(--space-3);
  }
</style>
