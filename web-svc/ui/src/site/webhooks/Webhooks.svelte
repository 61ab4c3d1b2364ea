<script lang="ts">
  import { Plus, Webhook as WebhookIcon } from 'lucide';
  import { explain, type Explanation } from '../../api/problem';
  import { listWebhooks, WEBHOOKS_MAX, type Webhook } from '../../api/site/webhooks';
  import Dialog from '../../components/Dialog.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { repeat } from '../../utilities/repeat';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import Gate from '../../components/feedback/Gate.svelte';
  import { pageTitle } from '../../components/branding/site.svelte';
  import AddWebhook from './AddWebhook.svelte';
  import WebhookCard from './WebhookCard.svelte';

  const PAUSE_MS = 10_000;

  let webhooks: Webhook[] | null = $state.raw(null);
  let error: Explanation | null = $state.raw(null);
  let adding = $state(false);
  let requests = 0;

  $effect(() => {
    if (!session.isAdmin) return undefined;
    return repeat(
      () => PAUSE_MS,
      () => (document.hidden && webhooks ? Promise.resolve() : load()),
    );
  });

  async function load(): Promise<void> {
    const request = ++requests;
    try {
      const loaded = await listWebhooks();
      if (request === requests) [webhooks, error] = [loaded, null];
    } catch (failure) {
      error = explain(failure);
    }
  }
</script>

<svelte:head><title>{pageTitle(m.webhooks_title())}</title></svelte:head>

<Gate allowed={session.isAdmin}>
  <div class="webhooks">
    <div class="section-head">
      <h1>{m.webhooks_title()}</h1>
      <button class="button primary" type="button" disabled={(webhooks?.length ?? 0) >= WEBHOOKS_MAX} onclick={() => (adding = true)}>
        <Icon icon={Plus} />{m.webhooks_add()}
      </button>
    </div>
    <div class="cards">
      {#if error}<Notice {error} />{/if}
      {#if webhooks?.length === 0}
        <EmptyState title={m.webhooks_none()} icon={WebhookIcon} level={2}><p>{m.webhooks_hint()}</p></EmptyState>
      {:else if webhooks}
        <p class="muted">
          {m.webhooks_hint()}
          {#if webhooks.length >= WEBHOOKS_MAX}{m.webhooks_full({ count: WEBHOOKS_MAX })}{/if}
        </p>
        {#each webhooks as webhook (webhook.id)}<WebhookCard {webhook} onChange={load} />{/each}
      {/if}
    </div>
  </div>
  <Dialog title={m.webhooks_add()} bind:open={adding}>
    {#if adding}<AddWebhook onAdd={() => void load()} onDone={() => (adding = false)} />{/if}
  </Dialog>
</Gate>

<style>
  .webhooks {
    max-width: 52rem;
  }

  .cards {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-4);
  }
</style>
