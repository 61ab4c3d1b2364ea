<!-- An instructor chooses videos for the platform's editor. -->
<script lang="ts">
  import { Film, Layers, SearchX, Upload, Video as Camera } from 'lucide';
  import { untrack } from 'svelte';
  import { listVideos, type VideoQuery } from '../../../api/client';
  import { listCollectionVideos } from '../../../api/library/collections';
  import { PICKS_MAX, type Picks } from '../../../api/site/lti';
  import { pendingEdit, type Video, type VideoPage } from '../../../api/video';
  import { searchVideos } from '../../../api/library/watching';
  import LoadMore from '../../../video/lists/LoadMore.svelte';
  import Thumbnail from '../../../video/cards/Thumbnail.svelte';
  import FindField from '../../../library/collections/FindField.svelte';
  import EmptyState from '../../../components/feedback/EmptyState.svelte';
  import Icon from '../../../components/Icon.svelte';
  import Notice from '../../../components/feedback/Notice.svelte';
  import { VideoList } from '../../../video/lists/video-list.svelte';
  import { Attempt } from '../../../api/attempt.svelte';
  import { formatVideoDate } from '../../../utilities/format';
  import { recordPath, uploadPath } from '../../../utilities/routing/route';
  import { m } from '../../../paraglide/messages';
  import { recordingStatus } from '../../record/recording-status.svelte';
  import { pageTitle } from '../../../components/branding/site.svelte';
  import { uploadStatus } from '../../../video/file-sender/upload-status.svelte';
  import { course } from '../open-course.svelte';
  import { choice, finishPicking, isDraft } from './choice.svelte';

  const { id }: { id: string } = $props();

  const SOURCES = [
    { name: m.shell_studio, list: listOwn },
    { name: m.lti_in_course, list: listOfCourse },
    { name: m.lti_all_editable, list: (query: VideoQuery, signal: AbortSignal) => listVideos({ ...query, all: true }, signal) },
  ];

  const { multiple, can_count } = $derived(course.info?.picker ?? { multiple: false, can_count: false });
  const attempt = new Attempt();
  let source = $state(0);
  let q = $state('');
  let isLeaving = $state(false);

  const list = $derived.by(() => {
    // The recorder's window may have added a video.
    void course.returns;
    return new VideoList({ q }, undefined, SOURCES[source]?.list);
  });
  const videos = $derived(list.items.filter((video) => video.can_manage && video.state !== 'failed'));
  /** Returning to the platform would end them. */
  const isAdding = $derived(uploadStatus.sending || recordingStatus.label !== null);
  const isBusy = $derived(attempt.busy || isLeaving);
  const releases = $derived(videos.some((video) => isDraft(video) && choice.ids.includes(video.id)));

  $effect(() => {
    const opened = list;
    return untrack(() => opened.open());
  });

  async function listOwn(query: VideoQuery, signal: AbortSignal): Promise<VideoPage> {
    const page = await listVideos({ ...query, all: true, mine: true }, signal);
    if (!query.q) choice.takeNew(page.items.filter(isReleasable), multiple);
    return page;
  }

  async function listOfCourse({ q, cursor, limit }: VideoQuery, signal: AbortSignal): Promise<VideoPage> {
    if (!q) return listCollectionVideos(id, { cursor, limit }, signal);
    const { items, next_cursor } = await searchVideos({ q, collection: id, cursor }, signal);
    return { items: items.map(({ video }) => video), next_cursor };
  }

  /** Learners would get a recording as it was before its cuts. */
  function isReleasable(video: Video): boolean {
    return video.state !== 'failed' && !(isDraft(video) && pendingEdit(video));
  }

  async function finish(picks: Partial<Picks>): Promise<void> {
    isLeaving = await attempt.run(() => finishPicking(picks));
  }
</script>

<svelte:head><title>{pageTitle(m.lti_pick())}</title></svelte:head>

<!-- People also close the recorder's window, or just switch back. -->
<svelte:document onvisibilitychange={() => document.hidden || (course.returns += 1)} />

<div class="head">
  <h1>{multiple ? m.lti_pick() : m.lti_pick_one()}</h1>
  <a class="button" href={uploadPath()}><Icon icon={Upload} />{m.shell_upload()}</a>
  <a class="button" href={recordPath()}><Icon icon={Camera} />{m.shell_record()}</a>
