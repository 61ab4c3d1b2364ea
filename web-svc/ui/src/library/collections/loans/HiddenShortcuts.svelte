<!-- Tells the editors about shortcuts that the audience does not see, and offers to lend these videos. -->
<script lang="ts">
  import { EyeOff } from 'lucide';
  import type { Collection } from '../../../api/library/collections';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { m } from '../../../paraglide/messages';
  import { lendInPlace } from '../entry-actions';
  import type { OpenCollection } from '../open-collection.svelte';

  const { collection, page }: { collection: Collection; page: OpenCollection } = $props();

  const lending = new Attempt();
  const hidden = $derived(page.videos?.items.filter((video) => video.hidden_from_audience) ?? []);
  const own = $derived(hidden.filter((video) => video.can_manage));
</script>

{#if hidden.length > 0}
  <div class="notice warning">
    <Icon icon={EyeOff} />
    <div>
      <strong>{m.loans_hidden({ count: hidden.length })}</strong>
      <p>{m.loans_hidden_hint()} {own.length < hidden.length ? m.loans_ask_owner() : ''}</p>
      {#if lending.error}<Notice error={lending.error} />{/if}
    </div>
    {#if own.length > 0}
      <button
        class="button"
        type="button"
        disabled={lending.busy}
        onclick={() => void lending.run(() => lendInPlace(own, collection, page))}
      >
        {m.loans_lend_count({ count: own.length })}
      </button>
    {/if}
  </div>
{/if}

<style>
  .notice {
    margin-bottom: var(--space-5);
  }
</style>
