<script lang="ts" module>
  export type Tab = 'next' | 'chapters' | 'transcript' | 'comments';
</script>

<script lang="ts">
  import { Tabs } from 'bits-ui';
  import type { Video } from '../../../api/video';
  import { loadOrExplain } from '../../../utilities/load-code';
  import { m } from '../../../paraglide/messages';
  import type { PlayerState } from '../../../video/player/player-state.svelte';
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
    /** The panel shows the first of these tabs that it has. */
    wanted: (Tab | null)[];
    /** The discussion, if the video has one. It moves into a tab while the panel is below the description, and for feedback on a hand-in. */
    comments: HTMLElement | undefined;
    isForFeedback: boolean;
    onTab(tab: Tab): void;
    /** Gets the video after its captions have changed. */
    onChange(video: Video): void;
  }
  const { video, player, collection, q, start_s, wanted, comments, isForFeedback, onTab, onChange }: Props = $props();

  /** Zero while the panel is beside the player. */
  let widthBelow_px = $state(0);
  const tabbed = $derived(widthBelow_px > 0 || isForFeedback ? comments : undefined);

  const tabs = $derived([
    { value: 'next', name: m.watch_next() },
    ...(video.chapters.length > 0 ? [{ value: 'chapters', name: m.watch_chapters() }] : []),
    ...(video.captions.length > 0 ? [{ value: 'transcript', name: m.watch_transcript() }] : []),
    ...(tabbed ? [{ value: 'comments', name: m.watch_comments() }] : []),
  ]);
  // Not every video has chapters and captions. The choice stays for the next one.
  const shown = $derived(wanted.find((tab) => tabs.some(({ value }) => value === tab)) ?? 'next');

  /** Moves the element, because a second discussion would lose the drafts when somebody turns a tablet. */
  function takeComments(tab: HTMLElement): () => void {
    const element = tabbed;
    const home = element?.parentElement;
    if (element) tab.append(element);
    return () => element && home?.append(element);
  }
</script>

{#if video.hand_in}
  {#await loadOrExplain(() => import('../../../library/assignments/HandInSteps.svelte')) then loaded}
    {#if loaded}<loaded.default {video} />{/if}
  {/await}
{/if}
<div class="when-below" bind:clientWidth={widthBelow_px}></div>
<Tabs.Root class="watch-tabs" bind:value={() => shown, (value) => onTab(value as Tab)}>
  {#if tabs.length > 1}
    <Tabs.List class="segments" aria-label={m.watch_side()}>
      {#each tabs as { value, name } (value)}<Tabs.Trigger {value}>{name}</Tabs.Trigger>{/each}
    </Tabs.List>
  {:else}
    <h2>{m.watch_next()}</h2>
  {/if}
  <Tabs.Content value="next" tabindex={-1}>
    {#snippet child({ props })}
      <div {...tabs.length > 1 ? props : {}} class="tab"><UpNext {video} {player} {collection} isShown={shown === 'next'} /></div>
    {/snippet}
  </Tabs.Content>
  <Tabs.Content class="tab" value="chapters" tabindex={-1}>{#if shown === 'chapters'}<ChapterList {video} {player} />{/if}</Tabs.Content>
  <Tabs.Content class="tab" value="transcript" tabindex={-1}>{#if shown === 'transcript'}<Transcript {video} {player} {q} {start_s} {onChange} />{/if}</Tabs.Content>
  <Tabs.Content class="tab" value="comments" tabindex={-1}><div class="comments" {@attach takeComments}></div></Tabs.Content>
</Tabs.Root>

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

  :global(.watch-tabs > .tab) {
    display: flex;
    flex: 1;
    flex-direction: column;
    min-height: 0;
  }

  :global(.watch-tabs .tab-head) {
    display: flex;
    flex: none;
    align-items: center;
    gap: var(--space-2);
    min-height: 2.75rem;
    padding: 0.625rem 1rem 0.25rem;
    color: var(--text-muted);
    font-size: var(--text-s);
  }

  :global(.watch-tabs .tab-list) {
    flex: 1;
    padding: 0 0.5rem 0.75rem;
    overflow-y: auto;
    scrollbar-width: thin;
  }

  .comments {
    overflow-y: auto;
    scrollbar-width: thin;
  }

  .comments :global(section) {
    margin: 0;
    padding: var(--space-3) var(--space-4) var(--space-4);
    border: 0;
  }

  @container sheet (min-width: 62.01rem) {
    .when-below {
      display: none;
    }
  }

  @container sheet (max-width: 26rem) {
    :global(.watch-tabs > .segments > *) {
      flex: 1 1 auto;
      padding-inline: var(--space-1);
    }

    :global(.watch-tabs > .segments) {
      flex-wrap: wrap;
    }
  }

  @media (max-width: 39.99rem) {
    :global(.watch-tabs > .segments) {
      margin: var(--space-3) var(--space-4) 0;
    }
  }

  /* The tabs stay below the player, so that people can read the transcript while they watch. */
  @media (max-width: 39.99rem) and (min-height: 30.01rem) and (orientation: portrait) {
    :global(.watch-tabs > .segments) {
      position: sticky;
      /* Above the lengths of videos. */
      z-index: 2;
      top: calc(56.25vw + var(--space-2));
      background: linear-gradient(var(--fill), var(--fill)), var(--surface);
      box-shadow: 0 0 0 var(--space-2) var(--surface);
    }
  }
</style>
