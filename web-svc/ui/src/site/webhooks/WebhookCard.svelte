<script lang="ts">
  import { Check, Pause, Play, Send, Trash2, X } from 'lucide';
  import { deleteWebhook, pauseWebhook, testWebhook, type Webhook } from '../../api/site/webhooks';
  import Dialog from '../../components/Dialog.svelte';
  import Icon from '../../components/Icon.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatAgo, formatMoment } from '../../utilities/format';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import { describeDelivery, describePause } from './webhook-texts';

  interface Props {
    webhook: Webhook;
    onChange(): Promise<void>;
  }
  const { webhook, onChange }: Props = $props();
  const titleId = $props.id();

  const SHOWN_AT_FIRST = 3;

  const attempt = new Attempt();
  let showsAll = $state(false);
  let asking = $state(false);
  const deliveries = $derived(showsAll ? webhook.deliveries : webhook.deliveries.slice(0, SHOWN_AT_FIRST));

  function change(action: (id: string) => Promise<unknown>): void {
    asking = false;
    // A disabled button would lose the focus.
    if (!attempt.busy) void attempt.run(() => action(webhook.id).then(onChange));
  }

  async function sendTest(id: string): Promise<void> {
    toaster.show(describeDelivery(await testWebhook(id)));
  }
</script>

<section class="panel" aria-labelledby={titleId} aria-busy={attempt.busy}>
  <div>
    <div class="head">
      <h2 id={titleId}>{webhook.url}</h2>
      {#if webhook.paused}<span class="badge warning">{m.webhooks_paused()}</span>{:else}<span class="badge good">
          {m.webhooks_active()}
        </span>{/if}
    </div>
    <p class="muted">{webhook.events.join(' · ')}</p>
  </div>
  {#if webhook.paused}<p>{describePause(webhook)}</p>{:else if webhook.waiting > 0}<p>
      {m.webhooks_waiting({ count: webhook.waiting })}
    </p>{/if}
  <div>
    <h3>{m.webhooks_deliveries()}</h3>
    <ul>
      {#each deliveries as delivery (delivery)}
        <li class={{ failed: !delivery.delivered }}>
          <Icon icon={delivery.delivered ? Check : X} />
          <div>
            <p>
              <code>{delivery.event}</code> · {describeDelivery(delivery)}{#if delivery.attempt > 1}&nbsp;· {m.webhooks_attempt({
                  number: delivery.attempt,
                })}{/if}
            </p>
            {#if delivery.detail}<p class="muted" lang="en">{delivery.detail}</p>{/if}
          </div>
          <time class="muted" datetime={delivery.at} title={formatMoment(delivery.at)}>{formatAgo(delivery.at)}</time>
        </li>
      {:else}
        <li class="muted">{m.webhooks_no_deliveries()}</li>
      {/each}
    </ul>
    {#if webhook.deliveries.length > SHOWN_AT_FIRST}
      <button class="link-button" type="button" aria-expanded={showsAll} onclick={() => (showsAll = !showsAll)}>
        {showsAll ? m.shell_show_less() : m.shell_show_all()}
      </button>
    {/if}
  </div>
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <div class="buttons">
    <button class="button" type="button" onclick={() => change(sendTest)}>
      {#if attempt.busy}<span class="spinner"></span>{:else}<Icon icon={Send} />{/if}{m.webhooks_test()}
    </button>
    <button class="button" type="button" onclick={() => change((id) => pauseWebhook(id, !webhook.paused))}>
      <Icon icon={webhook.paused ? Play : Pause} />{webhook.paused ? m.webhooks_resume() : m.webhooks_pause()}
    </button>
    <button class="button" type="button" disabled={attempt.busy} onclick={() => (asking = true)}>
      <Icon icon={Trash2} />{m.webhooks_delete()}
    </button>
  </div>
</section>

<Dialog title={m.webhooks_delete_title()} bind:open={asking}>
  <p class="question">{m.webhooks_delete_hint({ url: webhook.url })}</p>
  {#snippet footer()}
    <button class="button" type="button" data-focus onclick={() => (asking = false)}>{m.shell_cancel()}</button>
    <button class="button danger" type="button" onclick={() => change(deleteWebhook)}>{m.webhooks_delete()}</button>
  {/snippet}
</Dialog>

<style>
  section,
  .question {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-4);
    overflow-wrap: anywhere;
  }

  .head,
  li {
    display: flex;
    align-items: flex-start;
    gap: var(--space-2);
  }

  h2,
  li > div {
    flex: 1;
    min-width: 0;
  }

  h2 {
    font-size: var(--text-m);
  }

  h3,
  li {
    font-size: var(--text-s);
  }

  li {
    padding: var(--space-2) 0;
  }

  li + li {
    border-top: 1px solid var(--line);
  }

  li > :global(.icon) {
    color: var(--accent);
  }

  .failed > :global(.icon) {
    color: var(--danger);
  }

  time {
    flex: none;
  }

  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
  }
</style>
