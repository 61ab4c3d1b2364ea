<script lang="ts">
  import { hasStatus, mailPasswordLink } from '../../api/accounts/mail';
  import { explain, type Explanation } from '../../api/problem';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    id: string;
  }
  const { id }: Props = $props();

  const attempt = new Attempt();
  let isSent = $state(false);

  /** The leaders of groups cannot see who has an address. */
  function explainRefusal(error: unknown): Explanation {
    return hasStatus(error, 409)
      ? { what: m.mail_no_address(), why: null, todo: m.mail_no_address_hint(), reference: null }
      : explain(error);
  }

  async function send(): Promise<void> {
    isSent = await attempt.run(() => mailPasswordLink(id), explainRefusal);
  }
</script>

{#if attempt.error}<Notice error={attempt.error} />{/if}
{#if isSent}
  <p class="notice" role="status">{m.mail_on_its_way()}</p>
{:else}
  <button class="button" type="button" disabled={attempt.busy} onclick={send}>{m.mail_send_link()}</button>
{/if}
