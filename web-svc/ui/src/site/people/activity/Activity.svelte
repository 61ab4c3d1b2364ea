<script lang="ts">
  import { ScrollText } from 'lucide';
  import { untrack } from 'svelte';
  import { roleName, type Role } from '../../../api/accounts/accounts';
  import { listActivity, type Activity, type SiteChange } from '../../../api/site/activity';
  import { AUDIENCES, audienceName } from '../../../api/library/audiences';
  import type { Visibility } from '../../../api/video';
  import LoadMore from '../../../video/lists/LoadMore.svelte';
  import { PagedList } from '../../../video/lists/paged-list.svelte';
  import Avatar from '../../../components/Avatar.svelte';
  import EmptyState from '../../../components/feedback/EmptyState.svelte';
  import { formatAgo, formatDate, formatMoment, regionalLocale } from '../../../utilities/format';
  import { navigation } from '../../../utilities/routing/navigation.svelte';
  import { activityPath, collectionPath, streamPath, watchPath } from '../../../utilities/routing/route';
  import { session } from '../../../api/session.svelte';
  import { m } from '../../../paraglide/messages';
  import Gate from '../../../components/feedback/Gate.svelte';
  import { pageTitle } from '../../../components/branding/site.svelte';
  import { EVENTS } from './activity-events';

  interface Props {
    /** The id of a person. Without it, the page shows the changes of everybody. */
    person?: string;
  }
  const { person }: Props = $props();

  /** They follow the name of the person. */
  const KINDS: Record<Activity['kind'], () => string> = {
    'invitation-created': m.people_activity_invitation_created,
    'invitation-accepted': m.people_activity_invitation_accepted,
    'person-added': m.people_activity_person_added,
    'role-changed': m.people_activity_role_changed,
    'person-changed': m.people_activity_person_changed,
    'person-removed': m.people_activity_person_removed,
    'token-created': m.people_activity_token_created,
    'audience-changed': m.people_activity_audience_changed,
    'video-deleted': m.people_activity_video_deleted,
    'video-restored': m.people_activity_video_restored,
    'link-created': m.people_activity_link_created,
  };

  const SETTINGS: Record<string, (() => string) | undefined> = {
    name: m.site_name,
    logo: m.site_logo,
    accent: m.site_accent,
    legal_url: m.shell_legal,
    default_visibility: m.site_audience,
    second_factor_roles: m.people_factor_roles,
    description: m.channels_description,
    about: m.channels_about_page,
    featured_videos: m.channels_featured,
    featured_collections: m.channels_featured,
    allow_channels: m.channels_allow,
    allow_indexing: m.channels_indexing,
    show_views: m.channels_show_views,
    hide_name: m.site_hide_name,
    allow_public_comments: m.moderation_allow_public_comments,
    allow_account_requests: m.moderation_allow_account_requests,
    allow_likes: m.moderation_allow_likes,
    allow_reports: m.moderation_allow_reports,
  };

  const list = $derived(session.isAdmin ? navigation.keep(`activity ${person ?? ''}`, createList) : null);
  $effect(() => {
    const opened = list;
    return untrack(() => opened?.open());
  });

  function createList(): PagedList<Activity | SiteChange> {
    return new PagedList((cursor, signal) => listActivity({ cursor, person }, signal), ({ id }) => id);
  }

  /** The server puts this in the place of an erased name. */
  const REMOVED_PERSON = 'removed person';

  function subjectPath({ kind, video_id, collection_id, stream_id, person_id }: Activity): string {
    if (stream_id && !video_id) return streamPath(stream_id);
    if (collection_id && !video_id) return collectionPath(collection_id);
    if (kind === 'video-deleted') return '/trash';
    return video_id ? watchPath(video_id) : activityPath(person_id ?? undefined);
  }

  function detailOf({ kind, event, detail }: Activity): string | null {
    if (detail === null || kind === 'person-removed' || event?.startsWith('group') || event?.startsWith('webhook') || event === 'owner-changed') return detail;
    if (kind === 'invitation-accepted') return m.people_activity_invited_by({ name: detail });
    if (event === 'collection-deletion-changed') return formatDate(`${detail}T12:00`);
    if (/^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(detail)) return formatMoment(detail);
    return kind === 'audience-changed' && detail in AUDIENCES ? audienceName(detail as Visibility) : roleName(detail as Role);
  }
</script>

<svelte:head><title>{pageTitle(m.shell_activity())}</title></svelte:head>

<Gate allowed={session.isAdmin} needsAccounts>
  <div class="section-head">
    <h1>{m.shell_activity()}</h1>
    {#if person}<a class="button" href={activityPath()}>{m.people_activity_all()}</a>{/if}
  </div>
  {#if list?.empty}
    <EmptyState title={m.people_activity_empty()} icon={ScrollText} level={2}><p>{m.people_activity_hint()}</p></EmptyState>
  {:else}
    <p class="muted hint">{m.people_activity_hint()}</p>
    <ul aria-busy={list?.loading}>
      {#each list?.items ?? [] as activity (activity.id)}
        {const who = $derived(activity.who === REMOVED_PERSON ? m.people_activity_removed_person() : activity.who)}
        <li>
          <Avatar name={who} />
          <div>
            <p>
              {#if activity.who_id}<a href={activityPath(activity.who_id)}>{who}</a>{:else}{m.people_activity_operator()}{/if}
              {'settings' in activity ? m.people_activity_site_changed() : (EVENTS[activity.event ?? ''] ?? KINDS[activity.kind])()}
            </p>
            <p class="muted">
              {#if 'settings' in activity}
                {activity.settings.map((name) => SETTINGS[name]?.() ?? name).join(' · ')}
              {:else}
                {const detail = $derived(detailOf(activity))}
                {#if activity.subject}<a href={subjectPath(activity)}>{activity.subject}</a>{detail && ' · '}{/if}{detail}
              {/if}
            </p>
          </div>
          <time class="muted" datetime={activity.at} title={new Date(activity.at).toLocaleString(regionalLocale())}>{formatAgo(activity.at)}</time>
        </li>
      {/each}
      {#if list?.loading}<li><span class="skeleton"></span></li>{/if}
    </ul>
  {/if}
  {#if list}<LoadMore {list} />{/if}
</Gate>

<style>
  .hint {
    margin-bottom: var(--space-4);
  }

  li {
    display: flex;
    gap: var(--space-3);
    padding: var(--space-3) 0;
    border-top: 1px solid var(--line);
  }

  li > div {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }

  li .muted {
    font-size: var(--text-s);
  }

  time {
    white-space: nowrap;
  }

  .skeleton {
    width: 14rem;
    height: 2.5rem;
  }
</style>
