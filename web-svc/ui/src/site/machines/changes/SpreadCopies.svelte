<script lang="ts">
  import { onMount } from 'svelte';
  import type { Explanation } from '../../../api/problem';
  import Dialog from '../../../components/Dialog.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { m } from '../../../paraglide/messages';
  import type { Health } from '../health.svelte';
  import { explainRefusal, planSpread, spreadCopies, type Plan } from './machine-changes';
  import PlanPreview from './PlanPreview.svelte';

  interface Props {
    current: Health;
    onClose(): void;
  }
  const { current, onClose }: Props = $props();

  const attempt = new Attempt();
  let open = $state(true);
  let plan: Plan | null = $state.raw(null);
  const mayStart = $derived.by(() => plan?.partitions_lost === 0 && plan.changes.length > 0 && !attempt.busy);

  const explainError = (error: unknown): Explanation =>
    explainRefusal(error, m.machines_spread_refused(), m.machines_spread_refused_hint());

  onMount(() => void attempt.run(async () => void (plan = await planSpread()), explainError));

  $effect(() => {
    if (!open) onClose();
  });

  async function start(): Promise<void> {
    if (plan) await spreadCopies(plan);
    open = false;
  }
</script>

<Dialog title={m.machines_spread()} bind:open>
  {#if plan?.changes.length === 0}
    <p>{m.machines_spread_done()}</p>
  {:else}
    <p>{m.machines_spread_about()}</p>
    {#if plan}<PlanPreview {plan} {current} />{/if}
  {/if}
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  {#snippet footer()}
    <button class="button quiet" type="button" data-focus onclick={() => (open = false)}>{m.machines_later()}</button>
    <button class="button primary" type="button" disabled={!mayStart} onclick={() => void attempt.run(start, explainError)}>
      {m.machines_spread_start()}
    </button>
  {/snippet}
</Dialog>
