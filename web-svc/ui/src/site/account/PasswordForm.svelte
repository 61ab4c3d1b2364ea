<script lang="ts">
  import { changeUser, explainPasswordChange, type User } from '../../api/accounts/accounts';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import PasswordField from '../../components/fields/PasswordField.svelte';

  interface Props {
    user: User;
    onChange(): void;
  }
  const { user, onChange }: Props = $props();

  const attempt = new Attempt();
  let current = $state('');
  let password = $state('');

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const change = () => changeUser(user.id, { password, current_password: current });
    if (!(await attempt.run(async () => void (await change()), explainPasswordChange))) return;
    current = password = '';
    toaster.show(m.account_password_changed());
    onChange();
  }
</script>

<form class="panel" onsubmit={submit}>
  <h2>{m.account_change_password()}</h2>
  <!-- Password managers need the name to know which password changes. -->
  <input type="text" autocomplete="username" value={user.name} readonly hidden />
  <PasswordField label={m.account_current_password()} bind:value={current} />
  <PasswordField label={m.people_new_password()} isNew bind:value={password} />
  <p class="muted">{m.account_password_ends_access()}</p>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <div><button class="button" type="submit" disabled={attempt.busy}>{m.account_change_password()}</button></div>
</form>
