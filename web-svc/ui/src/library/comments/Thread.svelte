<script lang="ts">
  import { addComment, type Comment } from '../../api/library/comments';
  import { tell } from '../../utilities/tell';
  import { keepDraft } from '../../api/offline/drafts.svelte';
  import { m } from '../../paraglide/messages';
  import { authorOf } from './comment-author';
  import CommentForm from './CommentForm.svelte';
  import CommentItem from './CommentItem.svelte';
  import type { OpenDiscussion } from './open-discussion.svelte';

  interface Props {
    thread: Comment;
    open: OpenDiscussion;
    duration_ms: number | null;
    isMarked: boolean;
    onTime?(time_s: number): void;
  }
  const { thread, open, duration_ms, isMarked, onTime }: Props = $props();

  /** It outlasts the field, which closes when another thread gets one. */
  let draft = $state('');

  const forgetDraft = keepDraft(
    () => `reply:${thread.id}`,
    () => draft || null,
    (kept) => (draft = kept),
  );

  async function reply(text: string, isPublic: boolean): Promise<void> {
    await addComment(open.video, { text, reply_to: thread.id, public: isPublic || undefined });
    forgetDraft();
    await open.refresh();
    [draft, open.replyingTo] = ['', null];
    tell(m.comments_told_replied());
  }
</script>

<li id="comment-{thread.id}" class={{ marked: isMarked }}>
  <CommentItem comment={thread} {open} {duration_ms} {onTime} />
  <div class="replies">
    {#each thread.replies as comment (comment.id)}<CommentItem {comment} {open} {duration_ms} {onTime} />{/each}
    {#if open.mayWrite}
      <!-- The focus stays in here when the form and the button replace each other. -->
      <div>
        {#if open.replyingTo === thread.id}
          <CommentForm
            label={m.comments_reply_to({ name: authorOf(thread) })}
            action={m.comments_reply()}
            isPublic={thread.public && open.page?.discussion.public}
            publicName={open.page?.public_name}
            bind:text={draft}
            onSend={reply}
            onCancel={() => (open.replyingTo = null)}
          />
        {:else}
          <button class="button quiet" type="button" onclick={() => open.replyTo(thread.id)}>
            {draft ? m.comments_reply_unsent() : m.comments_reply()}
          </button>
        {/if}
      </div>
    {/if}
  </div>
</li>

<style>
  li {
    margin-inline: calc(-1 * var(--space-2));
    padding: var(--space-2);
    border-radius: var(--radius-m);
  }

  .marked {
    outline: 1px solid var(--accent);
  }

  .replies {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-2);
    margin: var(--space-2) 0 0 calc(2rem + var(--space-3));
  }

  .quiet {
    display: flex;
    width: fit-content;
    margin: calc(-1 * var(--space-2)) 0 0 -0.875rem;
    color: var(--accent);
    font-size: var(--text-s);
  }
</style>
