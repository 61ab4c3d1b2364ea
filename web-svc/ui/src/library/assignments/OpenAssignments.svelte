<!-- The assignments that a collection shows to its audience, and the person's own hand-ins. -->
<script lang="ts">
  import { CircleCheck, Inbox } from 'lucide';
  import type { Collection } from '../../api/library/collections';
  import Icon from '../../components/Icon.svelte';
  import OwnHandIns from './hand-in/OwnHandIns.svelte';
  import { m } from '../../paraglide/messages';
  import { byDate, describeDate, titleOf } from './assignment-texts';
  import ShortList from './ShortList.svelte';

  const { collection }: { collection: Collection } = $props();

  const { listed_hand_in_links: links = [], own_hand_ins } = $derived(collection);
  const toDoFirst = $derived(
    links.toSorted((a, b) => Number(a.has_own_hand_in ?? false) - Number(b.has_own_hand_in ?? false) || byDate(a, b)),
  );
</script>

{#if links.length > 0 || own_hand_ins}
  <div class="assignments">
    <ShortList items={toDoFirst} first={3}>
      {#snippet children(shown)}
        {#each shown as link (link.path)}
          <div class="notice">
            <Icon icon={link.has_own_hand_in ? CircleCheck : Inbox} />
            <div>
              <strong>{titleOf(link)}</strong>
              <p>{describeDate(link)}</p>
            </div>
            <a class="button" href={link.path}>{link.has_own_hand_in ? m.hand_in_more() : m.desk_hand_in()}</a>
          </div>
        {/each}
      {/snippet}
    </ShortList>
    {#if own_hand_ins}<OwnHandIns handIns={own_hand_ins} />{/if}
  </div>
{/if}

<style>
  .assignments {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-3);
    margin-bottom: var(--space-5);
    overflow-wrap: anywhere;
  }
</style>
