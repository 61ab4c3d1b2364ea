<script lang="ts">
  import { Info } from 'lucide';
  import CopyButton from '../../../components/fields/CopyButton.svelte';
  import Dialog from '../../../components/Dialog.svelte';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { m } from '../../../paraglide/messages';
  import { addressOf, type Health } from '../health.svelte';
  import { addNode, explainRefusal, nodeUrl, planAddition, type Plan } from './machine-changes';
  import PlanPreview from './PlanPreview.svelte';

  interface Props {
    current: Health;
    onClose(): void;
  }
  const { current, onClose }: Props = $props();

  const COMMAND = 'TRITON_CLUSTER_SECRET_FILE=cluster.secret storage-svc --listen 0.0.0.0:8090 /srv/triton';

  const attempt = new Attempt();
  const formId = $props.id();
  let open = $state(true);
  let address = $state('');
  let planned: { url: string; plan: Plan } | null = $state.raw(null);

  const url = $derived(nodeUrl(address));
  /** The name of its machine is unknown until it has joined. The list then shows this address, too. */
  const name = $derived(addressOf(url));
  /** A plan counts only for the address for which it was made. */
  const plan = $derived.by(() => (planned?.url === url ? planned.plan : null));
  const isLocal = $derived(
    current.machines.some(({ nodes }) => nodes.some((node) => /^(127\.0\.0\.1|localhost|\[::1\]):/.test(addressOf(node.url)))),
  );

  $effect(() => {
    if (!open) onClose();
  });

  async function nextStep(): Promise<void> {
    if (!plan) {
      const asked = url;
      planned = { url: asked, plan: await planAddition(asked) };
      return;
    }
    await addNode(url, plan);
    open = false;
  }

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const explainError = (error: unknown) => explainRefusal(error, m.machines_add_refused(), m.machines_add_refused_hint());
    if (!(await attempt.run(nextStep, explainError))) planned = null;
  }
</script>

<Dialog title={m.machines_add()} bind:open>
  {#if isLocal && !plan}
    <div class="notice">
      <Icon icon={Info} />
      <div>
        <strong>{m.machines_add_local()}</strong>
        <p>{m.machines_add_local_hint()}</p>
      </div>
    </div>
  {/if}
  <div class="field">
    <strong>{m.machines_add_command()}</strong>
    <div class="copy"><code>{COMMAND}</code><CopyButton value={COMMAND} /></div>
    <p class="hint">{m.machines_add_command_hint()}</p>
  </div>
  <form id={formId} onsubmit={(event) => void submit(event)}>
    <label class="field">
      {m.machines_add_address()}
      <input class="input" bind:value={address} placeholder="10.0.0.14:8090" required autocapitalize="none" spellcheck="false" data-focus />
    </label>
  </form>
  {#if plan}<PlanPreview {plan} {current} newUrl={url} />{/if}
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  {#snippet footer()}
    <button class="button quiet" type="button" onclick={() => (open = false)}>{m.machines_later()}</button>
    <button class="button primary" type="submit" form={formId} disabled={attempt.busy}>
      {plan ? m.machines_add_named({ name }) : m.machines_add_plan()}
    </button>
  {/snippet}
</Dialog>

<style>
  strong {
    font-weight: 600;
  }

  .copy code {
    padding: var(--space-1) 0;
    font-family: var(--font-mono);
    font-size: var(--text-s);
    white-space: normal;
    overflow-wrap: anywhere;
  }
</style>
