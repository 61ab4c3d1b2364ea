<script lang="ts">
  import type { Video } from '../../../api/video';
  import { followStoryboard, type Storyboard } from '../../../video/cards/storyboard';
  import StoryboardFrame from '../../../video/cards/StoryboardFrame.svelte';
  import { formatDuration } from '../../../utilities/format';
  import { watchPath } from '../../../utilities/routing/route';
  import { m } from '../../../paraglide/messages';
  import { chapterAt } from '../../../video/player/chapters';
  import type { PlayerState } from '../../../video/player/player-state.svelte';
  import { jumpTo } from './jump';

  interface Props {
    video: Video;
    player: PlayerState;
  }
  const { video, player }: Props = $props();

  /** The first frames of a chapter often belong to a transition. */
  const INTO_CHAPTER_S = 2;

  let storyboard: Storyboard | null = $state.raw(null);
  const address = $derived(video.playback?.storyboard);
  const current = $derived(chapterAt(video.chapters, player.time_s));

  $effect(() => (address ? followStoryboard(address, (loaded) => (storyboard = loaded)) : undefined));
</script>

<div class="tab-head">{m.watch_chapter_count({ count: video.chapters.length })}</div>
<ol class="tab-list">
  {#each video.chapters as chapter (chapter.start_ms)}
    {const start_s = $derived(chapter.start_ms / 1000)}
    {const frame = $derived(storyboard?.frames.findLast((one) => one.start_s <= start_s + INTO_CHAPTER_S))}
    <li>
      <a
        class="video-line"
        href={watchPath(video.id, start_s)}
        aria-current={chapter === current ? 'true' : undefined}
        onclick={(event) => jumpTo(event, player, start_s)}
      >
        <span class="thumb">{#if storyboard && frame}<StoryboardFrame {storyboard} {frame} />{/if}</span>
        <span>
          <span class="title">{chapter.title}</span>
          <span class="muted number">{formatDuration(chapter.start_ms)}</span>
        </span>
      </a>
    </li>
  {/each}
</ol>

<style>
  .video-line {
    grid-template-columns: 7rem minmax(0, 1fr);
    align-items: center;
  }

  .video-line[aria-current] {
    background: var(--accent-soft);
  }
</style>
