<script lang="ts">
  import { EllipsisVertical } from 'lucide';
  import { searchVideos, type FoundVideo } from '../../api/library/watching';
  import { authorOf } from '../../api/video';
  import { originOf } from '../../video/cards/origin';
  import StoryboardPreview from '../../video/cards/StoryboardPreview.svelte';
  import Thumbnail from '../../video/cards/Thumbnail.svelte';
  import { videoEntries, type CardList } from '../actions/video-actions';
  import Icon from '../../components/Icon.svelte';
  import Menu from '../../components/menu/Menu.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatDuration, formatVideoDate } from '../../utilities/format';
  import { watchPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { m } from '../../paraglide/messages';
  import { hitsOf } from './hits';
  import Marked from './Marked.svelte';
  import { markMatched } from './marked-words';

  interface Props {
    found: FoundVideo;
    q: string;
    /** The list of all results. */
    cardList: CardList;
    /** The collection that was searched. */
    collection: string | undefined;
  }
  const { found, q, cardList, collection }: Props = $props();

  const SENTENCES_MAX = 100;
  const video = $derived(found.video);
  const path = $derived(watchPath(video.id, undefined, undefined, collection));
  const title = $derived(video.title || m.shell_untitled());
  const loading = new Attempt();
  let all: FoundVideo | null = $state.raw(null);
  let isUnfolded = $state(false);
  let isHovered = $state(false);
  const hits = $derived(hitsOf((isUnfolded && all) || found, q, collection));
  const hiddenCount = $derived(found.matches - found.sentences.length);

  async function unfold(): Promise<void> {
    if (!all) {
      const isLoaded = await loading.run(async () => {
        const { items } = await searchVideos({ q, collection, video: video.id, sentences: SENTENCES_MAX, limit: 1 });
        const more = items[0] ?? found;
        all = { ...more, matched_words: [found, more].flatMap((one) => one.matched_words ?? []) };
      });
      if (!isLoaded) return;
    }
    isUnfolded = true;
  }

  /** The position in the video in per cent. */
  function position(time_ms: number): string {
    return `${(100 * time_ms) / (video.duration_ms || Infinity)}%`;
  }
</script>

<li class="result" data-video={video.id}>
  <!-- The title is the same link. -->
  <a
    class="picture"
    href={path}
    tabindex="-1"
    aria-hidden="true"
    onpointerenter={() => (isHovered = true)}
    onpointerleave={() => (isHovered = false)}
  >
    <Thumbnail {video} />
    {#if isHovered && video.playback?.storyboard}<StoryboardPreview storyboard={video.playback.storyboard} />{/if}
    {#if found.match_times_ms.length > 0}
      <span class="marks">{#each found.match_times_ms as time_ms, i (i)}<i style:left={position(time_ms)}></i>{/each}</span>
    {/if}
  </a>
  <div class="what">
    <h2><a href={path}><Marked parts={markMatched(title, found.matched_words)} /></a></h2>
    <p class="muted">{[originOf(video) || (session.open ? null : authorOf(video)), formatVideoDate(video)].filter(Boolean).join(' · ')}</p>
    {#if video.description}<p class="muted about"><Marked parts={markMatched(video.description, found.matched_words)} /></p>{/if}
    <div class="more"><Menu label={m.shell_more_about({ title })} entries={videoEntries(video, cardList)}><Icon icon={EllipsisVertical} /></Menu></div>
  </div>
  {#if hits.length > 0}
    <ul class="sentences" aria-label={m.search_moments_in({ title })}>
      {#each hits as hit, i (i)}
        <li>
          <a href={hit.path}>
            <span class="number">{formatDuration(Math.floor(hit.start_ms / 1000) * 1000)}</span>
            <span class="hit">
              {#if hit.picture}<img loading="lazy" src={hit.picture} alt="" />{/if}
              <span>
                {#if hit.source !== 'speech'}<span class="muted">{hit.source === 'slide' ? m.search_slide() : m.search_chapter()}</span>{/if}
                <bdi lang={hit.language}><Marked parts={hit.parts} /></bdi>
              </span>
            </span>
          </a>
        </li>
      {/each}
      {#if hiddenCount > 0}
        <li>
          <button class="link-button" type="button" disabled={loading.busy} onclick={() => (isUnfolded ? (isUnfolded = false) : void unfold())}>
            {#if isUnfolded}
              {m.search_fewer_sentences()}
            {:else if loading.error}
              {m.shell_try_again()}
            {:else}
              {found.matches < SENTENCES_MAX ? m.search_more_sentences({ count: hiddenCount }) : m.search_all_sentences()}
            {/if}
          </button>
        </li>
      {/if}
    </ul>
  {/if}
</li>

<style>
  .result {
    display: grid;
    grid-template: auto 1fr / min(10.5rem, 36%) minmax(0, 1fr);
    gap: 0.5rem 0.875rem;
    padding: var(--space-4) 0;
    border-top: 1px solid var(--line);
  }

  .picture {
    position: relative;
    display: block;
    align-self: start;
    overflow: hidden;
    border-radius: var(--radius-m);
  }

  /* The positions at which the words occur. */
  .marks {
    position: absolute;
    z-index: 1;
    inset: auto 0 0;
    height: 5px;
    background: rgb(0 0 0 / 55%);
  }

  .marks i {
    position: absolute;
    width: 3px;
    height: 100%;
    background: var(--media-accent);
  }

  .picture:has(.marks) :global(.duration) {
    bottom: 0.6875rem;
  }

  h2 {
    font-size: 1rem;
  }

  h2 a {
    color: inherit;
    text-decoration: none;
  }

  h2 a:hover {
    text-decoration: underline;
    text-underline-offset: 3px;
  }

  .what {
    position: relative;
    padding-right: 1.75rem;
  }

  .more {
    position: absolute;
    top: -0.375rem;
    right: -0.5rem;
    color: var(--text-muted);
  }

  .what p {
    margin-top: 0.25rem;
    font-size: var(--text-s);
  }

  h2 a,
  .what .about {
    display: -webkit-box;
    overflow: hidden;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 3;
    line-clamp: 3;
    overflow-wrap: anywhere;
    unicode-bidi: plaintext;
  }

  .what .about {
    display: none;
  }

  .sentences {
    grid-column: 1 / -1;
  }

  .sentences a {
    display: grid;
    grid-template-columns: minmax(2.875rem, max-content) 1fr;
    gap: var(--space-2);
    padding: 0.4375rem 0.625rem;
    border-radius: var(--radius-m);
    color: inherit;
    overflow-wrap: anywhere;
    text-decoration: none;
  }

  .sentences a:hover {
    background: var(--fill);
  }

  .sentences .number {
    color: var(--accent);
    font-weight: 600;
  }

  .hit {
    display: flex;
    align-items: start;
    gap: var(--space-3);
  }

  .hit img {
    flex: none;
    width: 6.5rem;
    border: 1px solid var(--line);
    border-radius: var(--radius-s);
    aspect-ratio: 16 / 9;
    object-fit: contain;
  }

  .sentences .link-button {
    min-height: 2rem;
    margin-left: 4rem;
    font-size: var(--text-s);
  }

  @container sheet (min-width: 56rem) {
    .result {
      grid-template: auto / 16.5rem minmax(0, 2fr) minmax(0, 3fr);
      gap: 1.25rem;
    }

    .what:last-child {
      grid-column: 2 / -1;
    }

    .what .about {
      display: -webkit-box;
    }

    .sentences {
      grid-column: auto;
      margin-top: -0.375rem;
    }
  }

  @container sheet (min-width: 96rem) {
    .result {
      grid-template: auto 1fr / 16.5rem minmax(0, 1fr);
      gap: 0.5rem 1.25rem;
    }

    .picture {
      grid-row: span 2;
    }
  }
</style>
