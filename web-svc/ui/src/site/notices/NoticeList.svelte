<script lang="ts">
  import {
    Bell,
    CalendarClock,
    CircleAlert,
    Film,
    Inbox,
    MessageCircle,
    Radio,
    Share2,
    Trash2,
    TriangleAlert,
    type IconNode,
  } from 'lucide';
  import { onMount } from 'svelte';
  import { listNotices, markRead, type Notice } from '../../api/accounts/notices';
  import Icon from '../../components/Icon.svelte';
  import Failure from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatAgo, formatMoment } from '../../utilities/format';
  import { describeFinding } from '../machines/verdict-texts';
  import TryAgain from '../../components/feedback/TryAgain.svelte';
  import { m } from '../../paraglide/messages';

  interface Props {
    onRead(): void;
    onChoose(): void;
  }
  const { onRead, onChoose }: Props = $props();

  const ICONS: Record<string, IconNode | undefined> = {
    'new-video': Film,
    broadcast: Radio,
    shared: Share2,
    question: MessageCircle,
    reply: MessageCircle,
    feedback: MessageCircle,
    'hand-in': Inbox,
    assignment: Inbox,
    'assignment-due': CalendarClock,
    due: CalendarClock,
    deletion: Trash2,
    failed: CircleAlert,
    lost: CircleAlert,
    warning: TriangleAlert,
  };

  const loading = new Attempt();
  let notices: Notice[] | null = $state.raw(null);

  onMount(() => void load());

  /** The list is not loaded again after the marking, so new notices stay highlighted. */
  async function load(): Promise<void> {
    await loading.run(async () => {
      notices = await listNotices();
      const [newest] = notices;
      if (newest && notices.some(({ unread }) => unread)) await markRead(newest.at);
      onRead();
    });
  }

  function describeDeadline({ kind, assignment }: Notice, time: string): string {
    if (assignment) return m.desk_due({ time });
    return kind === 'deletion' ? m.notices_deletion({ time }) : m.notices_due({ time });
  }
</script>

{#if notices?.length}
  <ul>
    {#each notices as notice (notice)}
      <li>
        <a href={notice.path} class={{ unread: notice.unread }} onclick={onChoose}>
          <Icon icon={ICONS[notice.kind] ?? Bell} />
          <div>
            <p class="text">{notice.finding ? describeFinding(notice.finding).title : notice.text}</p>
            {#if notice.excerpt}<p class="muted excerpt" dir="auto">{notice.excerpt}</p>{/if}
            {#if notice.deadline}
              <p class="muted">
                {describeDeadline(notice, formatMoment(notice.deadline))}
              </p>
            {/if}
            <time class="muted" datetime={notice.at} title={formatMoment(notice.at)}>{formatAgo(notice.at)}</time>
          </div>
          {#if notice.unread}<span class="dot"><span class="visually-hidden">{m.notices_new()}</span></span>{/if}
        </a>
      </li>
    {/each}
  </ul>
{:else if notices}
  <p class="muted">{m.notices_none()}</p>
{:else if loading.error}
  <Failure error={loading.error}><TryAgain onLoad={load} /></Failure>
{:else}
  <span class="skeleton" aria-busy="true"></span>
{/if}

<style>
  ul {
    display: grid;
    gap: 2px;
    margin: 0 -0.625rem;
  }

  a {
    display: flex;
    gap: var(--space-3);
    padding: 0.625rem;
    border-radius: var(--radius-m);
    color: var(--text);
    text-decoration: none;
  }

  a.unread {
    background: var(--accent-soft);
  }

  a:hover {
    background: var(--fill-strong);
  }

  a > :global(.icon) {
    color: var(--text-muted);
  }

  div {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }

  .unread .text {
    font-weight: 600;
  }

  .muted {
    font-size: var(--text-s);
  }

  .excerpt {
    display: -webkit-box;
    overflow: hidden;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
  }

  .dot {
    position: relative;
    flex: none;
    width: 0.5rem;
    height: 0.5rem;
    margin-top: 0.4375rem;
    border-radius: 50%;
    background: var(--accent);
  }

  .skeleton {
    height: 3.5rem;
  }
</style>
