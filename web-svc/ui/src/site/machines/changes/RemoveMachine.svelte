<script lang="ts">
  import { onMount } from 'svelte';
  import Dialog from '../../../components/Dialog.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { m } from '../../../paraglide/messages';
  import type { Health } from '../health.svelte';
  import { explainRefusal, planRemoval, startRemoval, type Plan, type Removal } from './machine-changes';
  import PlanPreview from './PlanPreview.svelte';

  interface Props {
    removal: Removal;
    current: Health;
    onClose(): void;
  }
  const { removal, current, onClose }: Props = $props();

  const attempt = new Attempt();
  let open = $state(true);
  let plan: Plan | null = $state.raw(null);
  const { name, isDead } = $derived(removal);
  /** Only `tritonctl` accepts a loss, because it can list the videos first. */
  const mayRemove = $derived.by(() => plan?.partitions_lost === 0 && !attempt.busy);

  const explainError = (error: unknown) => explainRefusal(error, m.machines_remove_refused(), m.machines_remove_refused_hint());

  onMount(() => void attempt.run(async () => void (plan = await planRemoval(removal)), explainError));

  $effect(() => {
    if (!open) onClose();
  });

  async function remove(): Promise<void> {
    if (plan) await startRemoval(removal, plan);
    open = false;
  }
</script>

<Dialog title={m.machines_remove_title({ name })} bind:open>
  <p>{isDead ? m.machines_remove_dead_hint() : m.machines_remove_hint()}</p>
  {#if plan}<PlanPreview {plan} {current} />{/if}
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  {#snippet footer()}
    <button class="button quiet" type="button" data-focus onclick={() => (open = false)}>{m.machines_keep()}</button>
    <button class="button danger" type="button" disabled={!mayRemove} onclick={() => void attempt.run(remove, explainError)}>
      {m.machines_remove_named({ name })}
    </button>
  {/snippet}
</Dialog>
