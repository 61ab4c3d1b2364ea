<script lang="ts">
  import Icon from '../components/Icon.svelte';
  import { navigation } from '../lib/navigation.svelte';
  import { session } from '../lib/session.svelte';
  import { m } from '../paraglide/messages';
  import LegalLink from '../site/LegalLink.svelte';
  import { places, type Place } from './places';

  const { main, administration } = $derived(places());

  /** If this code does not arrive, the list of collections still has the pinned ones. */
  const loadPinned = () => import('../collections/Pinned.svelte').catch(() => null);
</script>

{#snippet link(place: Place)}
  <a class="nav-item" href={place.path} aria-current={navigation.route.page === place.page ? 'page' : undefined}>
    <Icon icon={place.icon} /><span class="label">{place.name}</span>
  </a>
{/snippet}

<nav class="sidebar" aria-label={m.shell_main_menu()}>
  {#each main as place (place.page)}{@render link(place)}{/each}
  {#if session.user}
    {#await loadPinned() then pinned}
      {#if pinned}<pinned.default />{/if}
    {/await}
  {/if}
  {#if administration.length > 0}
    <p class="nav-heading">{m.shell_administration()}</p>
    {#each administration as place (place.page)}{@render link(place)}{/each}
  {/if}
  <LegalLink />
</nav>
