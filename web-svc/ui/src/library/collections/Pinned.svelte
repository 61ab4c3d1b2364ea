<script lang="ts">
  import { Layers } from 'lucide';
  import { onMount } from 'svelte';
  import { coverUrl } from '../../api/library/collections';
  import Icon from '../../components/Icon.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { collectionPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import { pins } from './pins.svelte';

  const current = $derived(navigation.route.page === 'collection' ? navigation.route.id : null);

  onMount(() => void pins.load());
</script>

{#if pins.items.length > 0}
  <p class="nav-heading">{m.collections_pinned()}</p>
  {#each pins.items as collection (collection.id)}
    {@const cover = coverUrl(collection)}
    <a class="nav-item" href={collectionPath(collection.id)} aria-current={collection.id === current ? 'page' : undefined}>
      {#if cover}<img src={cover} alt="" loading="lazy" />{:else}<Icon icon={Layers} />{/if}
      <span class="label">{collection.title}</span>
    </a>
  {/each}
{/if}

<style>
  img {
    flex: none;
    width: 1.25rem;
    height: 1.25rem;
    border-radius: 5px;
    object-fit: cover;
  }

  @container sidebar (max-width: 120px) {
    a {
      display: none;
    }
  }
</style>
