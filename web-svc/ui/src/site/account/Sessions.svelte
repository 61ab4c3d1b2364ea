<script lang="ts">
  import { onMount } from 'svelte';
  import { endSession, listSessions, type Session } from '../../api/accounts/accounts';
  import Dialog from '../../components/Dialog.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatDate } from '../../utilities/format';
  import { tell } from '../../utilities/tell';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import { m } from '../../paraglide/messages';
  import { deviceName } from './device-name';

  /** With more requests at once, the last ones would reach their time limit in the browser's queue. */
  const ENDED_AT_ONCE = 20;

  const titleId = $props.id();

  const loading = new Attempt();
  const ending = new Attempt();
  let sessions: Session[] = $state.raw([]);
  const others = $derived(sessions.filter(({ current }) => !current));
  let doomed: Session[] = $state.raw([]);
  let question = $state('');
  let asking = $state(false);

  onMount(load);

  function load(): void {
    void loading.run(async () => {
      sessions = await listSessions();
    });
  }

  function ask(title: string, chosen: Session[]): void {
    ending.error = null;
    question = title;
    doomed = chosen;
    asking = true;
  }

  async function end(): Promise<void> {
    const chosen = doomed;
    const isDone = await ending.run(async () => {
      for (let i = 0; i < chosen.length; i += ENDED_AT_ONCE) {
        await Promise.all(chosen.slice(i, i + ENDED_AT_ONCE).map(({ id }) => endSession(id)));
      }
    });
    load();
    if (!isDone) return;
    asking = false;
    tell(m.account_told_signed_out());
  }
</script>

<section class="panel" aria-labelledby={titleId}>
  <div>
    <h2 id={titleId}>{m.account_sessions()}</h2>
    <p class="muted">{m.account_sessions_advice()}</p>
  </div>
  {#if loading.error}
    <Notice error={loading.error}><TryAgain onLoad={load} /></Notice>
  {/if}
  {#if sessions.length > 0}
    <ul>
      {#each sessions as session (session.id)}
        {const name = $derived(deviceName(session.user_agent))}
        <li>
          <div>
            <strong>{name}</strong>
            <p class="muted about">{m.account_signed_in_on({ date: formatDate(session.created_at) })}</p>
          </div>
          {#if session.current}
            <span class="badge good">{m.account_this_browser()}</span>
          {:else}
            <button class="button" type="button" aria-label={m.account_sign_out_named({ name })} onclick={() => ask(m.account_sign_out_title({ name }), [session])}>{m.shell_sign_out()}</button>
          {/if}
        </li>
      {/each}
    </ul>
  {/if}
  {#if others.length > 1}
    <div><button class="button" type="button" onclick={() => ask(m.account_sign_out_others_title(), others)}>{m.account_sign_out_others()}</button></div>
  {/if}
</section>

<Dialog title={question} bind:open={asking}>
  <p>{m.account_sign_out_hint()}</p>
  {#if ending.error}<Notice error={ending.error} />{/if}
  {#snippet footer()}
    <button class="button" type="button" data-focus onclick={() => (asking = false)}>{m.shell_cancel()}</button>
    <button class="button danger" type="button" disabled={ending.busy} onclick={() => void end()}>{m.shell_sign_out()}</button>
  {/snippet}
</Dialog>
