<script lang="ts" module>
  import type { SeenVideo } from '../../api/library/watching';

  /** Kept between two uses, so that the list does not grow while somebody looks at it. */
  let lastSeen: SeenVideo[] = [];
</script>

<script lang="ts">
  import { History, Search } from 'lucide';
  import { on } from 'svelte/events';
  import { thumbnailUrl } from '../../api/video';
  import { isTooLong, listHistory, searchVideos, type FoundVideo } from '../../api/library/watching';
  import Icon from '../../components/Icon.svelte';
  import { formatDuration } from '../../utilities/format';
  import { channelPath, collectionPath, searchPath, watchPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import { coverUrl } from '../../api/library/collections';
  import Avatar from '../../components/Avatar.svelte';
  import { findSources, type Sources } from './found-sources';
  import { hitsOf, type Hit } from './hits';
  import Marked from './Marked.svelte';
  import { markMatched, textFilter } from './marked-words';
  import { forgetSearches, recentSearches, rememberSearch } from './recent-searches';

  interface Props {
    /** The typed text. If it is empty, the list shows recent searches. */
    q: string;
    field: HTMLInputElement;
    onClose(): void;
    /** Called when somebody follows a suggestion. */
    onChoose(): void;
  }
  const { q, field, onClose, onChoose }: Props = $props();

  const TYPING_MS = 150;
  const VIDEOS = 6;
  const SOURCES = 2;
  const SEEN_VIDEOS = 3;
  const id = $props.id();

  let recent = $state.raw(recentSearches());
  let seen = $state.raw(lastSeen);
  let found: ({ q: string; items: FoundVideo[] } & Sources) | null = $state.raw(null);
  let active = $state(-1);
  let panel: HTMLElement | undefined = $state();

  $effect(() => {
    if (!session.user) return;
    const abort = new AbortController();
    listHistory({ limit: SEEN_VIDEOS }, abort.signal).then(({ items }) => (seen = lastSeen = items), () => {});
    return () => abort.abort();
  });

  // Earlier results stay until there are new ones, so that the list does not flicker.
  $effect(() => {
    const words = q;
    active = -1;
    if (!words || isTooLong(words)) {
      found = null;
      return;
    }
    const abort = new AbortController();
    const timer = setTimeout(() => {
      Promise.all([searchVideos({ q: words, limit: VIDEOS, sentences: 1 }, abort.signal), findSources(words, SOURCES, abort.signal)]).then(
        ([{ items }, sources]) => {
          if (!abort.signal.aborted) found = { q: words, items, ...sources };
        },
        () => {},
      );
    }, TYPING_MS);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  });

  // The focus stays in the field, which names the active option to screen readers.
  $effect(() => on(field, 'keydown', steer));
  $effect(() => {
    void found;
    const option = options()[active];
    for (const other of options()) other.setAttribute('aria-selected', String(other === option));
    if (option) field.setAttribute('aria-activedescendant', option.id);
    else field.removeAttribute('aria-activedescendant');
    option?.scrollIntoView({ block: 'nearest' });
    return () => field.removeAttribute('aria-activedescendant');
  });

  function options(): HTMLElement[] {
    return [...(panel?.querySelectorAll<HTMLElement>('[role=option]') ?? [])];
  }

  function steer(event: KeyboardEvent): void {
    const all = options();
    if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
      // One step beyond the ends is the field itself.
      const steps = all.length + 1;
      active = ((active + 1 + (event.key === 'ArrowDown' ? 1 : steps - 1)) % steps) - 1;
    } else if (event.key === 'Enter' && all[active]) {
      all[active]?.click();
    } else if (event.key === 'Escape') {
      onClose();
    } else {
      return;
    }
    event.preventDefault();
  }

  /** The best sentence or slide, or else a chapter, unless the title already says why the video is there. */
  function hitOf(item: FoundVideo, words: string): Hit | undefined {
    return textFilter(words)(item.video.title) ? undefined : hitsOf(item, words).at(-1);
  }

  function choose(event: MouseEvent): void {
    if (!(event.target instanceof Element) || !event.target.closest('a')) return;
    if (q) rememberSearch(q);
    onChoose();
  }

  function forget(): void {
    forgetSearches();
    recent = [];
    field.focus();
  }
</script>

