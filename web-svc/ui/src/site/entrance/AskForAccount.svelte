<!-- A visitor's request for an account. -->
<script lang="ts">
  import { NAME_CHARS_MAX } from '../../api/accounts/accounts';
  import { Attempt } from '../../api/attempt.svelte';
  import { MESSAGE_CHARS_MAX, requestAccount } from '../../api/site/taking-part';
  import Notice from '../../components/feedback/Notice.svelte';
  import { focusFirstEmpty } from '../../components/fields/focus-first-empty';
  import { m } from '../../paraglide/messages';

  const { onDone }: { onDone: () => void } = $props();

  const attempt = new Attempt();
  let name = $state('');
  let email = $state('');
  let message = $state('');
  let isSent = $state(false);

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    isSent = await attempt.run(() => requestAccount({ name, email: email.trim(), message }));
  }
</script>

<form onsubmit={submit} {@attach focusFirstEmpty}>
  {#if isSent}
    <p class="notice" role="status">{m.moderation_asked({ email })}</p>
  {:else}
    {#if attempt.error}<Notice error={attempt.error} />{/if}
    <label class="field">
      {m.moderation_name()}<input class="input" required autocomplete="name" maxlength={NAME_CHARS_MAX} bind:value={name} />
    </label>
    <label class="field">{m.moderation_email()}<input class="input" type="email" required autocomplete="email" bind:value={email} /></label>
    <label class="field">
      {m.moderation_message()}
      <textarea class="input" rows="3" maxlength={MESSAGE_CHARS_MAX} bind:value={message}></textarea>
    </label>
    <button class="button primary" type="submit" disabled={attempt.busy}>{m.moderation_send()}</button>
  {/if}
  <button class="button" type="button" onclick={onDone}>{m.mail_back()}</button>
</form>
