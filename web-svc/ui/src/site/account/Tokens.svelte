<script lang="ts">
  import { Plus } from 'lucide';
  import { onMount } from 'svelte';
  import { listTokens, revokeToken, SCOPES, type Token, type User } from '../../api/accounts/accounts';
  import Dialog from '../../components/Dialog.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatDate } from '../../utilities/format';
  import { tell } from '../../utilities/tell';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import { m } from '../../paraglide/messages';
  import AddToken from './AddToken.svelte';

  interface Props {
    user: User;
  }
  const { user }: Props = $props();
  const titleId = $props.id();

  const loading = new Attempt();
  const revoking = new Attempt();
  let tokens: Token[] = $state.raw([]);
  let adding = $state(false);
  let doomed: Token | null = $state.raw(null);
  let asking = $state(false);

  onMount(load);

  function load(): void {
    void loading.run(async () => {
      tokens = await listTokens();
    });
  }

  function ask(token: Token): void {
    revoking.error = null;
    doomed = token;
    asking = true;
  }

  async function revoke(): Promise<void> {
    const id = doomed?.id;
    if (!id || !(await revoking.run(() => revokeToken(id)))) return;
    asking = false;
    tell(m.account_told_revoked());
    load();
  }

  function about(token: Token): string {
    const scopes = SCOPES.filter(({ value }) => token.scopes.includes(value)).map(({ name }) => name());
    const end = token.expires_at ? m.account_token_until({ date: formatDate(token.expires_at) }) : m.account_token_endless();
    return [...scopes, end].join(' · ');
  }
</script>

<section class="panel" aria-labelledby={titleId}>
  <div>
    <h2 id={titleId}>{m.account_tokens()}</h2>
    <p class="muted">{m.account_tokens_hint()}</p>
  </div>
  {#if loading.error}
    <Notice error={loading.error}><TryAgain onLoad={load} /></Notice>
  {/if}
  {#if tokens.length > 0}
    <ul>
      {#each tokens as token (token.id)}
        <li>
          <div>
            <strong>{token.name}</strong>
            <p class="muted about">{about(token)}</p>
          </div>
          <button class="button" type="button" aria-label={m.account_revoke_named({ name: token.name })} onclick={() => ask(token)}>{m.account_revoke()}</button>
        </li>
      {/each}
    </ul>
  {/if}
  <div><button class="button" type="button" onclick={() => (adding = true)}><Icon icon={Plus} />{m.account_create_token()}</button></div>
</section>

<Dialog title={m.account_create_token()} bind:open={adding}>
  {#if adding}<AddToken {user} onAdd={load} onDone={() => (adding = false)} />{/if}
</Dialog>

<Dialog title={m.account_revoke_title({ name: doomed?.name ?? '' })} bind:open={asking}>
  <p>{m.account_revoke_hint()}</p>
  {#if revoking.error}<Notice error={revoking.error} />{/if}
  {#snippet footer()}
    <button class="button" type="button" data-focus onclick={() => (asking = false)}>{m.account_keep_token()}</button>
    <button class="button danger" type="button" disabled={revoking.busy} onclick={() => void revoke()}>{m.account_revoke()}</button>
  {/snippet}
</Dialog>
