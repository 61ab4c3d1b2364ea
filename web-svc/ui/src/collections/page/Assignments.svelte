<!-- The hand-in links that a collection shows to its audience, and the person's own hand-ins. -->
<script lang="ts">
  import { Inbox } from 'lucide';
  import type { Collection } from '../../api/collections';
  import Icon from '../../components/Icon.svelte';
  import OwnHandIns from '../../hand-in/OwnHandIns.svelte';
  import { formatMoment } from '../../lib/format';
  import { m } from '../../paraglide/messages';

  const { collection }: { collection: Collection } = $props();
  const { listed_hand_in_links: links = [], own_hand_ins } = $derived(collection);
</script>

{#if links.length > 0 || own_hand_ins}
  <div class="assignments">
    {#each links as { name, path, expires_at } (path)}
      <div class="notice">
        <Icon icon={Inbox} />
        <div>
          <strong>{name ?? m.hand_in_title()}</strong>
          <p>{m.hand_in_until({ time: formatMoment(expires_at) })}</p>
        </div>
        <a class="button" href={path}>{m.collections_hand_in_open()}</a>
      </div>
    {/each}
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