{#snippet picture(src: string | null)}
  <span class="picture">{#if src}<img {src} alt="" />{/if}</span>
{/snippet}

<!-- The field keeps the focus when somebody clicks here. The clicks are those of links. -->
<!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_static_element_interactions -->
<div class="suggest" bind:this={panel} onmousedown={(event) => event.preventDefault()} onclick={choose}>
  <div id="search-suggestions" role="listbox" aria-label={m.search_suggestions()}>
    {#if q}
      {#each found?.channels ?? [] as channel (channel.handle)}
        <a class="menu-item" role="option" aria-selected="false" tabindex="-1" id={`${id}-@${channel.handle}`} href={channelPath(channel.handle)}>
          <span class="face"><Avatar name={channel.name} picture={channel.picture} /></span>
          <span class="text"><span class="line">{channel.name}</span><small class="line">@{channel.handle}</small></span>
        </a>
      {/each}
      {#each found?.collections ?? [] as collection (collection.id)}
        <a class="menu-item" role="option" aria-selected="false" tabindex="-1" id={`${id}-${collection.id}`} href={collectionPath(collection.id)}>
          {@render picture(coverUrl(collection))}
          <span class="text"><span class="line">{collection.title}</span><small class="line">{m.channels_collection()}</small></span>
        </a>
      {/each}
      {#each found?.items ?? [] as item (item.video.id)}
        {const hit = $derived(hitOf(item, found?.q ?? q))}
        <a
          class="menu-item"
          role="option"
          aria-selected="false"
          tabindex="-1"
          id={`${id}-${item.video.id}`}
          href={hit?.path ?? watchPath(item.video.id)}
        >
          {@render picture(hit?.picture ?? thumbnailUrl(item.video.playback))}
          <span class="text">
            <span class="line"><Marked parts={markMatched(item.video.title || m.shell_untitled(), item.matched_words)} /></span>
            {#if hit}<small class="line"><span class="number">{formatDuration(hit.start_ms)}</span> <Marked parts={hit.parts} /></small>{/if}
          </span>
        </a>
      {/each}
      <a class="menu-item" role="option" aria-selected="false" tabindex="-1" id={`${id}-all`} href={searchPath(q)}>
        <Icon icon={Search} /><span class="line">{isTooLong(q) ? m.search_too_long() : m.search_all_results({ q })}</span>
      </a>
    {:else}
      {#if recent.length > 0}
        <div role="group" aria-labelledby={`${id}-recent`}>
          <div class="menu-heading" id={`${id}-recent`}>{m.search_recent()}</div>
          {#each recent as earlier, i (earlier)}
            <a class="menu-item" role="option" aria-selected="false" tabindex="-1" id={`${id}-recent-${i}`} href={searchPath(earlier)}>
              <Icon icon={History} /><span class="line">{earlier}</span>
            </a>
          {/each}
        </div>
      {/if}
      {#if seen.length > 0}
        <div role="group" aria-labelledby={`${id}-seen`}>
          <div class="menu-heading" id={`${id}-seen`}>{m.search_watched()}</div>
          {#each seen as { video } (video.id)}
            <a class="menu-item" role="option" aria-selected="false" tabindex="-1" id={`${id}-${video.id}`} href={watchPath(video.id)}>
              {@render picture(thumbnailUrl(video.playback))}<span class="line">{video.title || m.shell_untitled()}</span>
            </a>
          {/each}
        </div>
      {/if}
    {/if}
  </div>
  {#if !q}
    <div class="suggest-foot">
      {m.search_start_hint()}
      {#if recent.length > 0}<button class="link-button" type="button" onclick={forget}>{m.search_forget_recent()}</button>{/if}
    </div>
  {/if}
</div>

<style>
  .picture {
    flex: none;
    width: 3rem;
    overflow: hidden;
    border-radius: 5px;
    background: var(--fill-strong);
    aspect-ratio: 16 / 9;
  }

  .face {
    display: grid;
    flex: none;
    place-items: center;
    width: 3rem;
  }

  .text {
    min-width: 0;
  }

  .line {
    display: block;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
    unicode-bidi: plaintext;
  }

  .menu-item:global([aria-selected='true']) {
    background: var(--fill-strong);
  }

  .suggest-foot .link-button {
    font-size: inherit;
  }

  @media (max-width: 39.99rem) {
    .suggest {
      position: fixed;
      inset: var(--topbar) 0 0;
      padding-bottom: calc(var(--tabbar) + var(--space-4));
      overflow-y: auto;
      border-radius: 0;
      background: var(--surface);
      box-shadow: none;
    }
  }
</style>
