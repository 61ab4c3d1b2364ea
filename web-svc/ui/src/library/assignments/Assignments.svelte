<!-- The tab with the assignments of a collection: the open ones, then the closed ones. Those nearest to today come first. -->
<script lang="ts">
  import { Inbox } from 'lucide';
  import { onMount } from 'svelte';
  import type { Collection, HandInLink } from '../../api/library/collections';
  import { isAhead } from '../../api/video';
  import type { OpenCollection } from '../collections/open-collection.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import { repeat } from '../../utilities/repeat';
  import { m } from '../../paraglide/messages';
  import Assignment from './Assignment.svelte';
  import { byDate, titleOf } from './assignment-texts';
  import HandIns from './HandIns.svelte';

  interface Props {
    collection: Collection;
    page: OpenCollection;
  }
  const { collection, page }: Props = $props();

  /** Hand-ins arrive while the class looks at the QR code. */
  const REFRESH_MS = 15_000;
  const SHOWN_AT_FIRST = 5;
  const SHOWN_STEP = 50;
  /** Each unfolded assignment costs two requests per refresh. */
  const UNFOLDED_OPEN_MAX = 2;

  let search = $state('');
  const limits = $state({ open: SHOWN_AT_FIRST, closed: SHOWN_AT_FIRST });

  const wanted = $derived(search.trim().toLowerCase());
  const found = $derived(page.assignments.filter((one) => titleOf(one).toLowerCase().includes(wanted)).sort(byDate));
  const open = $derived(found.filter(({ expires_at }) => isAhead(expires_at)));
  const closed = $derived(found.filter((one) => !open.includes(one)).reverse());
  const unfolded = $derived(wanted ? [] : [...open.slice(0, UNFOLDED_OPEN_MAX), closed[0]]);
  /** It is always in sight, so that a teacher finds the assignment that they have just set. */
  const newest = $derived(page.assignments.at(-1));
  /** One list for both parts, so that an assignment keeps its open dialog when its date passes. */
  const rows = $derived([...rowsOf('open', open), ...rowsOf('closed', closed)]);

  function rowsOf(part: keyof typeof limits, all: HandInLink[]) {
    const shown = all.filter((one, place) => place < limits[part] || one === newest);
    return shown.map((assignment) => ({ assignment, part, hiddenAfter: assignment === shown.at(-1) ? all.length - shown.length : 0 }));
  }

  onMount(() =>
    repeat(
      () => REFRESH_MS,
      async () => {
        if (!document.hidden) await page.load();
      },
    ),
  );
</script>

<div class="assignments">
  {#if page.assignments.length > SHOWN_AT_FIRST || search}
    <input class="input" type="search" aria-label={m.desk_search()} placeholder={m.desk_search()} bind:value={search} />
  {/if}
  {#each rows as { assignment, part, hiddenAfter } (assignment.id)}
    <Assignment {assignment} {collection} {page} isRecent={unfolded.includes(assignment)} />
    {#if hiddenAfter > 0}
      <button class="link-button" type="button" onclick={() => (limits[part] += SHOWN_STEP)}>
        {m.desk_show_more({ count: hiddenAfter })}
      </button>
    {/if}
  {/each}
  {#if wanted && found.length === 0}
    <p class="muted" role="status">{m.desk_none_found()}</p>
  {:else if found.length === 0 && collection.unreleased_count === 0}
    <EmptyState title={m.desk_no_assignments()} icon={Inbox} level={2}><p>{m.desk_no_assignments_hint()}</p></EmptyState>
  {/if}
  {#if collection.unreleased_count > 0}<HandIns assignment={null} {collection} {page} />{/if}
</div>

<style>
  .assignments {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-6);
  }

  button {
    justify-self: start;
    min-height: 2rem;
  }

  input {
    max-width: 22rem;
  }
</style>
