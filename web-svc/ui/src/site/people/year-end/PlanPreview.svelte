<script lang="ts">
  import type { YearPlan, YearPreview, YearProblem } from '../../../api/accounts/year-end';
  import { formatList } from '../../../utilities/format';
  import { m } from '../../../paraglide/messages';

  interface Props {
    plan: YearPlan;
    preview: YearPreview;
    onBack(): void;
    onRun(): void;
  }
  const { plan, preview, onBack, onRun }: Props = $props();

  const PROBLEMS: Record<string, ((inputs: { value: string }) => string) | undefined> = {
    'unknown-group': m.year_problem_outdated,
    'unknown-collection': m.year_problem_outdated,
    'provider-group': m.year_problem_outdated,
    'bad-name': m.year_problem_bad_name,
    'name-taken': m.year_problem_name_taken,
    'same-name': m.year_problem_same_name,
    cycle: m.year_problem_cycle,
    'unfinished-renaming': m.year_problem_renaming,
    'bad-heir': m.year_problem_heir,
    'heir-quota': m.year_problem_quota,
  };

  const { moves = [], leaving = [], end_shares = [], archive = [] } = $derived(plan);
  const { problems, leavers, staying, videos, collections, ended_shares } = $derived(preview);

  function textOf({ reason, value, detail }: YearProblem): string {
    return PROBLEMS[reason]?.({ value }) ?? detail;
  }

  function names(people: YearPreview['leavers']): string {
    return people.map((person) => person.display_name).join(', ');
  }
</script>

{#if problems.length > 0}
  <div class="notice danger" role="alert">
    <div>
      <strong>{m.year_problems()}</strong>
      {#each problems as problem, index (index)}<p>{textOf(problem)}</p>{/each}
    </div>
  </div>
{:else}
  <p class="muted">{m.year_preview_hint()}</p>
{/if}
{#if moves.length > 0}
  <section>
    <h2>{m.year_moving({ count: moves.length })}</h2>
    <p class="muted">{m.year_moving_hint()}</p>
    <ul>
      {#each moves as { from, to } (from)}<li>{from} → {to}</li>{/each}
    </ul>
  </section>
{/if}
{#if leaving.length + end_shares.length > 0}
  <section>
    <h2>{m.year_ended_shares({ count: ended_shares })}</h2>
    {#if leaving.length > 0}<p>{m.year_leaving({ groups: formatList(leaving) })}</p>{/if}
    {#if end_shares.length > 0}<p>{m.year_losing({ groups: formatList(end_shares) })}</p>{/if}
  </section>
{/if}
{#if leavers.length > 0}
  <section>
    <h2>{(plan.leavers === 'remove' ? m.year_removed : m.year_disabled)({ count: leavers.length })}</h2>
    <p class="muted">{m.year_handover({ name: plan.heir ?? '', videos, collections })}</p>
    <p>{names(leavers)}</p>
  </section>
{/if}
{#if staying.length > 0}
  <section>
    <h2>{m.year_staying({ count: staying.length })}</h2>
    <p>{names(staying)}</p>
  </section>
{/if}
{#if archive.length > 0}
  <section>
    <h2>{m.year_archived({ count: archive.length })}</h2>
    <p class="muted">{m.year_courses_hint()}</p>
  </section>
{/if}
<div class="form-buttons">
  <button class="button" type="button" onclick={onBack}>{m.year_back()}</button>
  <button class="button danger" type="button" disabled={problems.length > 0} onclick={onRun}>{m.year_run()}</button>
</div>

<style>
  section {
    display: grid;
    gap: var(--space-2);
  }

  ul {
    columns: 9rem;
  }

  .form-buttons {
    flex-wrap: wrap;
  }
</style>
