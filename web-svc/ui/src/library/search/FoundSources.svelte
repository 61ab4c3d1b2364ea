<script lang="ts">
  import { Layers } from 'lucide';
  import { coverUrl, shownCount } from '../../api/library/collections';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import { collectionPath } from '../../utilities/routing/route';
  import ChannelCard from '../channels/ChannelCard.svelte';
  import '../channels/sources.css';
  import type { Sources } from './found-sources';

  const { channels, collections }: Sources = $props();
</script>

<ul class="sources" aria-label={m.channels_found()}>
  {#each channels as channel (channel.handle)}<ChannelCard {channel} />{/each}
  {#each collections as collection (collection.id)}
    {const cover = $derived(coverUrl(collection))}
    <li>
      <a class="source" href={collectionPath(collection.id)}>
        <span class="thumb">
          {#if cover}<img src={cover} alt="" />{:else}<span class="soon"><Icon icon={Layers} /></span>{/if}
        </span>
        <span>
          <strong>{collection.title}</strong>
          <span class="muted">{m.channels_collection()} · {m.collections_count({ count: shownCount(collection) })}</span>
        </span>
      </a>
    </li>
  {/each}
</ul>
