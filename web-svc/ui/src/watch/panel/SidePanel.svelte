<script lang="ts" module>
  export type Tab = 'next' | 'chapters' | 'transcript';
</script>

<script lang="ts">
  import { Tabs } from 'bits-ui';
  import type { Video } from '../../api/video';
  import { m } from '../../paraglide/messages';
  import type { PlayerState } from '../../player/player-state.svelte';
  import ChapterList from './ChapterList.svelte';
  import Transcript from './Transcript.svelte';
  import UpNext from './UpNext.svelte';

  interface Props {
    video: Video;
    player: PlayerState;
    /** The collection through which the person came. */
    collection: string | undefined;
    /** Words to mark in the transcript. */
    q: string | undefined;
    start_s?: number;
    /** The tab that the person wants. */
    tab: Tab;
    onTab(tab: Tab): void;
    /** Gets the video after its captions have changed. */
    onChange(video: Video): void;
  }
  const { video, player, collection, q, start_s, tab, onTab, onChange }: Props = $props();

  const tabs = $derived([
    { value: 'next', name: m.watch_next() },
    ...(video.chapters.length > 0 ? [{ value: 'chapters', name: m.watch_chapters() }] : []),
    ...(video.captions.length > 0 ? [{ value: 'transcript', name: m.watch_transcript() }] : []),
  ]);
  // Not every video has chapters and captions. The choice stays for the next one.
  const shown = $derived(tabs.some(({ value }) => value === tab) ? tab : 'next');
</script>

{#if tabs.length > 1}
  <Tabs.Root class="watch-tabs" value={shown} onValueChange={(value) => onTab(value as Tab)}>
    <Tabs.List class="segments" aria-label={m.watch_side()}>
      {#each tabs as { value, name } (value)}<Tabs.Trigger {value}>{name}</Tabs.Trigger>{/each}
    </Tabs.List>
    <Tabs.Content class="tab" value="next" tabindex={-1}><UpNext {video} {player} {collection} isShown={shown === 'next'} /></Tabs.Content>
    <Tabs.Content class="tab" value="chapters" tabindex={-1}>{#if shown === 'chapters'}<ChapterList {video} {player} />{/if}</Tabs.Content>
    <Tabs.Content class="tab" value="transcript" tabindex={-1}>{#if shown === 'transcript'}<Transcript {video} {player} {q} {start_s} {onChange} />{/if}</Tabs.Content>
  </Tabs.Root>
{:else}
  <h2>{m.watch_next()}</h2>
  <div class="tab"><UpNext {video} {player} {collection} isShown /></div>
{/if}

<style>
  h2 {
    padding: var(--space-3) var(--space-4) 0;
    font-size: var(--text-l);
  }

  /* The elements of bits-ui get no classes of this component. */
  :global(.watch-tabs) {
    display: flex;
    flex: 1;
    flex-direction: column;
    min-height: 0;
  }

  :global(.watch-tabs > .segments) {
    flex: none;
    margin: 0.625rem 0.625rem 0;
  }

  .tab,
  :global(.watch-tabs > .tab) {
    display: flex;
    flex: 1;
    flex-direction: column;
    min-height: 0;
  }

  :global(.watch-tabs .tab-head),
  .tab :global(.tab-head) {
    display: flex;
    flex: none;
    align-items: center;
    gap: var(--space-2);
    min-height: 2.75rem;
    padding: 0.625rem 1rem 0.25rem;
    color: var(--text-muted);
    font-size: var(--text-s);
  }

  :global(.watch-tabs .tab-list),
  .tab :global(.tab-list) {
    flex: 1;
    padding: 0 0.5rem 0.75rem;
    overflow-y: auto;
    scrollbar-width: thin;
  }

  @media (max-width: 39.99rem) {
    /* The tabs stay below the player, so that people can read the transcript while they watch. */
    :global(.watch-tabs > .segments) {
      position: sticky;
      /* Above the lengths of videos. */
      z-index: 2;
      top: calc(56.25vw + var(--space-2));
      margin: var(--space-3) var(--space-4) 0;
      background: linear-gradient(var(--fill), var(--fill)), var(--surface);
      box-shadow: 0 0 0 var(--space-2) var(--surface);
    }
  }
</style>
