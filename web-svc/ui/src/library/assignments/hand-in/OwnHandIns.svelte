<!-- The videos that the person has handed in, the latest first. -->
<script lang="ts">
  import type { OwnHandIn } from '../../../api/library/collections';
  import { formatMoment } from '../../../utilities/format';
  import { watchPath } from '../../../utilities/routing/route';
  import { m } from '../../../paraglide/messages';
  import ShortList from '../ShortList.svelte';

  const { handIns }: { handIns: OwnHandIn[] } = $props();
</script>

<section class="panel">
  <h2>{m.desk_own_hand_ins()}</h2>
  <ShortList items={handIns.toReversed()} first={3}>
    {#snippet children(shown)}
      <ul>
        {#each shown as { id, file_name, assignment, created_at, is_replaced } (id)}
          <li>
            <a href={watchPath(id)}>{file_name || m.shell_untitled()}</a>
            <span class="muted">
              {[assignment, formatMoment(created_at), is_replaced && m.desk_replaced()].filter(Boolean).join(' · ')}
            </span>
          </li>
        {/each}
      </ul>
    {/snippet}
  </ShortList>
</section>

<style>
  h2 {
    font-size: 1rem;
  }

  li {
    margin-top: var(--space-2);
    overflow-wrap: anywhere;
  }
</style>
