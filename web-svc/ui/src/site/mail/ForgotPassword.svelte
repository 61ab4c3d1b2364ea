<script lang="ts">
  import UserNameField from '../../components/fields/UserNameField.svelte';
  import { resetPassword } from '../../api/accounts/mail';
  import Notice from '../../components/feedback/Notice.svelte';
  import { focusFirstEmpty } from '../../components/fields/focus-first-empty';
  import { Attempt } from '../../api/attempt.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    name: string;
    onDone(): void;
  }
  let { name = $bindable(), onDone }: Props = $props();

  const attempt = new Attempt();
  let isSent = $state(false);

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    isSent = await attempt.run(() => resetPassword(name.trim()));
  }
</script>

<form onsubmit={submit} {@attach focusFirstEmpty}>
  {#if isSent}
    <p class="notice" role="status">{m.mail_reset_sent()}</p>
  {:else}
    {#if attempt.error}<Notice error={attempt.error} />{/if}
    <UserNameField bind:value={name} />
    <button class="button primary" type="submit" disabled={attempt.busy}>{m.mail_reset()}</button>
  {/if}
  <button class="button" type="button" onclick={onDone}>{m.mail_back()}</button>
</form>
