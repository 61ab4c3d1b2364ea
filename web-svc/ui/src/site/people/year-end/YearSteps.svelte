<!-- Leads from the proposal through the preview to the run, and continues an interrupted one. -->
<script lang="ts">
  import { onMount, tick } from 'svelte';
  import type { User } from '../../../api/accounts/accounts';
  import { getGroups, getStaff, type Group } from '../../../api/accounts/people';
  import * as year from '../../../api/accounts/year-end';
  import Notice from '../../../components/feedback/Notice.svelte';
  import ProgressBar from '../../../components/feedback/ProgressBar.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { formatDate } from '../../../utilities/format';
  import { session } from '../../../api/session.svelte';
  import TryAgain from '../../../components/feedback/TryAgain.svelte';
  import { m } from '../../../paraglide/messages';
  import PlanForm from './PlanForm.svelte';
  import PlanPreview from './PlanPreview.svelte';

  const attempt = new Attempt();
  let loaded = $state.raw<{ overview: year.YearEnd; groups: Group[]; heirs: User[] } | null>(null);
  let checked = $state.raw<{ plan: year.YearPlan; preview: year.YearPreview } | null>(null);
  let isRunning = $state(false);
  let hasRun = $state(false);
  let heading: HTMLElement | undefined = $state();

  const last = $derived(loaded?.overview.last);
  const isFinished = $derived(!!last && last.steps_done === last.steps);

  onMount(() => void attempt.run(load));

  async function load(): Promise<void> {
    const [overview, groups, heirs] = await Promise.all([year.getYearEnd(), getGroups(), getStaff()]);
    loaded = { overview, groups, heirs };
  }

  async function show(change: () => Promise<void> | void): Promise<void> {
    await attempt.run(async () => change());
    await tick();
    heading?.focus();
    scrollTo(0, 0);
  }

  function preview(plan: year.YearPlan): Promise<void> {
    return show(async () => void (checked = { plan, preview: await year.previewYearEnd(plan) }));
  }

  function run(request: () => Promise<void>): Promise<void> {
    return show(async () => {
      isRunning = true;
      try {
        await request();
        hasRun = true;
      } finally {
        // A failed request may have begun the run. If the server does not answer, the same plan can be sent again.
        await load().finally(() => (isRunning = false));
        checked = null;
        void session.load();
      }
    });
  }
</script>

<div class="year">
  <h1 tabindex="-1" bind:this={heading}>{m.year_title()}</h1>
  {#if attempt.error}
    <Notice error={attempt.error}>
      {#if !loaded}<TryAgain onLoad={() => attempt.run(load)} />{/if}
    </Notice>
  {/if}
  {#if isRunning}
    <p role="status">{m.year_running()}</p>
    <ProgressBar label={m.year_title()} share={null} />
  {:else if last && !last.ended_at}
    <div class="notice warning" role="status">
      <div>
        <strong>{m.year_unfinished({ done: last.steps_done, steps: last.steps })}</strong>
        <p>{m.year_unfinished_hint()}</p>
      </div>
    </div>
    <div class="form-buttons">
      <button class="button" type="button" onclick={() => run(year.cancelYearEnd)}>{m.year_cancel()}</button>
      <button class="button primary" type="button" onclick={() => run(year.continueYearEnd)}>{m.year_continue()}</button>
    </div>
  {:else if hasRun && isFinished}
    <div class="notice" role="status">
      <div>
        <strong>{m.year_done()}</strong>
        <p>{m.year_done_hint()}</p>
      </div>
    </div>
    <div class="form-buttons">
      <a class="button" href="/activity">{m.shell_activity()}</a>
      <a class="button primary" href="/people">{m.shell_people()}</a>
    </div>
  {:else if loaded}
    {#if checked}
      {const { plan } = $derived(checked)}
      <PlanPreview {...checked} onBack={() => show(() => void (checked = null))} onRun={() => run(() => year.endYear(plan))} />
    {/if}
    <!-- The form keeps its choices behind the preview. -->
    <div hidden={!!checked}>
      <p class="muted">
        {m.year_intro()}
        {#if last?.ended_at}{(isFinished ? m.year_last : m.year_cancelled)({ date: formatDate(last.ended_at) })}{/if}
      </p>
      {#key loaded}<PlanForm {...loaded} busy={attempt.busy} onPreview={preview} />{/key}
    </div>
  {/if}
</div>

<style>
  .year {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-4);
    max-width: 48rem;
    overflow-wrap: anywhere;
  }

  h1 {
    outline: none;
  }

  .form-buttons {
    flex-wrap: wrap;
  }
</style>
