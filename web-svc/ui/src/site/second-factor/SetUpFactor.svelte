<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { User } from '../../api/accounts/accounts';
  import { beginFactor, confirmFactor, explainFactorChange, type FactorSecret } from '../../api/accounts/second-factor';
  import CopyButton from '../../components/fields/CopyButton.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import QrCode from '../../components/QrCode.svelte';
  import { focusFirstEmpty } from '../../components/fields/focus-first-empty';
  import { Attempt } from '../../api/attempt.svelte';
  import { m } from '../../paraglide/messages';
  import PasswordField from '../../components/fields/PasswordField.svelte';
  import CodeField from './CodeField.svelte';
  import RecoveryCodes from './RecoveryCodes.svelte';

  interface Props {
    user: User;
    /** A text above the first step. */
    hint?: string;
    /** The button with which the person gives up. */
    cancel: Snippet;
    /** Runs after the person has saved their recovery codes. */
    onDone(): void;
  }
  const { user, hint, cancel, onDone }: Props = $props();

  const attempt = new Attempt();
  let password = $state('');
  let code = $state('');
  let begun: FactorSecret | null = $state.raw(null);
  let recoveryCodes: string[] | null = $state.raw(null);

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void attempt.run(async () => {
      if (begun) recoveryCodes = await confirmFactor(user.id, code);
      else begun = await beginFactor(user.id, password);
      password = '';
    }, explainFactorChange);
  }
</script>

{#snippet end(action: string)}
  {#if attempt.error}
    <!-- The form can be taller than the window. -->
    <div {@attach (notice) => notice.scrollIntoView({ block: 'nearest' })}><Notice error={attempt.error} /></div>
  {/if}
  <div class="buttons">
    <button class="button primary" type="submit" disabled={attempt.busy}>{action}</button>
    {@render cancel()}
  </div>
{/snippet}

{#if recoveryCodes}
  <RecoveryCodes name={user.name} codes={recoveryCodes} {onDone} />
{:else if begun}
  <form class="form" onsubmit={submit}>
    <!-- With the focus in the field, a phone's keyboard would cover the key. -->
    <p class="step" tabindex="-1" {@attach (step) => step.focus()}>{m.account_factor_scan()}</p>
    <QrCode text={begun.uri} />
    <div class="field">
      {m.account_factor_secret()}
      <div class="secret">
        <code>{begun.secret.replace(/(.{4})(?=.)/g, '$1 ')}</code>
        <CopyButton value={begun.secret} />
      </div>
    </div>
    <CodeField isRefused={attempt.error !== null} bind:value={code} />
    <p class="muted">{m.account_other_devices()}</p>
    {@render end(m.account_factor_turn_on())}
  </form>
{:else}
  <form class="form" onsubmit={submit} {@attach focusFirstEmpty}>
    {#if hint}<p>{hint}</p>{/if}
    <input type="text" autocomplete="username" value={user.name} readonly hidden />
    <PasswordField label={m.account_password()} bind:value={password} />
    {@render end(m.account_continue())}
  </form>
{/if}

<style>
  form {
    --qr-code-width: 13rem;
  }

  .step:focus {
    outline: none;
  }

  .secret,
  .buttons {
    display: flex;
    align-items: center;
    gap: var(--space-2);
  }

  code {
    flex: 1;
    font-family: var(--font-mono);
    font-weight: 400;
  }
</style>
