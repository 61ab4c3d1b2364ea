<script lang="ts">
  import { CircleAlert, Eye, EyeOff } from 'lucide';
  import { PASSWORD_CHARS_MIN } from '../../api/accounts/accounts';
  import Icon from '../Icon.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    label: string;
    value: string;
    /** A new password has a minimum length, and password managers suggest one. */
    isNew?: boolean;
    /** Why the last password was refused. */
    problem?: string | null;
  }
  let { label, value = $bindable(), isNew = false, problem = null }: Props = $props();
  const id = $props.id();
  let shown = $state(false);
  let input: HTMLInputElement | undefined = $state();

  // Somebody who mistyped continues at once.
  $effect(() => {
    if (problem) input?.select();
  });
</script>

<div class="field">
  <label for={id}>{label}</label>
  <div class="with-button">
    <input
      {id}
      class="input"
      type={shown ? 'text' : 'password'}
      autocomplete={isNew ? 'new-password' : 'current-password'}
      minlength={isNew ? PASSWORD_CHARS_MIN : undefined}
      aria-invalid={problem !== null}
      aria-describedby={`${id}-hint`}
      required
      bind:this={input}
      bind:value
    />
    <button class="icon-button" type="button" aria-label={shown ? m.account_hide() : m.account_show()} onclick={() => (shown = !shown)}>
      <Icon icon={shown ? EyeOff : Eye} />
    </button>
  </div>
  {#if problem}
    <p id={`${id}-hint`} class="problem" role="alert"><Icon icon={CircleAlert} small />{problem}</p>
  {:else if isNew}
    <p id={`${id}-hint`} class="hint">{m.account_password_hint({ count: PASSWORD_CHARS_MIN })}</p>
  {/if}
</div>

<style>
  .with-button {
    position: relative;
  }

  .input {
    padding-right: 2.75rem;
  }

  .icon-button {
    position: absolute;
    top: 50%;
    right: 0.25rem;
    width: 2.25rem;
    height: 2.25rem;
    transform: translateY(-50%);
  }

  @media (pointer: coarse) {
    .icon-button {
      right: 0;
      width: 2.75rem;
      height: 2.75rem;
    }
  }
</style>
