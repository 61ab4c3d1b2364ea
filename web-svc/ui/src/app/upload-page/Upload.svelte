<script lang="ts">
  import { Check, ListChecks, Pause, Pencil, Play, X } from 'lucide';
  import { tick, untrack } from 'svelte';
  import { getVideo, reloadVideo } from '../../api/client';
  import { whenTabReturns } from '../../api/known-records';
  import { RequestFailed } from '../../api/problem';
  import { isPlayable } from '../../api/video';
  import Dialog from '../../components/Dialog.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Icon from '../../components/Icon.svelte';
  import ProgressBar from '../../components/feedback/ProgressBar.svelte';
  import { launch } from '../../utilities/routing/launch';
  import { watchPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import Lacking from './list/Lacking.svelte';
  import LeftOut from './list/LeftOut.svelte';
  import ListHead from './list/ListHead.svelte';
  import { ROWS_STEP, sectionsOf } from './list/sections';
  import { tallyOf } from './queue/tally';
  import { m } from '../../paraglide/messages';
  import { describeOwn } from '../../video/audience/who-can-watch';
  import Gate from '../../components/feedback/Gate.svelte';
  import { pageTitle } from '../../components/branding/site.svelte';
  import CollectOffer from './collect/CollectOffer.svelte';
  import Destination from './collect/Destination.svelte';
  import { destinations, loadDestination } from './collect/destinations.svelte';
  import DropZone from './DropZone.svelte';
  import { CAPTION_TYPES, VIDEO_TYPES } from '../../video/file-sender/dropped-files';
  import { publishLater } from './publish-later.svelte';
  import UploadDetails from './UploadDetails.svelte';
  import type { UploadItem } from './upload-item.svelte';
  import { uploadQueue as queue } from './upload-queue.svelte';
  import UploadRow from './UploadRow.svelte';

  interface Props {
    /** The collection into which new files go. */
    collection?: string;
  }
  const { collection }: Props = $props();

  /** The details stand beside the list from this width on. Below it, they open over the list. */
  const WIDE_PX = 880;
  /** A list of so many files is shorter than most windows, so the details scroll with the page. */
  const SHORT_LIST = 6;

  // People look around while files are sent, also when the connection is lost meanwhile.
  void Promise.allSettled([import('../home/Home.svelte'), import('../home/Videos.svelte'), import('../watch/Watch.svelte')]);

  let width_px = $state(0);
  const isWide = $derived(width_px >= WIDE_PX);
  let input: HTMLInputElement | undefined = $state();
  let dropZone: { browseFolder(): void } | undefined = $state();
  let list: HTMLElement | undefined = $state();
  /** The interrupted upload for which a file is being chosen. */
  let resumed: UploadItem | null = null;

  let chosen: UploadItem[] = $state.raw([]);
  /** The items in the dialog of narrow windows. */
  let opened: UploadItem[] = $state.raw([]);
  let isOpen = $state(false);

  let rowsMax = $state(ROWS_STEP);

  const { unfinished } = $derived(queue);
  const items = $derived(collection ? queue.items.filter((item) => item.collection === collection) : queue.items);
  const tally = $derived(collection ? tallyOf(items) : queue.tally);
  const isLong = $derived(items.length > ROWS_STEP);
  const sections = $derived(sectionsOf(items, tally, rowsMax));
  const rows = $derived([...sections.values()].flat());
  const editable = $derived(items.filter((item) => !item.isRefused));
  /** Changes for all files are not meant for the videos that were there already. */
  const fresh = $derived(editable.filter((item) => !item.wasThere));
  const editableSet = $derived(new Set(editable));
  const selected = $derived.by(() => {
    const left = chosen.filter((item) => editableSet.has(item) && (!item.wasThere || chosen.length === 1));
    if (left.length > 0 || !isWide) return left;
    return queue.newest && editableSet.has(queue.newest) ? [queue.newest] : editable.slice(0, 1);
  });
  const selectedSet = $derived(new Set(selected));
  const edited = $derived(isWide ? selected : opened.filter((item) => editableSet.has(item)));
  const detailsTitle = $derived(edited.length > 1 ? m.upload_details_of({ count: edited.length }) : m.upload_details());
  const next = $derived(items.find((item) => item.stage === 'waiting'));

  /** The collections of this page, as one text, so that it only changes when they do. */
  const homeIds = $derived([...new Set([collection, ...rows.map((item) => item.collection)])].filter(Boolean).sort().join());
  const homeless = $derived((selected.length > 1 ? selected : editable).filter((item) => !item.collection && !item.folder && !item.wasThere));
  let missing: string[] = $state.raw([]);
  const isForbidden = $derived(collection !== undefined && (missing.includes(collection) || destinations.get(collection)?.can_manage === false));

  $effect(() => {
    if (session.mayUpload) void queue.restore();
  });

  // People type the details of the file that they have just added.
  $effect(() => {
    if (queue.newest) chosen = [];
  });

  // Another tab may have changed the videos of the form.
  $effect(() => {
    const reload = (): void => edited.slice(0, ROWS_STEP).forEach(({ video }) => video && void reloadVideo(video.id));
    untrack(reload);
    return whenTabReturns(reload);
  });

  // Their audience may have changed on another page.
  $effect(() => {
    if (session.mayUpload && homeIds) for (const id of homeIds.split(',')) untrack(() => void refreshHome(id));
  });

  async function refreshHome(id: string): Promise<void> {
    try {
      await loadDestination(id);
    } catch (error) {
      if (error instanceof RequestFailed && [400, 403, 404].includes(error.problem.status)) missing = [...missing, id];
    }
    // The other videos show the audience of the collection itself.
    for (const item of rows) {
      if (item.collection !== id || !item.latest || !describeOwn(item.latest)) continue;
      item.latest = await getVideo(item.latest.id).catch(() => null);
    }
  }

  function browse(item: UploadItem | null = null): void {
    resumed = item;
    input?.click();
  }

  function take(): void {
    const files = [...(input?.files ?? [])];
    // The same file can be picked again only after the field has forgotten it.
    if (input) input.value = '';
    void (resumed ? queue.resume(resumed, files) : queue.add({ files }, collection));
    resumed = null;
  }

  /** Like in file managers: Ctrl adds one, Shift adds all in between. */
  function select(item: UploadItem, event: MouseEvent): void {
    if (event.ctrlKey || event.metaKey) return toggle(item);
    if (!isWide && !event.shiftKey) return open([item]);
    const from = Math.max(0, rows.indexOf(selected.at(-1) ?? item));
    const to = rows.indexOf(item);
    chosen = event.shiftKey ? rows.slice(Math.min(from, to), Math.max(from, to) + 1) : [item];
  }

  /** The details beside the list have the next steps, so they must not show another video. */
  function showCopied(item: UploadItem): void {
    if (isWide && !selected.includes(item)) chosen = [item];
  }

  function open(some: UploadItem[]): void {
    opened = some;
    isOpen = true;
  }

  function toggle(item: UploadItem): void {
    chosen = selected.includes(item) ? selected.filter((other) => other !== item) : [...selected, item];
  }

  async function remove(item: UploadItem): Promise<void> {
    const index = rows.indexOf(item);
    if (item.isRefused) queue.clear([item]);
    else queue.cancel([item]);
    isOpen = false;
    await tick();
    // The focus was on a button that is gone.
    const titles = [...(list?.querySelectorAll<HTMLElement>('button.title') ?? [])];
    (titles[index] ?? titles.at(-1) ?? input)?.focus({ preventScroll: true });
  }
</script>

<svelte:head><title>{pageTitle(m.upload_title())}</title></svelte:head>

<Gate allowed={session.mayUpload}>
  <div class={['upload-page', { wide: isWide }]} bind:clientWidth={width_px}>
    <input
      bind:this={input}
      class="visually-hidden"
      type="file"
      accept="{VIDEO_TYPES},{CAPTION_TYPES}"
      multiple
      tabindex="-1"
      aria-label={m.upload_files()}
      onchange={take}
    />
    {#if isForbidden}
      <EmptyState title={m.collect_forbidden()}>
        <p>{m.collect_forbidden_hint()}</p>
        <a class="button" href="/upload">{m.collect_without()}</a>
      </EmptyState>
    {:else if items.length === 0 && queue.reading === 0}
      <div>
        {@render destination(collection, false)}
        <LeftOut {collection} />
        {@render publishSwitch()}
        <DropZone isLarge {collection} onBrowse={() => browse()} />
      </div>
    {:else}
      <section aria-label={m.upload_list()} bind:this={list}>
        <div class="total">
          <div><ListHead {tally} /></div>
          {#if fresh.length > 1}
            {const isAll = $derived(selected.length >= fresh.length)}
            {@render action(ListChecks, isAll ? m.upload_select_none() : m.upload_select_all(), () => (chosen = isAll ? [] : fresh))}
          {/if}
          {#if selected.length > 0 && !isWide}
            {@render action(Pencil, m.upload_edit_selected({ count: selected.length }), () => open(selected))}
          {:else if queue.isPaused}
            {@render action(Play, m.upload_continue_all(), () => queue.continue(unfinished))}
            {#if tally.waiting.length > 1}{@render action(X, m.upload_cancel_all(), () => queue.cancel(tally.waiting))}{/if}
          {:else if unfinished.length > 0}
            {@render action(Pause, m.upload_pause_all(), () => queue.pauseAll())}
          {:else if tally.arrived.length > 0 && !queue.isBusy}
            {@render action(X, m.upload_clear(), () => queue.clear(tally.arrived))}
          {/if}
          <div class={['total-progress', { away: unfinished.length === 0 }]}><ProgressBar label={m.upload_title()} share={queue.share} /></div>
        </div>
        <Lacking {tally} onBrowse={() => browse()} onBrowseFolder={() => dropZone?.browseFolder()} />
        <LeftOut {collection} />
        {#each sections as [key, section] (key)}
          {#if key === null && homeless.length > 1 && !launch.token}<CollectOffer items={homeless} />{/if}
          {@render destination(key, true)}
          <ul class={{ several: selected.length > 1 }}>
            {#each section as item (item.key)}
              <UploadRow
                {item}
                isNext={item === next}
                isInLongList={isLong}
                isSelected={selectedSet.has(item)}
                hasCheckbox={editable.length > 1 && !item.wasThere}
                onSelect={(event) => select(item, event)}
                onToggle={() => toggle(item)}
                onCopied={() => showCopied(item)}
                onChooseFile={() => browse(item)}
                onRemove={() => void remove(item)}
              />
            {/each}
          </ul>
        {/each}
        {#if items.length > rowsMax}
          <button class="button" type="button" onclick={() => (rowsMax += ROWS_STEP)}>{m.desk_show_more({ count: items.length - rowsMax })}</button>
        {/if}
        {@render publishSwitch()}
        <DropZone bind:this={dropZone} {collection} onBrowse={() => browse()} />
      </section>
      {#if isWide && edited.length > 0}
        <aside class={['details', { beside: items.length > SHORT_LIST }]} aria-label={m.upload_details()} inert={queue.reading > 0}>
          <div class="details-head"><h2>{detailsTitle}</h2>{@render saved()}</div>
          <UploadDetails items={edited} />
        </aside>
      {/if}
    {/if}
  </div>
</Gate>

{#if !isWide && edited.length > 0}
  {const [item] = $derived(edited)}
  <Dialog title={detailsTitle} bind:open={isOpen}>
    <UploadDetails items={edited} />
    {#snippet footer()}
      {@render saved()}
      <!-- Rows on phones have no room for these. -->
      {#if item?.id && edited.length === 1 && item.video && isPlayable(item.video)}
        <a class="button" href={watchPath(item.id)}><Icon icon={Play} />{m.upload_watch()}</a>
      {:else if item && edited.length === 1 && item.stage !== 'received'}
        <button class="button quiet" type="button" onclick={() => void remove(item)}>{m.upload_cancel()}</button>
        {#if item.stage === 'sending'}
          <button class="button" type="button" onclick={() => item.pause()}>{m.upload_pause()}</button>
        {:else if item.stage === 'paused'}
          <button class="button" type="button" onclick={() => queue.continue([item])}>{m.upload_continue()}</button>
        {/if}
      {/if}
      <button class="button primary" type="button" data-focus onclick={() => (isOpen = false)}>{m.shell_close()}</button>
    {/snippet}
  </Dialog>
{/if}

{#snippet destination(id: string | null | undefined, hasUploads: boolean)}
  {const home = $derived(id ? destinations.get(id) : undefined)}
  {#if home}<Destination collection={home} {hasUploads} />{/if}
{/snippet}

{#snippet publishSwitch()}
  {#if !launch.token}
    <label class="check-row publish-later"><input class="switch" type="checkbox" role="switch" bind:checked={publishLater.isOn} />{m.upload_publish_later()}</label>
  {/if}
{/snippet}

{#snippet saved()}
  <span class="saved" role="status">
    {#if edited.every((item) => !item.id || item.draft.isSaved)}<Icon icon={Check} small />{m.upload_saved()}{:else}{m.upload_saving()}{/if}
  </span>
{/snippet}

{#snippet action(icon: typeof Pause, name: string, run: () => void)}
  <button class="button" type="button" onclick={run}><Icon {icon} /><span>{name}</span></button>
{/snippet}

<style>
  .upload-page {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-8);
  }

  .wide:has(.details) {
    grid-template-columns: minmax(0, 1fr) 25rem;
  }

  .details {
    align-self: start;
    padding: var(--space-4);
    border: 1px solid var(--line);
    border-radius: var(--radius-l);
  }

  /* Stay beside a long list while it scrolls. */
  .beside {
    position: var(--sticky);
    top: calc(var(--topbar) + var(--space-6));
    max-height: calc(100dvh - var(--topbar) - var(--space-6) - var(--space-4));
    overflow-y: auto;
    scrollbar-width: thin;
  }

  .publish-later {
    margin-bottom: var(--space-3);
  }

  .details-head {
    display: flex;
    align-items: center;
    margin-bottom: var(--space-4);
  }

  .details-head h2 {
    flex: 1;
  }

  .saved {
    display: flex;
    align-items: center;
    gap: 0.375rem;
    /* Away from the buttons of a dialog. */
    margin-right: auto;
    color: var(--text-muted);
    font-size: var(--text-s);
  }

  .total {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.25rem var(--space-2);
    margin-bottom: var(--space-4);
  }

  .total > div:first-child {
    flex: 1 1 0;
    min-width: 0;
  }

  .total > .total-progress {
    flex: 1 0 100%;
    margin-top: var(--space-2);
  }

  /* Keeps its room, so that the list does not move. */
  .away {
    visibility: hidden;
  }

  ul {
    container: files / inline-size;
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 2px;
    margin-bottom: var(--space-3);
  }

  @media (max-width: 39.99rem) {
    .total .button {
      gap: 0;
      width: var(--control);
      padding: 0;
      /* Screen readers still read the text. */
      font-size: 0;
    }

    .total .button :global(.icon) {
      width: 1.25rem;
      height: 1.25rem;
      margin: 0;
    }
  }
</style>
