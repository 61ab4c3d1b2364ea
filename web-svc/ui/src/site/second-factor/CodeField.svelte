<script lang="ts">
  import { m } from '../../paraglide/messages';

  interface Props {
    value: string;
    /** True if the person has recovery codes already. */
    offersRecovery?: boolean;
    /** True after the server has refused the form. */
    isRefused: boolean;
  }
  let { value = $bindable(), offersRecovery = false, isRefused }: Props = $props();
  const id = $props.id();
  /** Phones show only digits for a code from the app, but recovery codes have letters. */
  let isRecovery = $state(false);
  let input: HTMLInputElement | undefined = $state();

  // The next code replaces the refused one.
  $effect(() => {
    if (isRefused) input?.select();
  });

  function toggle(): void {
    isRecovery = !isRecovery;
    value = '';
    input?.focus();
  }
</script>

<div class="field">
  <label for={id}>{isRecovery ? m.account_recovery_code() : m.account_code()}</label>
  <input
    {id}
    class="input"
    inputmode={isRecovery ? 'text' : 'numeric'}
    autocomplete="one-time-code"
    autocapitalize="none"
    spellcheck="false"
    required
    bind:this={input}
    bind:value
  />
  {#if offersRecovery}
    <button type="button" onclick={toggle}>{isRecovery ? m.account_code_use_app() : m.account_code_use_recovery()}</button>
  {/if}
</div>

<style>
  input {
    font-family: var(--font-mono);
  }

  button {
    justify-self: start;
    padding: var(--space-1) 0;
    border: 0;
    background: none;
    color: var(--accent);
    text-decoration: underline;
    cursor: pointer;
  }
</style>
