<script lang="ts">
  import { tick } from 'svelte';
  import type { User } from '../../api/accounts/accounts';
  import { formatDate } from '../../utilities/format';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import SetUpFactor from './SetUpFactor.svelte';
  import TurnOffFactor from './TurnOffFactor.svelte';

  interface Props {
    user: User;
    onChange(): void;
  }
  const { user, onChange }: Props = $props();
  const titleId = $props.id();

  const factor = $derived(user.second_factor);
  /** The steps are not in a dialog, because a click beside it would close the recovery codes for good. */
  let task: 'set-up' | 'turn-off' | null = $state(null);
  let button: HTMLElement | undefined = $state();

  async function close(): Promise<void> {
    task = null;
    await tick();
    button?.focus();
  }

  async function finish(): Promise<void> {
    await session.load();
    onChange();
    await close();
  }
</script>

{#snippet cancel()}
  <button class="button" type="button" onclick={() => void close()}>{m.shell_cancel()}</button>
{/snippet}

<section class="panel" aria-labelledby={titleId}>
  <div>
    <h2 id={titleId}>{m.account_factor()}</h2>
    <p class="muted">{m.account_factor_hint()}</p>
  </div>
  {#if task === 'set-up'}
    <SetUpFactor {user} {cancel} onDone={() => void finish()} />
  {:else if task === 'turn-off'}
    <TurnOffFactor {user} {cancel} onDone={() => void finish()} />
  {:else}
    {#if factor}
      <div>
        <strong>{m.account_factor_since({ date: formatDate(factor.enabled_at) })}</strong>
        <p class="muted">{m.account_recovery_left({ count: factor.recovery_codes_left })}. {m.account_factor_renew()}</p>
      </div>
    {/if}
    <div>
      <button class="button" type="button" onclick={() => (task = factor ? 'turn-off' : 'set-up')} bind:this={button}>
        {factor ? m.account_factor_turn_off() : m.account_factor_set_up()}
      </button>
    </div>
  {/if}
</section>
