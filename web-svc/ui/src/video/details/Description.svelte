<script lang="ts">
  import { MediaQuery } from 'svelte/reactivity';
  import type { Video } from '../../api/video';
  import Clamp from '../../components/Clamp.svelte';
  import { splitDescription } from './description-parts';

  interface Props {
    video: Pick<Video, 'description' | 'duration_ms'>;
    /** Only the description of a video has times. */
    onTime?(time_s: number): void;
  }
  const { video, onTime }: Props = $props();

  const parts = $derived(splitDescription(video.description, video.duration_ms ?? null));
  const isPhone = new MediaQuery('max-width: 39.99rem');

  function jump(event: MouseEvent, time_s: number): void {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    onTime?.(time_s);
  }
</script>

<div class="prose">
  <Clamp lines={isPhone.current ? 5 : 20}>
    <!-- Line breaks in the markup would appear in the text. -->
    <p>{#each parts as { text, time_s, url }, i (i)}{#if time_s !== undefined && onTime}<a
            class="stamp number"
            href="?t={time_s}"
            onclick={(event) => jump(event, time_s)}>{text}</a
          >{:else if url}<a href={url} target="_blank" rel="noopener nofollow ugc">{text}</a>{:else}{text}{/if}{/each}</p>
  </Clamp>
</div>

<style>
  .prose {
    margin-top: var(--space-4);
    line-height: 1.6;
  }

  p {
    white-space: pre-line;
  }

  .stamp {
    margin: 0 -0.25rem;
    padding: 0.0625rem 0.25rem;
    border-radius: 5px;
    font-weight: 600;
    text-decoration: none;
    /* Otherwise, the first and the last line cut off the ring. */
    outline-offset: 0;
  }

  .stamp:hover {
    background: var(--accent-soft);
  }

  @media (max-width: 39.99rem) {
    .prose {
      font-size: var(--text-m);
    }
  }
</style>
