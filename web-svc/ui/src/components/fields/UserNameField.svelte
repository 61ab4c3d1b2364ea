<script lang="ts">
  import { CircleAlert } from 'lucide';
  import { NAME_CHARS_MAX } from '../../api/accounts/accounts';
  import Icon from '../Icon.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    value: string;
    /** The same name if it is free, or else a similar one. */
    findFree?(name: string): Promise<string>;
    /** False if the name is for somebody else, so that the browser does not suggest one. */
    isOwn?: boolean;
    hint?: string;
  }
  let { value = $bindable(), findFree, isOwn = true, hint }: Props = $props();

  const TYPING_PAUSE_MS = 300;
  const id = $props.id();
  let taken = $state.raw<{ name: string; free: string } | null>(null);
  const isTaken = $derived(taken?.name === value.trim());

  // The name can also be a suggestion.
  $effect(() => {
    const name = value.trim();
    const timer = setTimeout(() => void check(name), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  });

  async function check(name: string): Promise<void> {
    if (!name || !findFree) return;
    // Without an answer, the server checks the name in the end.
    const free = await findFree(name).catch(() => name);
    taken = free === name ? null : { name, free };
  }
</script>

<div class="field">
  <label for={id}>{m.account_user_name()}</label>
  <input
    {id}
    class="input"
    autocomplete={isOwn ? 'username' : 'off'}
    autocapitalize="none"
    spellcheck="false"
    maxlength={NAME_CHARS_MAX}
    required
    aria-invalid={isTaken}
    aria-describedby={`${id}-hint ${id}-problem`}
    bind:value
  />
  {#if hint}<span id={`${id}-hint`} class="hint">{hint}</span>{/if}
  <div id={`${id}-problem`} role="status">
    {#if isTaken && taken}
      {const { name, free } = $derived(taken)}
      <p class="problem">
        <Icon icon={CircleAlert} small />
        <span>{m.account_taken({ name })} <button class="link-button" type="button" onclick={() => (value = free)}>{m.account_use_free({ name: free })}</button></span>
      </p>
    {/if}
  </div>
</div>

<style>
  /* Without a problem, there is no gap below the field. */
  [role='status']:empty {
    display: none;
  }
</style>
