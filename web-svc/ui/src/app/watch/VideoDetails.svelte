<script lang="ts">
  import { Bookmark, BookmarkCheck, Captions, ChartNoAxesColumn, Clock, Ellipsis, Flag, Info, Link, Pencil, Replace, Scissors, Share2, Star, Trash2 } from 'lucide';
  import { AUDIENCES } from '../../api/library/audiences';
  import { restoreVideo } from '../../api/client';
  import { attendanceOf, authorOf, canBeCut, isAhead, isGrowing, noticesOf, pendingEdit, shownDateOf, tagsOf, type Video } from '../../api/video';
  import { collectEntry, loadCollecting } from '../../library/actions/video-actions';
  import ChannelLine from '../../library/channels/ChannelLine.svelte';
  import Clamp from '../../components/Clamp.svelte';
  import Icon from '../../components/Icon.svelte';
  import DownloadButton from '../../video/details/DownloadButton.svelte';
  import Menu, { type MenuEntry } from '../../components/menu/Menu.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatDate, formatDuration, formatMoment, formatNumber, formatVideoDate } from '../../utilities/format';
  import { launch } from '../../utilities/routing/launch';
  import { loadOrExplain } from '../../utilities/load-code';
  import { navigation } from '../../utilities/routing/navigation.svelte';
  import { collectionPath, cutPath, editPath, statisticsPath, videosPath, watchPath } from '../../utilities/routing/route';
  import { session } from '../../api/session.svelte';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import type { PlayerState } from '../../video/player/player-state.svelte';
  import { hasGuests, isWithheld, widestVisibility } from '../../video/audience/reach';
  import { copyLink, shareVideo } from '../../library/sharing/share-video';
  import { whoCanWatch } from '../../video/audience/who-can-watch';
  import SlideStrip from '../../video/slides/SlideStrip.svelte';
  import AttendanceNote from '../../library/statistics/attendance/AttendanceNote.svelte';
  import CaptionProgress from '../../video/status/CaptionProgress.svelte';
  import Description from '../../video/details/Description.svelte';
  import Progress from '../../video/status/Progress.svelte';
  import type { WatchedVideo } from '../../video/details/watched-video.svelte';
  import { site } from '../../components/branding/site.svelte';
  import LikeButton from './LikeButton.svelte';
  import { openVideo } from './open-video.svelte';

  interface Props {
    video: Video;
    watched: WatchedVideo;
    player: PlayerState;
  }
  const { video, watched, player }: Props = $props();

  const deleting = new Attempt();
  /** The audience then needs a sentence, which gets a line of its own. */
  const hasReasons = $derived(Boolean(video.home || video.loans?.length || video.available_until) || isWithheld(video) || hasGuests(video));
  const audience = $derived({
    icon: isWithheld(video) ? Clock : AUDIENCES[widestVisibility(video)].icon,
    name: whoCanWatch(video),
  });
  const channel = $derived(launch.token ? null : video.channel);
  const second = $derived(Math.floor(player.linkTime_s));
  const needsRelease = $derived(Boolean(video.hand_in) || video.audience?.withheld === 'draft');
  const release = $derived(needsRelease ? loadOrExplain(() => import('./Release.svelte')) : null);
  const mayReport = $derived(site.current.allow_reports && session.hasAccount && !video.can_manage);
  let isReporting = $state(false);
  let detailsOpen = $state(false);
  // The parts that only managers see would delay the first picture for everybody.
  let TechnicalDetails: (typeof import('./TechnicalDetails.svelte'))['default'] | undefined = $state.raw();

  const siteEntries: MenuEntry[] = $derived([
    {
      label: second > 0 ? m.watch_copy_link_at({ time: formatDuration(second * 1000) }) : m.watch_copy_link(),
      icon: Link,
      onSelect: () => void copyLink(video, share, second > 0 ? second : undefined),
    },
    ...(session.mayUpload ? [collectEntry(video, (changed) => watched.replace(changed))] : []),
    ...(session.isAdmin ? [{ label: m.channels_feature(), icon: Star, onSelect: () => void feature() }] : []),
    ...(mayReport ? [{ label: m.moderation_report(), icon: Flag, onSelect: () => (isReporting = true) }] : []),
  ]);
  const entries = $derived.by((): MenuEntry[] => {
    if (launch.token) return video.can_manage ? ownerEntries() : [];
    return video.can_manage ? [...siteEntries, 'line', ...ownerEntries()] : siteEntries;
  });

  function ownerEntries(): MenuEntry[] {
    return [
      { label: m.watch_edit_details(), icon: Pencil, href: editPath(video.id) },
      ...(canBeCut(video) ? [{ label: m.cut_title(), icon: Scissors, href: cutPath(video.id) }] : []),
      ...(video.live ? [] : [{ label: m.replace_choose(), icon: Replace, href: `${editPath(video.id)}#file` }]),
      { label: m.watch_captions(), icon: Captions, href: `${editPath(video.id)}#captions` },
      { label: m.statistics_title(), icon: ChartNoAxesColumn, href: statisticsPath('video', video.id) },
      { label: m.watch_technical(), icon: Info, onSelect: () => void showDetails() },
      'line',
      { label: m.watch_delete(), icon: Trash2, onSelect: remove, danger: true },
    ];
  }

  async function showDetails(): Promise<void> {
    TechnicalDetails ??= (await loadOrExplain(() => import('./TechnicalDetails.svelte')))?.default;
    detailsOpen = TechnicalDetails !== undefined;
  }

  async function feature(): Promise<void> {
    await (await loadOrExplain(() => import('../../library/channels/featuring')))?.feature('featured_videos', video.id);
  }

  function share(): void {
    void shareVideo(video.id, { position_s: player.linkTime_s, collection: watched.collection, onChange: (changed) => watched.replace(changed) });
  }

  async function toggleSaved(): Promise<void> {
    const saved = !video.saved;
    if (await (await loadCollecting())?.saveVideo(video, saved)) watched.replace({ ...video, saved });
  }

  async function remove(): Promise<void> {
    const { id, state } = video;
    const title = video.title || m.shell_untitled();
    if (!(await deleting.run(() => watched.delete()))) return;
    // Otherwise, it would play on in the small player.
    openVideo.playsOn = null;
    navigation.go('/');
    const undo = async (): Promise<void> => {
      await restoreVideo(id);
      // Back to where the person was, unless they have gone on to something else.
      if (navigation.route.page === 'home') navigation.go(watchPath(id));
    };
    // The bytes of an unfinished upload are gone.
    if (state === 'uploading') toaster.show(m.upload_cancelled({ title }));
    else toaster.show(m.home_deleted({ title }), undo);
  }
