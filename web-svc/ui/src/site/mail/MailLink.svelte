<!-- The page behind a link in a mail. It acts only after a click, because virus scanners open links. -->
<script lang="ts">
  import { Link2Off, Mail, MailCheck } from 'lucide';
  import { confirmEmail, hasStatus, unsubscribe } from '../../api/accounts/mail';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import { pageTitle } from '../../components/branding/site.svelte';

  interface Props {
    purpose: 'confirm' | 'unsubscribe';
    token: string;
  }
  const { purpose, token }: Props = $props();

  const PURPOSES = {
    confirm: { send: confirmEmail, title: m.mail_confirm, hint: m.mail_confirm_hint, done: m.mail_confirmed },
    unsubscribe: { send: unsubscribe, title: m.mail_unsubscribe, hint: m.mail_unsubscribe_hint, done: m.mail_unsubscribed },
  };
  const { send, title, hint, done } = $derived(PURPOSES[purpose]);
  const attempt = new Attempt();
  let outcome: 'done' | 'ended' | null = $state(null);

  async function act(): Promise<void> {
    try {
      await send(token);
      outcome = 'done';
      await session.load();
    } catch (error) {
      if (!hasStatus(error, 404)) throw error;
      outcome = 'ended';
    }
  }
</script>

<svelte:head><title>{pageTitle(title())}</title></svelte:head>

{#if outcome}
  <EmptyState title={outcome === 'done' ? done() : m.people_link_ended()} icon={outcome === 'done' ? MailCheck : Link2Off}>
    <p role="status">{m.mail_see_account()}</p>
    <a class="button primary" href="/account">{m.shell_your_account()}</a>
  </EmptyState>
{:else}
  <EmptyState title={title()} icon={Mail}>
    <p>{hint()}</p>
    {#if attempt.error}<Notice error={attempt.error} />{/if}
    <button class="button primary" type="button" disabled={attempt.busy} onclick={() => attempt.run(act)}>{title()}</button>
  </EmptyState>
{/if}
