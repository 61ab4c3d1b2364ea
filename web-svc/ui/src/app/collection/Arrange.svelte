<script lang="ts">
  import { ArrowDown, ArrowUp, GripVertical, type IconNode } from 'lucide';
  import { flushSync, onDestroy } from 'svelte';
  import {
    changeCollection,
    listCollectionVideos,
    placeVideos,
    type Collection,
    type CollectionOrder,
  } from '../../api/library/collections';
  import { explain } from '../../api/problem';
  import type { Video } from '../../api/video';
  import ChoiceChip from '../../components/fields/ChoiceChip.svelte';
  import Thumbnail from '../../video/cards/Thumbnail.svelte';
  import Icon from '../../components/Icon.svelte';
  import type { VideoList } from '../../video/lists/video-list.svelte';
  import { revealFocus } from '../../utilities/keyboard/focus';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import type { OpenCollection } from '../../library/collections/open-collection.svelte';
  import { RowDrag } from './row-drag.svelte';

  interface Props {
    collection: Collection;
    videos: VideoList;
    page: OpenCollection;
  }
  const { collection, videos, page }: Props = $props();

  const hintId = $props.id();
  const drag = new RowDrag();
  const isManual = $derived(collection.order === 'manual');
  let announcement = $state('');
  let saving: Promise<unknown> = Promise.resolve();
  let unsaved = $state(0);

  onDestroy(() => drag.cancel());

  /** One after the other, because each change starts from the order before it. */
  function save(change: () => Promise<unknown>): void {
    const opened = page;
    unsaved += 1;
    saving = saving
      .then(change)
      .catch(async (error) => {
        toaster.show(explain(error).what);
        await opened.load();
      })
      .finally(() => (unsaved -= 1));
  }

  function sortBy(order: CollectionOrder = 'manual'): void {
    const [{ id }, opened] = [collection, page];
    save(() => changeCollection(id, { order }).then(() => opened.load()));
  }

  function move(video: Video, wanted: number): void {
    const [{ id }, { items, nextCursor }] = [collection, videos];
    const others = items.filter((other) => other.id !== video.id);
    const to = Math.min(Math.max(wanted, 0), others.length);
    if (items[to]?.id === video.id) return;
    videos.items = others.toSpliced(to, 0, video);
    announcement = m.collections_position({ title: video.title, position: to + 1 });
    save(async () => {
      // The end of the list on the page is not the end of the collection if more videos follow.
      const after = others.at(-1)?.id;
      const before = others[to] ?? (nextCursor ? (await listCollectionVideos(id, { after, limit: 1 })).items[0] : undefined);
      await placeVideos(id, [video.id], before?.id);
    });
  }

  function onKeyDown(event: KeyboardEvent & { currentTarget: HTMLElement }, video: Video, index: number): void {
    const to = { ArrowUp: index - 1, ArrowDown: index + 1, Home: 0, End: Infinity }[event.key];
    if (to === undefined || drag.from !== null) return;
    event.preventDefault();
    moveWith(event.currentTarget, video, to);
  }

  function moveWith(button: HTMLElement, video: Video, to: number): void {
    flushSync(() => move(video, to));
    // An element loses the focus when it moves in the document, and a held key repeats at once.
    button.focus({ preventScroll: true });
    revealFocus();
  }

  function onPointerDown(event: PointerEvent & { currentTarget: HTMLElement }, video: Video, index: number): void {
    const row = event.currentTarget.closest('li');
    if (row) drag.start(event, row, index, videos.items.length, (to) => move(video, to));
  }
</script>

{#snippet step(label: string, icon: IconNode, video: Video, to: number)}
  <!-- At the end of the list, a disabled button would lose the focus. -->
  <button
    class="icon-button"
    type="button"
    aria-label={label}
    aria-disabled={to < 0 || to >= videos.items.length}
    onclick={(event) => moveWith(event.currentTarget, video, to)}
  >
    <Icon {icon} />
  </button>
{/snippet}

<div class="chips">
  {#if !collection.is_saved}
    <ChoiceChip
      label={m.home_sort()}
      value={isManual ? undefined : collection.order}
      choices={[
        { label: m.collections_order_manual() },
        { value: 'title', label: m.home_sort_title() },
        { value: 'date', label: m.collections_order_date() },
      ]}
      onChoose={sortBy}
    />
  {/if}
  <p class="muted" id={hintId}>{isManual ? m.collections_arrange_hint() : m.collections_arrange_fixed()}</p>
</div>
<ol class={{ dragging: drag.from !== null }} aria-label={m.home_sort()} aria-busy={unsaved > 0}>
  {#each videos.items as video, index (video.id)}
    {const title = $derived(video.title || m.shell_untitled())}
    <li class={{ held: drag.from === index }} style:translate="0 {drag.shift_px(index)}px">
      <span class="muted number">{index + 1}</span>
      <Thumbnail {video} />
      <span class="title">{title}</span>
      {#if isManual}
        <span class="buttons">
          {@render step(m.edit_order_up({ title }), ArrowUp, video, index - 1)}
          {@render step(m.edit_order_down({ title }), ArrowDown, video, index + 1)}
          <button
            class="icon-button handle"
            type="button"
            aria-label={m.collections_handle({ title })}
            aria-describedby={hintId}
            onkeydown={(event) => onKeyDown(event, video, index)}
            onpointerdown={(event) => onPointerDown(event, video, index)}
          >
            <Icon icon={GripVertical} />
          </button>
        </span>
      {/if}
    </li>
  {/each}
</ol>
<p class="visually-hidden" role="status">{announcement}</p>

<style>
  .chips > p {
    flex: 1 1 16rem;
    font-size: var(--text-s);
  }

  ol {
    max-width: 46rem;
    margin-top: var(--space-3);
  }

  li {
    display: grid;
    grid-template-columns: minmax(1.5rem, auto) 5rem minmax(0, 1fr) auto;
    align-items: center;
    gap: var(--space-3);
    height: 3.75rem;
    padding-inline: var(--space-1);
    border-radius: var(--radius-m);
  }

  .dragging {
    cursor: grabbing;
    user-select: none;
  }

  .dragging > li:not(.held) {
    transition: translate var(--fast);
  }

  .held {
    position: relative;
    z-index: 2;
    background: var(--surface-raised);
    box-shadow: var(--shadow-menu);
    /* Contrast themes show this in place of the shadow. */
    outline: 1px solid transparent;
  }

  .number {
    text-align: end;
  }

  .title {
    max-height: 2lh;
    overflow: hidden;
    font-weight: 600;
    overflow-wrap: anywhere;
  }

  /* These pictures are too small for words. */
  li :global(.thumb > span) {
    display: none;
  }

  .buttons {
    display: flex;
  }

  .handle {
    cursor: grab;
    /* Otherwise, a finger would scroll the page. */
    touch-action: none;
  }

  @container sheet (max-width: 28rem) {
    li {
      grid-template-columns: minmax(1.5rem, auto) minmax(0, 1fr) auto;
    }

    li > :global(.thumb) {
      display: none;
    }
  }
</style>
