<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { User } from '../../api/accounts/accounts';
  import { explainFactorChange, removeFactor } from '../../api/accounts/second-factor';
  import Notice from '../../components/feedback/Notice.svelte';
  import { focusFirstEmpty } from '../../components/fields/focus-first-empty';
  import { Attempt } from '../../api/attempt.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import { site } from '../../components/branding/site.svelte';
  import PasswordField from '../../components/fields/PasswordField.svelte';
  import CodeField from './CodeField.svelte';

  interface Props {
    user: User;
    cancel: Snippet;
    onDone(): void;
  }
  const { user, cancel, onDone }: Props = $props();

  const attempt = new Attempt();
  let password = $state('');
  let code = $state('');

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (!(await attempt.run(() => removeFactor(user.id, { password, code }), explainFactorChange))) return;
    toaster.show(m.account_factor_is_off());
    onDone();
  }
</script>

<form class="form" onsubmit={submit} {@attach focusFirstEmpty}>
  {#if site.current.second_factor_roles?.includes(user.role)}<p class="notice warning">{m.account_factor_off_demanded()}</p>{/if}
  <input type="text" autocomplete="username" value={user.name} readonly hidden />
  <PasswordField label={m.account_password()} bind:value={password} />
  <CodeField offersRecovery isRefused={attempt.error !== null} bind:value={code} />
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <div class="buttons">
    <button class="button danger" type="submit" disabled={attempt.busy}>{m.account_factor_turn_off()}</button>
    {@render cancel()}
  </div>
</form>

<style>
  .buttons {
    display: flex;
    gap: var(--space-2);
  }
</style>
