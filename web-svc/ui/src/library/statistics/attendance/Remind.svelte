<script lang="ts">
  import { BellRing } from 'lucide';
  import { hasStatus, remind, remindToHandIn, type Reminded } from '../../../api/accounts/mail';
  import { explain, type Explanation } from '../../../api/problem';
  import Dialog from '../../../components/Dialog.svelte';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { session } from '../../../api/session.svelte';
  import { m } from '../../../paraglide/messages';

  interface Props {
    /** The collection. */
    id: string;
    /** Without an assignment, people are reminded to watch. */
    assignment?: string;
  }
  const { id, assignment }: Props = $props();

  const attempt = new Attempt();
  let open = $state(false);
  let result: Reminded | null = $state.raw(null);

  function explainRefusal(error: unknown): Explanation {
    return hasStatus(error, 429)
      ? { what: m.mail_reminded_today(), why: null, todo: m.mail_reminded_today_hint(), reference: null }
      : explain(error);
  }

  async function send(): Promise<void> {
    open = !(await attempt.run(
      async () => void (result = await (assignment ? remindToHandIn(id, assignment) : remind(id))),
      explainRefusal,
    ));
  }
</script>

<div class="remind">
  <button class="button" type="button" onclick={() => (open = true)}><Icon icon={BellRing} />{m.mail_remind()}</button>
  <span role="status">
    {#if result}
      {m.mail_reminded({ people: m.people_count({ count: result.people }) })}
      {#if session.sendsMail}{m.mail_reminded_by_mail({ count: result.mails })}{/if}
    {/if}
  </span>
</div>

<Dialog title={m.mail_remind()} bind:open>
  {#if assignment}
    <p>{session.sendsMail ? m.desk_remind_hint_with_mail() : m.desk_remind_hint()}</p>
  {:else}
    <p>{session.sendsMail ? m.mail_remind_hint_with_mail() : m.mail_remind_hint()}</p>
  {/if}
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <div class="form-buttons">
    <button class="button" type="button" onclick={() => (open = false)}>{m.shell_cancel()}</button>
    <button class="button primary" type="button" disabled={attempt.busy} onclick={send}>{m.mail_remind_now()}</button>
  </div>
</Dialog>

<style>
  .remind {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-3);
    margin-block: var(--space-3);
  }
</style>
