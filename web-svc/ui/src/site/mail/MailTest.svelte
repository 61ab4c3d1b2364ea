<script lang="ts">
  import { testMail, type MailTestResult } from '../../api/accounts/mail';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import AddressField from './AddressField.svelte';

  const PROBLEMS: Record<string, (() => string) | undefined> = {
    'not-configured': m.mail_test_not_configured,
    'no-public-url': m.mail_test_no_public_url,
    unreachable: m.mail_test_unreachable,
    timeout: m.mail_test_timeout,
    'no-tls': m.mail_test_no_tls,
    tls: m.mail_test_tls,
    'sign-in': m.mail_test_sign_in,
    'needs-oauth': m.mail_test_needs_oauth,
    oauth: m.mail_test_oauth,
    limit: m.mail_test_limit,
    refused: m.mail_test_refused,
    deferred: m.mail_test_deferred,
  };

  const attempt = new Attempt();
  let address = $state(session.user?.email ?? '');
  let result: MailTestResult | null = $state.raw(null);

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    result = null;
    void attempt.run(async () => void (result = await testMail(address)));
  }
</script>

<form onsubmit={submit}>
  <h2>{m.mail_title()}</h2>
  <p class="muted">{session.sendsMail ? m.mail_is_on() : m.mail_is_off()}</p>
  <AddressField label={m.mail_test_to()} required bind:value={address} />
  {#if attempt.error}
    <Notice error={attempt.error} />
  {:else if result?.problem}
    {const todo = $derived(PROBLEMS[result.problem]?.() ?? result.detail)}
    <Notice error={{ what: result.sent ? m.mail_test_sent() : m.mail_test_failed(), why: result.cause, todo, reference: null }} />
  {:else if result}
    <p class="notice" role="status">{m.mail_test_sent()}</p>
  {/if}
  <div><button class="button" type="submit" disabled={attempt.busy}>{m.mail_test()}</button></div>
</form>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 36rem);
    gap: var(--space-4);
    margin-top: var(--space-10);
  }
</style>
