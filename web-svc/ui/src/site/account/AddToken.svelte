<script lang="ts">
  import { addToken, NAME_CHARS_MAX, scopesFor, type Scope, type User } from '../../api/accounts/accounts';
  import { endsInDays } from '../../api/library/share-urls';
  import CopyField from '../../components/fields/CopyField.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import ListCheckbox from '../../components/fields/ListCheckbox.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    user: User;
    onAdd(): void;
    onDone(): void;
  }
  const { user, onAdd, onDone }: Props = $props();

  const attempt = new Attempt();
  let name = $state('');
  let scopes: Scope[] = $state(['read']);
  /** 0 stands for never. */
  let days = $state(365);
  let secret: string | null = $state(null);

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const expires_at = endsInDays(days, Date.now()) ?? null;
    const isAdded = await attempt.run(async () => {
      secret = (await addToken({ name: name.trim(), scopes, expires_at })).secret;
    });
    if (isAdded) onAdd();
  }
</script>

{#if secret}
  <p>{m.account_token_once()}</p>
  <CopyField label={m.account_token()} value={secret} />
  <div class="form-buttons"><button class="button primary" type="button" onclick={onDone}>{m.shell_done()}</button></div>
{:else}
  <form class="form" onsubmit={submit}>
    <label class="field">
      {m.people_name()}
      <input class="input" placeholder={m.account_token_example()} autocomplete="off" maxlength={NAME_CHARS_MAX} required data-focus bind:value={name} />
    </label>
    <fieldset class="field">
      <legend>{m.account_token_may()}</legend>
      {#each scopesFor(user.role) as scope (scope.value)}
        <label class="check-row"><ListCheckbox value={scope.value} among={scopesFor(user.role).map(({ value }) => value)} bind:chosen={scopes} />{scope.name()}</label>
      {/each}
    </fieldset>
    <label class="field">
      {m.sharing_ends()}
      <select class="input" bind:value={days}>
        <option value={30}>{m.account_in_a_month()}</option>
        <option value={365}>{m.account_in_a_year()}</option>
        <option value={0}>{m.sharing_ends_never()}</option>
      </select>
    </label>
    {#if attempt.error}<Notice error={attempt.error} />{/if}
    <div class="form-buttons">
      <button class="button" type="button" onclick={onDone}>{m.shell_cancel()}</button>
      <button class="button primary" type="submit" disabled={attempt.busy || scopes.length === 0}>{m.account_create_token()}</button>
    </div>
  </form>
{/if}
