<!-- The tabs of a collection for the people who manage it. Only used ones appear, so an album has none. -->
<script lang="ts">
  import type { Collection } from '../../api/library/collections';
  import { formatNumber } from '../../utilities/format';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { deskPath, type DeskTab } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import type { OpenCollection } from '../../library/collections/open-collection.svelte';

  interface Props {
    collection: Collection;
    page: OpenCollection;
    chosen: DeskTab | undefined;
  }
  const { collection, page, chosen }: Props = $props();

  interface Tab {
    id: DeskTab | undefined;
    name: string;
    isUsed: boolean;
    /** The number of things that wait for the teacher, and its meaning. */
    waiting?: { count: number; text: string };
  }

  const tabs = $derived.by((): Tab[] => {
    const handIns = collection.unreleased_count;
    const questions = page.questions?.items.length ?? 0;
    const all: Tab[] = [
      { id: undefined, name: m.desk_lessons(), isUsed: true },
      {
        id: 'assignments',
        name: m.desk_assignments(),
        isUsed: page.assignments.length > 0 || handIns > 0,
        waiting: { count: handIns, text: m.desk_waiting({ count: handIns }) },
      },
      {
        id: 'questions',
        name: m.comments_questions(),
        isUsed: Boolean(collection.comment_count) || questions > 0,
        waiting: { count: questions, text: m.desk_open_questions({ count: questions }) },
      },
      { id: 'people', name: m.shell_people(), isUsed: collection.takes_attendance },
    ];
    return all.filter(({ id, isUsed }) => isUsed || id === chosen);
  });

  /** A new entry in the history would load the collection again, and lose the focus. */
  function choose(event: MouseEvent, tab: DeskTab | undefined): void {
    if (event.metaKey || event.ctrlKey || event.shiftKey) return;
    event.preventDefault();
    navigation.replace(deskPath(collection.id, tab));
  }
</script>

{#if tabs.length > 1}
  <nav class="segments" aria-label={m.desk_tabs()}>
    {#each tabs as { id, name, waiting } (name)}
      <a href={deskPath(collection.id, id)} aria-current={id === chosen ? 'page' : undefined} onclick={(event) => choose(event, id)}>
        {name}
        {#if waiting?.count}
          <span class="waiting number" aria-hidden="true" title={waiting.text}>{formatNumber(waiting.count)}</span>
          <span class="visually-hidden">({waiting.text})</span>
        {/if}
      </a>
    {/each}
  </nav>
{/if}

<style>
  nav {
    flex-wrap: wrap;
    max-width: 36rem;
    margin-bottom: var(--space-5);
  }

  .waiting {
    color: var(--accent);
  }

  @container sheet (max-width: 40rem) {
    a {
      padding-inline: var(--space-2);
    }
  }
</style>
