<!-- The beginning of the home page: news for followers, the introduction of the site, and what it features. -->
<script lang="ts">
  import { Rss } from 'lucide';
  import type { Video } from '../../api/video';
  import { site } from '../../components/branding/site.svelte';
  import Icon from '../../components/Icon.svelte';
  import Upcoming from '../../library/channels/Upcoming.svelte';
  import CollectionCard from '../../library/collections/CollectionCard.svelte';
  import { m } from '../../paraglide/messages';
  import { videosPath } from '../../utilities/routing/route';
  import CardRow from '../../video/cards/CardRow.svelte';
  import VideoCard from '../../video/cards/VideoCard.svelte';
  import type { FrontDoorLists } from './front-door';

  const { front, followed, mostWatched }: FrontDoorLists = $props();

  const { name, description, has_about, allow_channels } = $derived(site.current);
  const videos = $derived(front?.featured_videos ?? []);
  const collections = $derived(front?.featured_collections ?? []);
</script>

{#snippet row(title: string, items: Video[])}
  {#if items.length > 0}
    <CardRow {title} count={items.length}>
      {#each items as video (video.id)}<VideoCard {video} />{/each}
    </CardRow>
  {/if}
{/snippet}

{@render row(m.channels_new_from_followed(), followed)}
{#if description}
  <section class="section introduction">
    <h2>{name}</h2>
    <p>{description}</p>
    <div class="chips">
      {#if has_about}<a class="button" href="/about">{m.channels_about()}</a>{/if}
      {#if allow_channels}<a class="button" href="/channels">{m.channels_title()}</a>{/if}
      <a class="button quiet" href="/feed.xml" type="application/rss+xml"><Icon icon={Rss} />{m.channels_feed()}</a>
    </div>
    {#if front?.tags.length}
      <ul class="chips tags" aria-label={m.watch_tags()}>
        {#each front.tags as tag (tag)}<li><a class="chip" href={videosPath({ tag })}>{tag}</a></li>{/each}
      </ul>
    {/if}
  </section>
{:else if allow_channels}
  <p class="section"><a class="button" href="/channels">{m.channels_title()}</a></p>
{/if}
<Upcoming streams={front?.upcoming ?? []} />
{#if videos.length + collections.length > 0}
  <CardRow title={m.channels_featured()} count={videos.length + collections.length}>
    {#each videos as video (video.id)}<VideoCard {video} />{/each}
    {#each collections as collection (collection.id)}<CollectionCard {collection} level={3} />{/each}
  </CardRow>
{/if}
{@render row(m.channels_most_watched(), mostWatched)}

<style>
  .introduction {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-3);
    overflow-wrap: anywhere;
  }

  h2 {
    font-size: var(--text-3xl);
  }

  p {
    max-width: 48rem;
    color: var(--text-muted);
    font-size: var(--text-l);
  }

  /* One line that scrolls, so that the videos stay in view on a phone. */
  .tags {
    flex-wrap: nowrap;
    margin-inline: calc(-1 * var(--space-1));
    padding: var(--space-1);
    overflow-x: auto;
    scrollbar-width: thin;
  }

  .tags > li {
    flex: none;
  }

  .chip {
    text-decoration: none;
  }
</style>