</div>
<div class="chips">
  <FindField label={m.lti_pick_search()} {q} onFind={(words) => (q = words)} />
  {#each SOURCES as { name }, index (index)}
    <button class="chip" type="button" aria-pressed={source === index} onclick={() => (source = index)}>{name()}</button>
  {/each}
</div>

<div class="videos">
  {#if choice.ids.length >= PICKS_MAX}<p class="notice" role="status">{m.lti_pick_full({ count: PICKS_MAX })}</p>{/if}
  {#if videos.length === 0 && !list.loading && !list.error && !list.nextCursor}
    <EmptyState title={q ? m.search_nothing({ q }) : m.lti_pick_none()} icon={q ? SearchX : Film} level={2} />
  {/if}
  <ul class="grid" aria-busy={list.loading}>
    {#each videos as video (video.id)}
      {const checked = $derived(choice.ids.includes(video.id))}
      <li class="card">
        <label class="card-link">
          <Thumbnail {video} />
          <input
            class="check"
            type={multiple ? 'checkbox' : 'radio'}
            name="video"
            {checked}
            disabled={!checked && (!isReleasable(video) || choice.ids.length >= PICKS_MAX)}
            onchange={() => choice.toggle(video.id, multiple)}
          />
          <span class="card-title">{video.title || m.shell_untitled()}</span>
        </label>
        <p class="muted">
          {#if !isReleasable(video)}{m.collections_release_later()}{:else}{formatVideoDate(video)}{/if}
        </p>
      </li>
    {/each}
  </ul>
  <LoadMore {list} />
</div>

<div class="foot">
  {#if attempt.error}<Notice error={attempt.error} />{/if}
  <p class="muted" role="status">
    {isAdding ? m.lti_pick_wait() : m.lti_pick_after_opening()}
    {#if releases}{m.lti_pick_releases()}{/if}
  </p>
  <div class="buttons">
    {#if can_count}
      <div class="grading">
        <label class="check-row"><input class="check" type="checkbox" bind:checked={choice.counts} />{m.lti_count()}</label>
        {#if choice.counts}
          <label class="check-row">
            <input class="check" type="checkbox" bind:checked={choice.onlyWhenFinished} />{m.lti_count_finished()}
          </label>
        {/if}
      </div>
    {/if}
    <button class="button quiet" type="button" disabled={isBusy} onclick={() => void finish({})}>{m.shell_cancel()}</button>
    <button class="button" type="button" disabled={isBusy || isAdding} onclick={() => void finish({ whole_course: true })}>
      <Icon icon={Layers} />{m.lti_pick_course()}
    </button>
    <button
      class="button primary"
      type="button"
      disabled={isBusy || isAdding || choice.ids.length === 0}
      onclick={() => void finish({ videos: choice.ids, counts: choice.counts, only_when_finished: choice.onlyWhenFinished })}
    >
      {choice.ids.length > 1 ? m.lti_insert_several({ count: choice.ids.length }) : m.lti_insert()}
    </button>
  </div>
</div>

<style>
  .head,
  .buttons {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2);
  }

  h1 {
    flex: 1 1 12rem;
  }

  .chips {
    margin-block: var(--space-4) var(--space-5);
  }

  .videos {
    min-height: 14rem;
  }

  .card .check {
    position: absolute;
    z-index: 1;
    top: var(--space-2);
    right: var(--space-2);
  }

  .card:has(:checked) :global(.thumb) {
    outline: 3px solid var(--accent);
    outline-offset: 2px;
  }

  .foot {
    position: var(--sticky);
    z-index: 2;
    bottom: 0;
    display: grid;
    gap: var(--space-2);
    margin: var(--space-4) calc(-1 * var(--space-3)) 0;
    padding: var(--space-3);
    border-top: 1px solid var(--line);
    background: var(--surface);
  }

  .buttons {
    justify-content: end;
  }

  .grading {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--space-4);
    margin-inline-end: auto;
  }

  .grading:has(label + label) {
    flex-basis: 100%;
  }

  @container sheet (max-width: 32rem) {
    h1,
    .chips > :global(.search) {
      flex-basis: 100%;
    }
  }
</style>
