<script lang="ts">
  import { Users } from 'lucide';
  import { untrack } from 'svelte';
  import { listChannels, type Channel } from '../../api/library/channels';
  import { session } from '../../api/session.svelte';
  import { pageTitle } from '../../components/branding/site.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import { m } from '../../paraglide/messages';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import LoadMore from '../../video/lists/LoadMore.svelte';
  import { PagedList } from '../../video/lists/paged-list.svelte';
  import ChannelCard from './ChannelCard.svelte';
  import './sources.css';

  const PAGE_CHANNELS = 60;

  const all = $derived(session.isAdmin);
  const list = $derived(session.settled ? navigation.keep(`channels ${all}`, createList) : null);
  $effect(() => {
    const opened = list;
    return untrack(() => opened?.open());
  });

  function createList(): PagedList<Channel> {
    return new PagedList(
      (cursor, signal) => listChannels({ all, cursor, limit: PAGE_CHANNELS }, signal),
      (channel) => channel.handle,
    );
  }
</script>

<svelte:head><title>{pageTitle(m.channels_title())}</title></svelte:head>

<div class="section-head"><h1>{m.channels_title()}</h1></div>
{#if list?.empty}
  <EmptyState title={m.channels_none()} icon={Users} level={2} />
{:else if list}
  <ul class="sources" aria-busy={list.loading}>
    {#each list.items as channel (channel.handle)}<ChannelCard {channel} />{/each}
  </ul>
  <LoadMore {list} />
{/if}
