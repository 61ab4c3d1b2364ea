<script lang="ts">
  import { Layers } from 'lucide';
  import { onMount } from 'svelte';
  import { coverUrl } from '../../api/library/collections';
  import Icon from '../../components/Icon.svelte';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { channelPath, collectionPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';
  import Avatar from '../../components/Avatar.svelte';
  import { site } from '../../components/branding/site.svelte';
  import { follows } from '../channels/follows.svelte';
  import { pins } from './pins.svelte';

  const current = $derived(navigation.route.page === 'collection' ? navigation.route.id : null);
  const currentHandle = $derived(navigation.route.page === 'channel' ? navigation.route.handle : null);

  onMount(() => {
    void pins.load();
    if (site.current.allow_channels) void follows.load();
  });
</script>

{#if pins.items.length + follows.items.length > 0}
  <p class="nav-heading">{m.channels_following()}</p>
  {#each follows.items as { handle, name, picture } (handle)}
    <a class="nav-item" href={channelPath(handle)} aria-current={handle === currentHandle ? 'page' : undefined}>
      <Avatar {name} {picture} /><span class="label">{name}</span>
    </a>
  {/each}
  {#each pins.items as collection (collection.id)}
    {const cover = $derived(coverUrl(collection))}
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

  a > :global(.avatar) {
    width: 1.25rem;
    height: 1.25rem;
    font-size: 0.5rem;
  }

  @container sidebar (max-width: 120px) {
    a {
      display: none;
    }
  }
</style>