</script>

{#snippet badge()}
  {#if launch.token}
    <span class="badge"><Icon icon={audience.icon} />{audience.name}</span>
  {:else}
    <button class="badge" type="button" aria-label={m.watch_who({ name: audience.name })} onclick={share}>
      <Icon icon={audience.icon} />{audience.name}
    </button>
  {/if}
{/snippet}

<article>
  {#if attendanceOf(video)}
    <AttendanceNote {video} {player} />
    <div class="share">
      {#await player.hasData && import('../../library/statistics/progress/VideoShare.svelte').catch(() => null) then loaded}
        {#if loaded}<loaded.default {video} {player} />{/if}
      {/await}
    </div>
  {/if}
  <Clamp lines={3}><h1>{video.title || m.shell_untitled()}</h1></Clamp>
  {#if channel}<div class="channel"><ChannelLine {channel} isOwn={video.is_own === true} /></div>{/if}
  <div class="about">
    <div class="facts">
      {#if authorOf(video) && !session.open && !channel}<strong>{authorOf(video)}</strong>{/if}
      {#if video.loan}
        <a class="home" href={collectionPath(video.loan.collection)}>{video.loan.title}</a>
      {:else if video.collection && video.home?.title}
        <a class="home" href={collectionPath(video.collection)}>{video.home.title}</a>
      {/if}
      <time datetime={shownDateOf(video)} title={formatDate(shownDateOf(video))}>
        {video.recorded_at && !video.live && !video.channel ? m.home_recorded({ date: formatDate(video.recorded_at) }) : formatVideoDate({ ...video, recorded_at: null })}
      </time>
      {#if typeof video.views === 'number'}<span>{m.channels_views({ count: video.views, shown: formatNumber(video.views) })}</span>{/if}
      {#if !video.can_manage && isAhead(video.available_until)}
        <span>{m.ends_until({ time: formatMoment(video.available_until ?? '') })}</span>
      {/if}
      {#if video.can_manage && !hasReasons}{@render badge()}{/if}
      {#if video.live || (video.can_manage && isGrowing(video))}<Progress {video} />{/if}
      <CaptionProgress {video} />
    </div>
    <div class="actions">
      {#if site.current.allow_likes && !launch.token}<LikeButton id={video.id} />{/if}
      {#if !launch.token}<button class="button" type="button" onclick={share}><Icon icon={Share2} />{m.watch_share()}</button>{/if}
      {#if session.user && !launch.token}
        <button class="button" type="button" aria-pressed={video.saved ?? false} onclick={() => void toggleSaved()}>
          <Icon icon={video.saved ? BookmarkCheck : Bookmark} />{video.saved ? m.collections_saved() : m.collections_save()}
        </button>
      {/if}
      <DownloadButton source={video} />
      {#if entries.length > 0}<Menu label={m.watch_more()} class="button" {entries}><Icon icon={Ellipsis} />{m.watch_more()}</Menu>{/if}
    </div>
  </div>
  {#if video.can_manage && hasReasons}<p class="reasons">{@render badge()}</p>{/if}
  {#if video.live && video.can_manage}
    {#await loadOrExplain(() => import('../../library/live/broadcast/BroadcastPanel.svelte')) then loaded}
      {#if loaded}<div class="pending"><loaded.default id={video.id} onEnded={() => void watched.renew()} /></div>{/if}
    {/await}
  {/if}
  {#if deleting.error}<Notice error={deleting.error} />{/if}
  {#if video.playable && pendingEdit(video)}
    {#await loadOrExplain(() => import('../../video/status/PendingEdit.svelte')) then loaded}
      {#if loaded}<div class="pending"><loaded.default {video} {watched} /></div>{/if}
    {/await}
  {/if}
  {#if video.missing_qualities && video.can_manage && video.state === 'ready'}
    {#await loadOrExplain(() => import('../../video/status/MissingQualities.svelte')) then loaded}
      {#if loaded}<div class="pending"><loaded.default {video} {watched} /></div>{/if}
    {/await}
  {/if}
  {#await release then loaded}
    {#if loaded}<loaded.default {video} onChange={(changed) => watched.replace(changed)} />{/if}
  {/await}
  {#if noticesOf(video).length > 0}
    {#await loadOrExplain(() => import('../../video/status/FileNotices.svelte')) then loaded}
      {#if loaded}<loaded.default {video} onChange={(changed) => watched.replace(changed)} />{/if}
    {/await}
  {/if}
  {#if video.slide_count}<SlideStrip {video} {player} />{/if}
  {#if video.description}<Description {video} onTime={(time_s) => player.playFrom(time_s)} />{/if}
  {#if tagsOf(video).length > 0}
    <ul class="chips" aria-label={m.watch_tags()}>
      {#each video.tags as tag (tag)}<li><a class="chip" href={launch.collection ? collectionPath(launch.collection, tag) : videosPath({ tag })}><span>{tag}</span></a></li>{/each}
    </ul>
  {/if}
</article>

{#if isReporting}
  {#await loadOrExplain(() => import('../../library/comments/ReportDialog.svelte')) then loaded}
    {#if loaded}<loaded.default video={video.id} bind:open={isReporting} />{/if}
  {/await}
{/if}
{#if TechnicalDetails && video.can_manage}<TechnicalDetails {video} bind:open={detailsOpen} />{/if}

<style>
  .about {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--space-2) var(--space-4);
    min-height: 2.75rem;
    margin-top: var(--space-1);
  }

  /* The buttons stay where they are when the progress disappears. */
  .facts {
    display: flex;
    flex: 1 1 14rem;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.375rem 0.625rem;
    color: var(--text-muted);
  }

  strong {
    color: var(--text);
    font-weight: 600;
  }

  .share {
    min-height: 2.75rem;
  }

  .channel {
    margin-block: var(--space-3) var(--space-2);
  }

  .reasons,
  .pending {
    margin-top: var(--space-3);
  }

  .home {
    font-weight: 600;
    overflow-wrap: anywhere;
  }

  /* The reason why people can watch may need a second line. */
  .badge {
    position: relative;
    max-width: 100%;
    height: auto;
    min-height: 1.5rem;
    padding-block: 0.125rem;
    border: 0;
    text-align: start;
    white-space: normal;
    overflow-wrap: anywhere;
  }

  .chips {
    margin-top: var(--space-4);
  }

  .chips > li,
  .chip {
    max-width: 100%;
    text-decoration: none;
  }

  .chip > span {
    overflow: hidden;
    text-overflow: ellipsis;
  }

  button.badge:hover {
    background: var(--fill-strong);
  }

  .actions {
    display: flex;
    gap: var(--space-2);
  }

  /* A 44 px touch target around it. */
  @media (pointer: coarse) {
    .badge::after {
      position: absolute;
      inset: -10px 0;
      content: '';
    }
  }

  @media (max-width: 39.99rem) {
    h1 {
      font-size: var(--text-xl);
    }

    .about {
      display: block;
    }

    .facts {
      font-size: var(--text-s);
    }

    .actions {
      display: grid;
      grid-auto-columns: minmax(min-content, 1fr);
      grid-auto-flow: column;
      margin-top: var(--space-3);
    }

    .actions :global(.button) {
      flex-direction: column;
      gap: var(--space-1);
      height: 3.5rem;
      padding: 0;
      font-size: var(--text-xs);
    }

    .actions :global(.button .icon) {
      width: 1.25rem;
      height: 1.25rem;
      margin: 0;
    }
  }
</style>
