<script lang="ts">
  import { CornerUpRight, EllipsisVertical } from 'lucide';
  import type { Snippet } from 'svelte';
  import { authorOf, isLentTo, shownDateOf, type Video } from '../../api/video';
  import { formatDate, formatNumber, formatVideoDate, speakDuration } from '../../utilities/format';
  import { channelPath, watchPath } from '../../utilities/routing/route';
  import { launch } from '../../utilities/routing/launch';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import { withheldUntil } from '../audience/reach';
  import Icon from '../../components/Icon.svelte';
  import Menu, { type MenuEntry } from '../../components/menu/Menu.svelte';
  import CardAudience from './CardAudience.svelte';
  import CardNotes from './CardNotes.svelte';
  import { originOf } from './origin';
  import Thumbnail from './Thumbnail.svelte';

  interface Props {
    video: Video;
    /** The position at which the person stopped watching. */
    position_ms?: number | null;
    /** The level of the title among the headings of the page. */
    level?: 2 | 3;
    /** Actions in the menu beside the title. */
    entries?: MenuEntry[];
    /** True for the first card of a page: its picture loads before the others. */
    urgent?: boolean;
    /** The collection whose page shows the card. */
    collection?: { id: string; is_saved: boolean; can_manage: boolean };
    /** True on the page of the video's channel. */
    isInChannel?: boolean;
    /** Shows below the title. */
    children?: Snippet;
  }
  const { video, position_ms = null, level = 3, entries = [], urgent = false, collection, isInChannel = false, children }: Props = $props();

  const title = $derived(video.title || m.shell_untitled());
  const isAtHome = $derived(collection !== undefined && collection.id === video.collection);
  const isLent = $derived(collection !== undefined && isLentTo(video, collection.id));
  // A handed-in video belongs to the collection's owner, but people look for its sender.
  const origin = $derived(originOf(video));
  const channel = $derived(isInChannel || launch.token ? null : video.channel);
  const person = $derived(session.open || isAtHome || isInChannel || channel ? null : authorOf(video));
  let hovered = $state(false);
</script>

<li class="card" data-video={video.id} onpointerenter={() => (hovered = true)} onpointerleave={() => (hovered = false)}>
  <a class="card-link" href={watchPath(video.id, undefined, undefined, collection?.id)}>
    <span class="picture">
      <Thumbnail {video} {position_ms} {urgent} />
      {#if hovered && video.playback?.storyboard}
        <!-- The home page has no room for this code, and a card works without it. -->
        {#await import('./StoryboardPreview.svelte').catch(() => null) then code}
          {#if code}<code.default storyboard={video.playback.storyboard} />{/if}
        {/await}
      {/if}
    </span>
    <svelte:element this={`h${level}`} class="card-title" title={video.title}>{title}</svelte:element>
    <span class="visually-hidden">{video.live ? '' : speakDuration(video.duration_ms)}</span>
  </a>
  {@render children?.()}
  {#if channel}<p class="channel"><a href={channelPath(channel.handle)}>{channel.name}</a></p>{/if}
  {#if origin}<p class="origin muted">{origin}</p>{/if}
  <CardNotes {video} showsLoan={isLent && Boolean(collection?.can_manage)} />
  <p class="card-meta">
    {#if collection && !collection.is_saved && !isAtHome && !isLent}
      <span class="audience" title={m.collections_shortcut()}><Icon icon={CornerUpRight} /><span class="visually-hidden">{m.collections_shortcut()}</span></span>
    {/if}
    <CardAudience shared={video} isAtHome={isAtHome || isLent} />
    {#if person}<span class="owner">{person}</span>{/if}
    {#if typeof video.views === 'number'}<span class="owner views">{m.channels_views({ count: video.views, shown: formatNumber(video.views) })}</span>{/if}
    <!-- A scheduled video shows the day on which it appears instead. -->
    {#if !withheldUntil(video)}<time datetime={shownDateOf(video)} title={formatDate(shownDateOf(video))}>{formatVideoDate(video)}</time>{/if}
  </p>
  {#if entries.length > 0}
    <div class="more"><Menu label={m.shell_more_about({ title })} {entries}><Icon icon={EllipsisVertical} /></Menu></div>
  {/if}
</li>

<style>
  .picture {
    position: relative;
    display: block;
  }

  /* It lies above the link that covers the card. */
  .channel > a {
    position: relative;
    display: block;
    width: fit-content;
    max-width: 100%;
    padding-block: 0.1875rem;
    overflow: hidden;
    color: var(--text-muted);
    font-size: var(--text-s);
    line-height: 1.125rem;
    text-decoration: none;
    text-overflow: ellipsis;
    white-space: nowrap;
    unicode-bidi: plaintext;
  }

  .channel > a:hover {
    color: var(--text);
    text-decoration: underline;
  }

  .channel + .card-meta {
    margin-top: 0;
  }

  .origin {
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
</style>
