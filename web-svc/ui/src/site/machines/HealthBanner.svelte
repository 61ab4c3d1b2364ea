<script lang="ts">
  import { untrack } from 'svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { health, needsAttention } from './health.svelte';

  /** The page and its pictures load first. */
  const FIRST_MS = 1_500;
  const INTERVAL_MS = 60_000;

  /** The Machines page asks by itself, and its heading says the same. */
  const isWanted = $derived(navigation.route.page !== 'machines');
  const summary = $derived(health.refusal ? undefined : health.current?.summary);
  const trouble = $derived(summary && needsAttention(summary) ? summary : null);

  /** The texts load only if there is something to say. */
  const loadNotice = () => import('./FindingNotice.svelte').catch(() => null);

  $effect(() => (isWanted && !untrack(() => health.refusal) ? health.follow(FIRST_MS, INTERVAL_MS) : undefined));
</script>

{#if isWanted && trouble}
  {#await loadNotice() then notice}
    {#if notice}<div class="banner" role="status"><notice.default finding={trouble} linked /></div>{/if}
  {/await}
{/if}

<style>
  .banner {
    margin-bottom: var(--space-5);
  }

  /* On phones, the page of a video has no padding. */
  @media (max-width: 39.99rem) {
    .banner:has(:global(~ .watch)) {
      margin: var(--space-2);
    }
  }
</style>
