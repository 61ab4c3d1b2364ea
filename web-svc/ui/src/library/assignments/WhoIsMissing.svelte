<!-- "12 of 28 handed in", and the missing people of the audience or of one of its groups. -->
<script lang="ts">
  import { listMissingHandIns, type Collection, type MissingHandIns } from '../../api/library/collections';
  import Notice from '../../components/feedback/Notice.svelte';
  import ProgressBar from '../../components/feedback/ProgressBar.svelte';
  import { formatList } from '../../utilities/format';
  import { m } from '../../paraglide/messages';
  import MissingPeople from '../statistics/attendance/MissingPeople.svelte';
  import Remind from '../statistics/attendance/Remind.svelte';
  import { LatestAnswer } from './latest-answer.svelte';

  const { collection, linkId, canRemind }: { collection: Collection; linkId: string; canRemind: boolean } = $props();

  let chosen = $state('');
  const groups = $derived(collection.shared_with?.groups ?? []);
  const group = $derived(groups.includes(chosen) ? chosen : undefined);
  const hasChoice = $derived(groups.length > 0 && groups.length + (collection.shared_with?.users?.length ?? 0) > 1);
  const answer = new LatestAnswer<MissingHandIns>(() => listMissingHandIns(collection.id, linkId, group));
</script>

{#if answer.error}<Notice error={answer.error} />{/if}
{#if answer.value}
  {const { expected, missing, typed_names } = $derived(answer.value)}
  {#if expected === 0 && !group}
    <p class="muted">{m.desk_nobody_named()}</p>
  {:else}
    {const done = $derived(expected - missing.length)}
    {const label = $derived(m.desk_handed_in({ count: done, total: expected }))}
    <div class="count">
      <strong class="number">{label}</strong>
      <ProgressBar {label} share={done / Math.max(1, expected)} />
      {#if hasChoice}
        <select class="input" aria-label={m.desk_group()} bind:value={chosen}>
          <option value="">{m.desk_all_groups()}</option>
          {#each groups as name (name)}<option value={name}>{name}</option>{/each}
        </select>
      {/if}
    </div>
    {#if missing.length > 0}
      <div>
        <h3>{m.desk_missing()}</h3>
        <MissingPeople people={missing} label={m.desk_missing()} />
        {#if canRemind}<Remind id={collection.id} assignment={linkId} />{/if}
      </div>
    {/if}
    {#if typed_names.length > 0}<p class="muted">{m.desk_typed({ names: formatList(typed_names) })}</p>{/if}
  {/if}
{/if}

<style>
  .count {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2) var(--space-4);
  }

  .count :global(.progress) {
    flex: 0 1 10rem;
  }

  select {
    width: auto;
    max-width: 100%;
  }

  h3 {
    margin-bottom: var(--space-1);
    color: var(--text-muted);
    font-size: var(--text-s);
  }

  p {
    overflow-wrap: anywhere;
  }
</style>
