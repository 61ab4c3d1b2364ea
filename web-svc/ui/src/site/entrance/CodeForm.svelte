<script lang="ts">
  import CodeField from '../second-factor/CodeField.svelte';
  import { explainSignIn } from '../../api/accounts/accounts';
  import { explainCode } from '../../api/accounts/second-factor';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import { focusFirstEmpty } from '../../components/fields/focus-first-empty';

  interface Props {
    name: string;
    /** The server has accepted it already, but it needs it again with the code. */
    password: string;
    onDone?(): void;
    onCancel(): void;
  }
  const { name, password, onDone, onCancel }: Props = $props();

  const attempt = new Attempt();
  let code = $state('');

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const signIn = () => session.signIn(name, password, code);
    if (await attempt.run(signIn, (error) => explainCode(error, explainSignIn))) onDone?.();
  }
</script>

<form onsubmit={submit} {@attach focusFirstEmpty}>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <CodeField offersRecovery isRefused={attempt.error !== null} bind:value={code} />
  <button class="button primary" type="submit" disabled={attempt.busy}>{m.shell_sign_in()}</button>
  <button class="button" type="button" onclick={onCancel}>{m.shell_cancel()}</button>
  <p class="muted">{m.account_code_lost()}</p>
</form>

<style>
  p {
    font-size: var(--text-s);
  }
</style>
