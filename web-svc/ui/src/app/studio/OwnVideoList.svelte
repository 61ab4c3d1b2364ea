<script lang="ts">
  import {
    Check,
    AtSign,
    Captions,
    ChevronDown,
    ChevronUp,
    Clapperboard,
    Download,
    FolderInput,
    RotateCw,
    Tags,
    Trash2,
    UserRoundPen,
    Users,
    X,
  } from 'lucide';
  import { untrack } from 'svelte';
  import { MediaQuery } from 'svelte/reactivity';
  import { SELECTION_MAX } from '../../api/library/collections';
  import type { Video } from '../../api/video';
  import LoadMore from '../../video/lists/LoadMore.svelte';
  import { videoEntries } from '../../library/actions/video-actions';
  import { reportLoan, reportShortcut } from '../../library/actions/collect-video';
  import MoveToCollection from '../../library/actions/MoveToCollection.svelte';
  import { ownChannel } from '../../library/channels/own-channel.svelte';
  import Dialog from '../../components/Dialog.svelte';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Icon from '../../components/Icon.svelte';
  import type { MenuEntry } from '../../components/menu/Menu.svelte';
  import SelectionBar, { type SelectionAction } from '../../components/SelectionBar.svelte';
  import { studioQuery } from '../../video/lists/list-queries';
  import { VideoList } from '../../video/lists/video-list.svelte';
  import { focusedField, navigation } from '../../utilities/routing/navigation.svelte';
  import { studioPath, type StudioFilters } from '../../utilities/routing/route';
  import { Selection } from '../../utilities/selection.svelte';
  import { session } from '../../api/session.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import FilterBar from './FilterBar.svelte';
  import { getOwnVideos, isByRecording, sectionsOf, type OwnVideos } from './own-videos';
  import SelectionDialog, { type VideoPart } from './SelectionDialog.svelte';
  import { download, reportFailure, VideoChanges } from './video-changes';
  import VideoPanel from './VideoPanel.svelte';
  import VideoRow from './VideoRow.svelte';
  import VideoTable from './VideoTable.svelte';

  interface Props {
    filters: StudioFilters;
  }
  const { filters }: Props = $props();

  const PAGE_VIDEOS = 100;

  /** In narrower windows, the panel is a dialog. */
  const isWide = new MediaQuery('min-width: 75rem');
  let figures = $state.raw<OwnVideos | null>(null);
  let opened: { part: VideoPart | 'collection'; videos: Video[] } | null = $state.raw(null);
  let currentId: string | null = $state(null);
  let changeCount = $state(0);

  // The back button returns to the last list. Lists with other filters would miss the changes since then.
  const last = navigation.keep<{ path?: string; list?: VideoList }>('studio', () => ({}));
  const path = $derived(studioPath(filters));
  const list = $derived(last.path === path && last.list ? last.list : untrack(createList));
  const sections = $derived(sectionsOf(list.items, filters.sort));
  const videos = $derived(sections.flatMap((section) => section.videos));
  const current = $derived(videos.find(({ id }) => id === currentId));
  const states = $derived(list.items.map(({ state }) => state).join());
  const knownTags = $derived(figures?.tags.map(({ name }) => name) ?? []);
  const showsRecording = $derived(isByRecording(filters.sort));

  const selection = new Selection(() => videos);
  const selected = $derived(selection.rows);
  const isAllSelected = $derived(
    selected.length > 0 && selected.length >= Math.min(list.nextCursor ? Infinity : videos.length, SELECTION_MAX),
  );
  const changes = new VideoChanges(
    () => list,
    () => (changeCount += 1),
  );

  const actions: SelectionAction[] = $derived([
    { label: m.sharing_who(), icon: Users, run: () => open('audience', selected) },
    { label: m.studio_collection(), icon: FolderInput, run: () => open('collection', selected) },
    { label: m.studio_tags(), icon: Tags, run: () => open('tags', selected) },
    ...(session.hasAccount ? [{ label: m.studio_owner(), icon: UserRoundPen, run: () => open('owner', selected) }] : []),
    ...(ownChannel.isOpen ? [channelAction()] : []),
    ...(selected.some(({ state }) => state === 'failed')
      ? [{ label: m.shell_try_again(), icon: RotateCw, run: () => void changes.retry(selected) }]
      : []),
    ...(selected.every((video) => video.speech_is_off)
      ? []
      : [{ label: m.edit_speech_start(), icon: Captions, run: () => void changes.transcribe(selected) }]),
    { label: m.watch_download(), icon: Download, run: () => download(selected) },
    { label: m.home_delete(), icon: Trash2, run: () => void changes.delete(selected) },
  ]);

  $effect(() => ownChannel.loadQuietly());

  $effect(() => {
    const shown = list;
    return untrack(() => {
      selection.clear();
      return shown.open();
    });
  });

  $effect(() => {
    void [states, changeCount];
    // The list is useful without them.
    getOwnVideos().then(
      (fresh) => (figures = fresh),
      () => undefined,
    );
  });

  function channelAction(): SelectionAction {
    if (selected.every(({ channel }) => channel)) {
      return { label: m.channels_take_out(), icon: AtSign, run: () => void changes.setChannel(selected, false) };
    }
    return { label: m.channels_add(), icon: AtSign, run: () => void changes.setChannel(selected, true) };
  }

  function createList(): VideoList {
    const created = new VideoList(studioQuery(filters), PAGE_VIDEOS);
    Object.assign(last, { path, list: created });
    return created;
  }

  function open(part: VideoPart | 'collection', chosen: Video[]): void {
    if (chosen.length > SELECTION_MAX) toaster.show(m.studio_selection_limit({ count: SELECTION_MAX }));
    else opened = { part, videos: chosen };
  }

  async function selectAll(): Promise<void> {
    const shown = list;
    selection.selectFirst(SELECTION_MAX);
    while (shown === list && shown.nextCursor && !shown.error && shown.items.length < SELECTION_MAX) await shown.load();
    if (shown !== list || selected.length === 0) return;
    selection.selectFirst(SELECTION_MAX);
    if (shown.nextCursor && !shown.error) toaster.show(m.studio_selection_limit({ count: SELECTION_MAX }));
  }

  function entriesOf(video: Video): MenuEntry[] {
    const others: MenuEntry[] = video.download ? [{ label: m.watch_download(), icon: Download, onSelect: () => download([video]) }] : [];
    const publish = (): Promise<void> =>
      changes.saveWithUndo(
        [video],
        () => ({ released: true }),
        () => ({ released: false }),
        m.upload_published({ count: 1 }),
      );
    if (video.audience?.withheld === 'draft')
      others.unshift({ label: m.upload_publish(), icon: Check, onSelect: () => void publish().catch(reportFailure) });
    return videoEntries(video, list, others);
  }

  function neighbour(step: number): Video | undefined {
    return videos[videos.findIndex(({ id }) => id === currentId) + step];
  }

  function closePanel(): void {
    document.querySelector<HTMLElement>('[data-current] .video button')?.focus();
    currentId = null;
  }

  function onKeydown(event: KeyboardEvent): void {
    if (event.defaultPrevented || focusedField() || document.querySelector('dialog[open], [role=menu]')) return;
    if (event.key === 'Escape') selection.clear();
    if (event.key !== 'a' || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    void selectAll();
  }
</script>

<svelte:window onkeydown={onKeydown} />

{#snippet panel(video: Video)}
  {#key video.id}<VideoPanel {video} {changes} {knownTags} onChoose={(part) => open(part, [video])} />{/key}
{/snippet}

{#snippet arrows()}
  {#each [{ step: -1, label: m.studio_previous(), icon: ChevronUp }, { step: 1, label: m.studio_next(), icon: ChevronDown }] as { step, label, icon } (step)}
    <button
      class="icon-button"
      type="button"
      aria-label={label}
      disabled={!neighbour(step)}
      onclick={() => (currentId = neighbour(step)?.id ?? currentId)}
    >
      <Icon {icon} />
    </button>
  {/each}
{/snippet}

<div class="studio" data-list={path}>
  <div class="list">
    <h1>{m.shell_studio()}</h1>
    {#if list.empty && path === studioPath()}
      <EmptyState title={m.studio_empty()} icon={Clapperboard} level={2}>
        <p>{m.studio_empty_hint()}</p>
        <a class="button primary" href="/upload">{m.studio_upload()}</a>
      </EmptyState>
    {:else}
      <!-- The actions replace the filters, so that selecting a video moves nothing. -->
      <div class="toolbar">
        {#if selected.length > 0}
          <SelectionBar count={selected.length} {actions} onClear={() => selection.clear()} />
        {:else}
          <FilterBar {filters} {figures} />
        {/if}
      </div>
      {#if list.empty}
        <EmptyState title={m.studio_none_found()} level={2}><a class="button" href={studioPath()}>{m.studio_show_all()}</a></EmptyState>
      {:else}
        <VideoTable
          {sections}
          {isAllSelected}
          {showsRecording}
          selectedCount={selected.length}
          isLoading={list.loading}
          onToggleAll={() => (isAllSelected ? selection.clear() : void selectAll())}
        >
          {#snippet row(video)}
            <VideoRow
              {video}
              {changes}
              {showsRecording}
              entries={entriesOf(video)}
              isSelected={selection.has(video)}
              isCurrent={video.id === currentId}
              onToggle={(isRange) => selection.toggle(video, isRange)}
              onOpen={() => (currentId = video.id)}
              onAudience={() => open('audience', [video])}
            />
          {/snippet}
        </VideoTable>
      {/if}
      <LoadMore {list} />
    {/if}
  </div>
  {#if current && isWide.current}
    <section class="panel" aria-label={m.edit_title()} tabindex="-1" {@attach (element) => element.focus({ preventScroll: true })}>
      <div class="panel-head">
        <h2>{m.home_edit()}</h2>
        {@render arrows()}
        <button class="icon-button" type="button" aria-label={m.shell_close()} onclick={closePanel}><Icon icon={X} /></button>
      </div>
      {@render panel(current)}
    </section>
  {/if}
</div>

{#if !isWide.current}
  <Dialog title={m.edit_title()} footer={arrows} bind:open={() => current !== undefined, () => (currentId = null)}>
    {#if current}{@render panel(current)}{/if}
  </Dialog>
{/if}

{#if opened?.part === 'collection'}
  {const before = $derived(opened.videos)}
  <MoveToCollection
    videos={before}
    onmoved={(moved) => changes.showMoved(before, moved)}
    onlent={(collection) => {
      reportLoan(collection);
      void changes.refresh(before);
    }}
    onlinked={reportShortcut}
    onclose={() => (opened = null)}
  />
{:else if opened}
  <SelectionDialog videos={opened.videos} part={opened.part} {changes} {knownTags} onClose={() => (opened = null)} />
{/if}

<style>
  .studio {
    display: flex;
    align-items: flex-start;
    gap: var(--space-6);
  }

  .list {
    flex: 1;
    min-width: 0;
  }

  .toolbar {
    position: var(--sticky);
    z-index: 3;
    top: var(--topbar);
    margin-top: var(--space-2);
    background: var(--surface);
  }

  .panel {
    position: var(--sticky);
    top: calc(var(--topbar) + var(--space-6));
    flex: 0 0 24rem;
    max-height: calc(100dvh - var(--topbar) - 2 * var(--space-6));
    padding: var(--space-4) var(--space-5) var(--space-5);
    overflow-y: auto;
    outline: none;
    scrollbar-width: thin;
  }

  .panel-head {
    display: flex;
    align-items: center;
    gap: var(--space-1);
    margin-bottom: var(--space-3);
  }

  h2 {
    flex: 1;
  }
</style>
