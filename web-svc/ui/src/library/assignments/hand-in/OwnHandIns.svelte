<!-- The videos that the person has handed in. -->
<script lang="ts">
  import type { OwnHandIn } from '../../../api/library/collections';
  import { formatMoment } from '../../../lib/format';
  import { watchPath } from '../../../lib/routing/route';
  import { m } from '../../../paraglide/messages';

  const { handIns }: { handIns: OwnHandIn[] } = $props();
</script>

<section class="panel">
  <h2>{m.desk_own_hand_ins()}</h2>
  <ul>
    {#each handIns as { id, file_name, assignment, created_at } (id)}
      <li>
        <a href={watchPath(id)}>{file_name || m.shell_untitled()}</a>
        <span class="muted">{[assignment, formatMoment(created_at)].filter(Boolean).join(' · ')}</span>
      </li>
    {/each}
  </ul>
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
