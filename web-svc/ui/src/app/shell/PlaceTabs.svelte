<!-- Links to the other pages of the same entry in the sidebar. -->
<script lang="ts">
  import type { Route } from '../../utilities/routing/route';
  import { places } from './places';

  const { page }: { page: Route['page'] } = $props();

  const place = $derived(places().main.find(({ tabs = [] }) => tabs.some((tab) => tab.page === page)));
</script>

{#if place?.tabs}
  <nav aria-label={place.name}>
    {#each place.tabs as tab (tab.page)}
      <a href={tab.path} aria-current={tab.page === page ? 'page' : undefined}>{tab.name}</a>
    {/each}
  </nav>
{/if}

<style>
  nav {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--space-4);
    margin-block: calc(-1 * var(--space-3)) var(--space-4);
    box-shadow: inset 0 -1px var(--line);
  }

  a {
    display: flex;
    align-items: center;
    min-height: 2.75rem;
    padding-bottom: 2px;
    color: var(--text-muted);
    font-weight: 600;
    text-decoration: none;
  }

  a:hover {
    color: var(--text);
  }

  a[aria-current] {
    padding-bottom: 0;
    border-bottom: 2px solid var(--accent);
    color: var(--text);
  }

  @media (min-width: 40rem) {
    nav {
      column-gap: var(--space-6);
    }
  }
</style>
