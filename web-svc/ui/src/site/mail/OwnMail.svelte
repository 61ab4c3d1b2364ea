<!-- A person's own address, and how often they get notices by mail. -->
<script lang="ts">
  import PasswordField from '../../components/fields/PasswordField.svelte';
  import { changeUser, explainPasswordChange, type User } from '../../api/accounts/accounts';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { session } from '../../api/session.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import AddressField from './AddressField.svelte';
  import NoticesField from './NoticesField.svelte';

  interface Props {
    user: User;
  }
  const { user }: Props = $props();

  const attempt = new Attempt();
  const savedAddress = $derived(user.email ?? '');
  const savedNotices = $derived(user.mail_notices ?? 'never');
  let address = $derived(savedAddress);
  let notices = $derived(savedNotices);
  let password = $state('');

  async function save(): Promise<void> {
    const ofAddress = address === savedAddress ? {} : { email: address || null, current_password: password };
    await changeUser(user.id, { ...ofAddress, mail_notices: notices === savedNotices ? undefined : notices });
    await session.load();
    [address, password] = [savedAddress, ''];
    toaster.show(m.mail_saved());
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void attempt.run(save, explainPasswordChange);
  }
</script>

<form class="panel" onsubmit={submit}>
  <h2>{m.mail_title()}</h2>
  {#if user.has_password}
    <AddressField label={m.mail_address()} hint={m.mail_own_hint()} isOwn bind:value={address} />
    {#if address !== savedAddress}<PasswordField label={m.account_current_password()} bind:value={password} />{/if}
  {:else}
    <p>{savedAddress || m.mail_ask_for_address()}</p>
  {/if}
  {#if user.pending_email}<p class="notice" role="status">{m.mail_pending({ address: user.pending_email })}</p>{/if}
  <NoticesField bind:value={notices} />
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <div><button class="button" type="submit" disabled={attempt.busy}>{m.mail_save()}</button></div>
</form>

<style>
  p {
    overflow-wrap: anywhere;
  }
</style>
