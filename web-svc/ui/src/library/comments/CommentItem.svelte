<!-- One comment with its menu, without its replies. -->
<script lang="ts">
  import { Check, Ellipsis, EyeOff, Flag, Globe, Lock, Pencil, Pin, Trash2 } from 'lucide';
  import { changeComment, deleteComment, type Comment } from '../../api/library/comments';
  import Avatar from '../../components/Avatar.svelte';
  import { session } from '../../api/session.svelte';
  import { site } from '../../components/branding/site.svelte';
  import Dialog from '../../components/Dialog.svelte';
  import Icon from '../../components/Icon.svelte';
  import Menu, { type MenuEntry } from '../../components/menu/Menu.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatAgo, formatDuration, formatMoment } from '../../utilities/format';
  import { inCourse } from '../../utilities/routing/launch';
  import { tell } from '../../utilities/tell';
  import { keepDraft } from '../../api/offline/drafts.svelte';
  import { m } from '../../paraglide/messages';
  import { splitDescription } from '../../video/details/description-parts';
  import { authorOf } from './comment-author';
  import CommentForm from './CommentForm.svelte';
  import type { OpenDiscussion } from './open-discussion.svelte';
  import ReportDialog from './ReportDialog.svelte';

  interface Props {
    comment: Comment;
    open: OpenDiscussion;
    duration_ms: number | null;
    /** Missing on a page without a player. */
    onTime?(time_s: number): void;
  }
  const { comment, open, duration_ms, onTime }: Props = $props();

  const attempt = new Attempt();
  let isEditing = $state(false);
  let draft = $state('');
  let isAsking = $state(false);
  let isReporting = $state(false);

  const manages = $derived(open.page?.discussion.can_manage ?? false);
  const author = $derived(authorOf(comment));
  const isFirst = $derived(!comment.reply_to);
  const isRemoved = $derived(comment.text === '');
  const parts = $derived(splitDescription(comment.text, duration_ms));
  const entries = $derived.by(() => {
    const { is_own, by_manager, pinned, answered } = comment;
    const all: MenuEntry[] = [];
    if (is_own && open.mayWrite) all.push({ label: m.comments_edit(), icon: Pencil, onSelect: edit });
    if (manages && isFirst) all.push({ label: pinned ? m.comments_unpin() : m.comments_pin(), icon: Pin, onSelect: togglePin });
    if (manages && isFirst && !by_manager && !isRemoved) {
      all.push({
        label: answered ? m.comments_mark_open() : m.comments_mark_answered(),
        icon: Check,
        onSelect: toggleAnswered,
      });
    }
    if (is_own || manages) all.push({ label: m.comments_delete(), icon: Trash2, danger: true, onSelect: () => (isAsking = true) });
    else if (site.current.allow_reports && session.hasAccount && !isRemoved)
      all.push({ label: m.moderation_report(), icon: Flag, onSelect: () => (isReporting = true) });
    return all;
  });

  const forgetDraft = keepDraft(
    () => `comment:${comment.id}`,
    () => (isEditing && draft !== comment.text ? draft : null),
    (kept) => {
      draft = kept;
      isEditing = true;
    },
  );

  function edit(): void {
    [draft, isEditing] = [comment.text, true];
  }

  function change(request: () => Promise<unknown>, result: string): void {
    void attempt.run(async () => {
      await request();
      await open.refresh();
      tell(result);
    });
  }

  function togglePin(): void {
    const pinned = !comment.pinned;
    change(() => changeComment(open.video, comment.id, { pinned }), pinned ? m.comments_told_pinned() : m.comments_told_unpinned());
  }

  function toggleAnswered(): void {
    const answered = !comment.answered;
    change(() => changeComment(open.video, comment.id, { answered }), answered ? m.comments_told_answered() : m.comments_told_open());
  }

  async function save(text: string): Promise<void> {
    await changeComment(open.video, comment.id, { text });
    forgetDraft();
    await open.refresh();
    isEditing = false;
    tell(m.comments_told_saved());
  }

  function remove(): void {
    isAsking = false;
    change(() => deleteComment(open.video, comment.id), m.comments_told_deleted());
  }

  function jump(event: MouseEvent, time_s: number): void {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    onTime?.(time_s);
  }
