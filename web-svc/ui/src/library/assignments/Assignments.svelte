<!-- The tab with the assignments of a collection, the latest date first. -->
<script lang="ts">
  import { Inbox } from 'lucide';
  import { onMount } from 'svelte';
  import type { Collection } from '../../api/library/collections';
  import { isAhead } from '../../api/video';
  import type { OpenCollection } from '../collections/open-collection.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import { repeat } from '../../lib/repeat';
  import { m } from '../../paraglide/messages';
  import Assignment from './Assignment.svelte';
  import HandIns from './HandIns.svelte';

  interface Props {
    collection: Collection;
    page: OpenCollection;
  }
  const { collection, page }: Props = $props();

  /** Hand-ins arrive while the class looks at the QR code. */
  const REFRESH_MS = 15_000;

  const assignments = $derived(page.assignments.toSorted((a, b) => Date.parse(b.expires_at) - Date.parse(a.expires_at)));
  const lastOver = $derived(assignments.find(({ expires_at }) => !isAhead(expires_at)));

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
  {#each assignments as assignment (assignment.id)}
    <Assignment {assignment} {collection} {page} isRecent={isAhead(assignment.expires_at) || assignment === lastOver} />
  {:else}
    {#if collection.unreleased_count === 0}
      <EmptyState title={m.desk_no_assignments()} icon={Inbox} level={2}><p>{m.desk_no_assignments_hint()}</p></EmptyState>
    {/if}
  {/each}
  {#if collection.unreleased_count > 0}<HandIns assignment={null} {collection} {page} />{/if}
</div>

<style>
  .assignments {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-8);
  }
</style>
