<script lang="ts">
  import {
    Archive,
    ArchiveRestore,
    Bell,
    BellOff,
    CalendarX,
    ChartNoAxesColumn,
    CopyPlus,
    Download,
    Ellipsis,
    Pencil,
    Play,
    Rss,
    Share2,
    Star,
    StepForward,
    Trash2,
  } from 'lucide';
  import { untrack } from 'svelte';
  import { changeCollection, getCollection, shownCount, type Collection } from '../../api/library/collections';
  import { explain } from '../../api/problem';
  import { isAhead, isPlayable } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import DownloadDialog from '../../video/details/DownloadDialog.svelte';
  import Menu, { type MenuEntry } from '../../components/menu/Menu.svelte';
  import { copyText } from '../../utilities/clipboard';
  import { formatMoment, formatRough } from '../../utilities/format';
  import { launch } from '../../utilities/routing/launch';
  import { loadOrExplain } from '../../utilities/load-code';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { channelPath, collectionPath, statisticsPath, watchPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import CourseMembers from '../../site/lti/platforms/CourseMembers.svelte';
  import { m } from '../../paraglide/messages';
  import { isWithheldHere } from '../../video/audience/reach';
  import Description from '../../video/details/Description.svelte';
  import { saveAutoplay } from '../watch/panel/autoplay';
  import CollectionAudience from '../../video/audience/CollectionAudience.svelte';
  import { feature } from '../../library/channels/featuring';
  import FollowButton from '../../library/channels/FollowButton.svelte';
  import CollectionForm from '../../library/collections/CollectionForm.svelte';
  import Cover from '../../library/collections/Cover.svelte';
  import DeletionForm from '../../library/collections/ends/DeletionForm.svelte';
  import EndNotices from '../../library/collections/ends/EndNotices.svelte';
  import UseAgain from '../../library/collections/loans/UseAgain.svelte';
  import { pins } from '../../library/collections/pins.svelte';
  import MissingRole from '../../library/collections/share/MissingRole.svelte';
  import CourseProgress from '../../library/statistics/progress/CourseProgress.svelte';
  import DeleteQuestion from './DeleteQuestion.svelte';
  import DeskButtons from './DeskButtons.svelte';
  import { hasDesk, type OpenCollection } from '../../library/collections/open-collection.svelte';

  interface Props {
    collection: Collection;
    title: string;
    page: OpenCollection;
    /** Opens the share dialog. */
    share: boolean;
  }
  const { collection, title, page, share }: Props = $props();

  let dialog: 'edit' | 'copy' | 'download' | 'deletion' | 'delete' | null = $state(null);
  // The dialog's library is larger than this page, so it loads when somebody shares.
  let ShareCollection: (typeof import('../../library/collections/share/ShareCollection.svelte'))['default'] | null = $state.raw(null);

  const { id, is_saved, can_manage } = $derived(collection);
  const channel = $derived(launch.token ? null : collection.channel);
  /** The desk has many buttons, and its editors hear of their collection anyway. */
  const followsFromMenu = $derived(hasDesk(collection));
  const mayFollow = $derived(!is_saved && !launch.token);
  const first = $derived(page.videos?.items.find((video) => isPlayable(video) && !isWithheldHere(video)));
  /** The desk has other buttons, so it keeps only one for playing. */
  const playsFromMenu = $derived(hasDesk(collection) && page.resume !== null);
  const hasFinished = $derived(page.progress?.completion.finished_all ?? false);

  const facts = $derived.by(() => {
    const { video_count, duration_ms, owner } = collection;
    const count = shownCount(collection);
    const length = duration_ms > 0 && count === video_count ? `, ${formatRough(duration_ms)}` : '';
    const isMine = session.open || owner === session.user?.display_name;
    const parts = [`${m.collections_count({ count })}${length}`];
    if (is_saved) parts.push(m.collections_saved_hint());
    else if (owner && !isMine && !channel) parts.push(m.collections_by({ name: owner }));
    if (collection.due_at && (can_manage || !hasFinished)) parts.push(m.collections_due({ time: formatMoment(collection.due_at) }));
    // The editors read this in the sentence about the audience.
    const end = collection.available_until ?? '';
    if (!can_manage && isAhead(end)) parts.push(m.ends_until({ time: formatMoment(end) }));
    return parts.join(' · ');
  });

  const entries: MenuEntry[] = $derived.by(() => {
    const { download, feed, can_own } = collection;
    const found: MenuEntry[] = [];
    const add = (label: string, icon: typeof Play, onSelect: () => unknown) => found.push({ label, icon, onSelect });
    if (first && playsFromMenu) add(m.collections_play_all(), Play, () => playAll(first.id));
    if (mayFollow && followsFromMenu) {
      const { pinned } = collection;
      add(pinned ? m.channels_unfollow() : m.channels_follow(), pinned ? BellOff : Bell, () => orExplain(() => follow(!pinned)));
    }
    if (session.isAdmin && !is_saved && !launch.token) add(m.channels_feature(), Star, () => feature('featured_collections', id));
    if (download && !launch.token) add(m.collections_download(), Download, () => (dialog = 'download'));
    if (feed) add(m.collections_copy_feed(), Rss, () => copyFeed(feed));
    if (is_saved || !can_manage) return found;
    found.push({ label: m.statistics_title(), icon: ChartNoAxesColumn, href: statisticsPath('collection', id) });
    add(m.collections_edit(), Pencil, () => (dialog = 'edit'));
    if (!launch.token) add(m.loans_copy(), CopyPlus, () => (dialog = 'copy'));
    if (collection.archived) add(m.ends_bring_back(), ArchiveRestore, () => orExplain(() => archive(false)));
    else
      found.push({
        label: m.ends_archive(),
        hint: m.ends_archive_hint(),
        icon: Archive,
        onSelect: () => void orExplain(() => archive(true)),
      });
    if (!can_own) return found;
    found.push('line');
    add(m.ends_deletion(), CalendarX, () => (dialog = 'deletion'));
    return [...found, { label: m.collections_delete(), icon: Trash2, onSelect: () => (dialog = 'delete'), danger: true }];
  });

  $effect(() => {
    if (!share || launch.token) return;
    untrack(() => {
      // Otherwise, a reload or the back button would open the dialog again.
      navigation.replace(collectionPath(id));
      void orExplain(openSharing);
    });
  });

  async function orExplain(action: () => Promise<void>): Promise<void> {
    await action().catch((error) => toaster.show(explain(error).what));
  }

  /** Loads the collection, because each change replaces the whole list of people, and the page may show an old one. */
  async function openSharing(): Promise<void> {
    const loading = loadOrExplain(() => import('../../library/collections/share/ShareCollection.svelte'));
    const [code, current] = await Promise.all([loading, getCollection(id)]);
    page.show(current);
    ShareCollection = code?.default ?? null;
  }

  function playAll(video: string): void {
    saveAutoplay(true, true);
    navigation.go(watchPath(video, undefined, undefined, id));
  }

  async function follow(pinned: boolean): Promise<void> {
    await pins.pin(id, pinned);
    page.show({ ...collection, pinned });
  }

  async function archive(archived: boolean): Promise<void> {
    page.show(await changeCollection(id, { archived }));
  }

  async function copyFeed(path: string): Promise<void> {
    toaster.show((await copyText(location.origin + path)) ? m.sharing_copied() : m.shell_copy_failed());
  }
</script>

<header class={{ desk: hasDesk(collection) }}>
  <Cover {collection} />
  <div>
    <h1>{title}</h1>
    <p class="muted">
      {#if channel}<a href={channelPath(channel.handle)}>{channel.name}</a> ·{/if}
      {facts}
    </p>
    {#if can_manage && !is_saved}
      <CollectionAudience {collection} />
      {#if collection.course}<CourseMembers {id} course={collection.course} />{/if}
      <MissingRole {collection} />
    {/if}
    {#if page.progress && (!can_manage || hasFinished)}<CourseProgress {id} progress={page.progress} />{/if}
    <div class="chips">
      {#if page.resume}
        {const label = $derived(m.collections_continue_named({ title: page.resume.title }))}
        <a class="button primary" href={watchPath(page.resume.id, undefined, undefined, id)} aria-label={label} title={label}>
          <Icon icon={StepForward} />{m.collections_continue()}
        </a>
      {/if}
      {#if first && !playsFromMenu}
        <a
          class={['button', { primary: !page.resume }]}
          href={watchPath(first.id, undefined, undefined, id)}
          onclick={() => saveAutoplay(true, true)}
        >
          <Icon icon={Play} />{m.collections_play_all()}
        </a>
      {/if}
      {#if hasDesk(collection)}<DeskButtons {collection} {page} />{/if}
      {#if mayFollow && !followsFromMenu}<FollowButton name={title} isFollowed={collection.pinned} onChange={follow} />{/if}
      <div class="last">
        {#if !is_saved && !launch.token}
          <button class="button" type="button" onclick={() => void orExplain(openSharing)}>
            <Icon icon={Share2} />{m.watch_share()}
          </button>
        {/if}
        {#if entries.length > 0}<Menu label={m.watch_more()} {entries}><Icon icon={Ellipsis} /></Menu>{/if}
      </div>
    </div>
    {#if collection.description}<Description video={{ description: collection.description, duration_ms: null }} />{/if}
  </div>
</header>
<EndNotices {collection} onBringBack={() => void orExplain(() => archive(false))} onChangeDeletion={() => (dialog = 'deletion')} />

{#if ShareCollection}
  <ShareCollection {collection} onChange={page.showShared.bind(page)} onClose={() => (ShareCollection = null)} />
{/if}
{#if dialog === 'edit'}
  <CollectionForm {collection} onSave={(saved) => page.showShared(saved)} onClose={() => (dialog = null)} />
{:else if dialog === 'copy'}
  <UseAgain {collection} onClose={() => (dialog = null)} />
{:else if dialog === 'download' && collection.download}
  <DownloadDialog address={collection.download} onClose={() => (dialog = null)} />
{:else if dialog === 'deletion'}
  <DeletionForm {collection} onSave={(saved) => page.showShared(saved)} onClose={() => (dialog = null)} />
{:else if dialog === 'delete'}
  <DeleteQuestion {collection} onClose={() => (dialog = null)} />
{/if}

<style>
  header {
    display: grid;
    grid-template-columns: minmax(0, 17rem) minmax(0, 1fr);
    align-items: start;
    gap: var(--space-6);
    margin-bottom: var(--space-6);
  }

  header > div {
    align-self: center;
    overflow-wrap: anywhere;
  }

  h1 {
    font-size: var(--text-3xl);
  }

  .chips {
    margin-top: var(--space-4);
  }

  /* The menu does not wrap into a line of its own. */
  .last {
    display: flex;
    align-items: center;
    gap: inherit;
  }

  @container sheet (max-width: 40rem) {
    header {
      grid-template-columns: minmax(0, 1fr);
      gap: var(--space-4);
    }

    /* It would only push the buttons and the tabs down. */
    header > :global(.thumb:has(.soon)),
    .desk > :global(.thumb) {
      display: none;
    }
  }
</style>