</script>

{#snippet stamp(text: string, time_s: number, classes: string)}<a
    class="number {classes}"
    href={inCourse(`/v/${open.video}?t=${Math.floor(time_s)}`)}
    onclick={(event) => jump(event, time_s)}
  >
    {text}
  </a>{/snippet}

<div class="comment">
  <Avatar name={author} />
  <div class="content">
    <div class="facts">
      <strong class={{ manager: comment.by_manager }}>{author}</strong>
      {#if comment.by_manager}<span class="badge">{m.comments_manager()}</span>{/if}
      <time class="muted" datetime={comment.created_at} title={formatMoment(comment.created_at)}>{formatAgo(comment.created_at)}</time>
      {#if comment.edited}<span class="muted">{m.comments_edited()}</span>{/if}
      {#if comment.at_ms !== null}
        {const time = $derived(formatDuration(comment.at_ms) || '0:00')}
        {#if onTime}{@render stamp(time, comment.at_ms / 1000, 'badge good')}{:else}<span class="badge number">{time}</span>{/if}
      {/if}
      {#if comment.pinned}<span class="badge"><Icon icon={Pin} />{m.comments_pinned()}</span>{/if}
      {#if comment.answered}<span class="badge"><Icon icon={Check} />{m.comments_answered()}</span>{/if}
      {#if isFirst && comment.private}<span class="badge"><Icon icon={Lock} />{m.comments_private()}</span>{/if}
      {#if comment.public && open.page?.discussion.public && session.user}<span class="badge">
          <Icon icon={Globe} />{m.comments_public()}
        </span>{/if}
      {#if isFirst && comment.hidden}<span class="badge warning"><Icon icon={EyeOff} />{m.comments_hidden()}</span>{/if}
    </div>
    {#if isEditing}
      <CommentForm
        label={m.comments_your_text()}
        action={m.shell_save()}
        bind:text={draft}
        isPublic={comment.public && open.page?.discussion.public}
        publicName={open.page?.public_name}
        onSend={save}
        onCancel={() => (isEditing = false)}
      />
    {:else if isRemoved}
      <p class="muted">{m.comments_removed()}</p>
    {:else}
      <!-- Line breaks in the markup would appear in the text. -->
      <p dir="auto">
        {#each parts as { text, time_s, url }, i (i)}{#if time_s !== undefined}{@render stamp(text, time_s, '')}{:else if url}<a
              href={url}
              target="_blank"
              rel="noopener nofollow ugc"
            >
              {text}
            </a>{:else}{text}{/if}{/each}
      </p>
    {/if}
    {#if attempt.error}<Notice error={attempt.error} />{/if}
  </div>
  {#if entries.length > 0}<Menu label={m.comments_options_of({ name: author })} {entries}><Icon icon={Ellipsis} /></Menu>{/if}
</div>

{#if isReporting}<ReportDialog video={open.video} comment={comment.id} bind:open={isReporting} />{/if}
{#if isAsking}
  <Dialog title={m.comments_delete_title()} bind:open={isAsking}>
    <p>{comment.replies.length > 0 ? m.comments_delete_thread_hint() : m.comments_delete_hint()}</p>
    {#snippet footer()}
      <button class="button" type="button" data-focus onclick={() => (isAsking = false)}>{m.shell_cancel()}</button>
      <button class="button danger" type="button" onclick={remove}>{m.comments_delete()}</button>
    {/snippet}
  </Dialog>
{/if}

<style>
  .comment {
    display: flex;
    align-items: start;
    gap: var(--space-3);
  }

  .content {
    display: grid;
    flex: 1;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-1);
    min-width: 0;
    overflow-wrap: anywhere;
  }

  .facts {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-1) var(--space-2);
    min-height: 1.5rem;
    font-size: var(--text-s);
  }

  strong {
    font-weight: 600;
  }

  .manager {
    color: var(--accent);
  }

  /* Stacked accents must not cover other comments. */
  .content > p {
    overflow: hidden;
    line-height: 1.55;
    white-space: pre-line;
  }
</style>
