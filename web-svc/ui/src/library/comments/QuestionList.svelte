<script lang="ts">
  import { Check, Lock, MessageCircleQuestionMark } from 'lucide';
  import { changeComment, type OpenQuestion } from '../../api/library/comments';
  import LoadMore from '../../video/lists/LoadMore.svelte';
  import type { PagedList } from '../../video/lists/paged-list.svelte';
  import { removeWithUndo } from '../actions/video-actions';
  import EmptyState from '../../components/feedback/EmptyState.svelte';
  import Icon from '../../components/Icon.svelte';
  import { formatAgo, formatDuration } from '../../utilities/format';
  import { commentPath } from '../../utilities/routing/route';
  import { m } from '../../paraglide/messages';

  const { questions }: { questions: PagedList<OpenQuestion> } = $props();

  function markAnswered({ video_id, comment }: OpenQuestion): void {
    const mark = async (answered: boolean): Promise<void> => void (await changeComment(video_id, comment.id, { answered }));
    void removeWithUndo(
      m.desk_answered(),
      () => questions.remove(comment.id),
      () => mark(true),
      () => mark(false),
    );
  }
</script>

{#if questions.empty}
  <EmptyState title={m.comments_no_questions()} icon={MessageCircleQuestionMark} level={2}>
    <p>{m.comments_no_questions_hint()}</p>
  </EmptyState>
{:else}
  <ul aria-busy={questions.loading}>
    {#each questions.items as question (question.comment.id)}
      {const { video_id, video_title, discussion, comment } = $derived(question)}
      <li>
        <h2>{video_title || m.shell_untitled()}</h2>
        <div class="facts muted">
          <span>{[comment.author, discussion.title, formatAgo(comment.created_at)].filter(Boolean).join(' · ')}</span>
          {#if comment.at_ms !== null}<span class="badge good number">{formatDuration(comment.at_ms) || '0:00'}</span>{/if}
          {#if comment.private}<span class="badge"><Icon icon={Lock} />{m.comments_private()}</span>{/if}
        </div>
        <p dir="auto">{comment.text}</p>
        <div class="buttons">
          <a class="button" href={commentPath(video_id, comment.id, discussion.collection ?? undefined)}>{m.comments_reply()}</a>
          <button class="button quiet" type="button" onclick={() => markAnswered(question)}>
            <Icon icon={Check} />{m.comments_mark_answered()}
          </button>
        </div>
      </li>
    {/each}
  </ul>
  <LoadMore list={questions} />
{/if}

<style>
  ul {
    max-width: 48rem;
    margin-bottom: var(--space-4);
  }

  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-2);
    padding-block: var(--space-4);
    border-bottom: 1px solid var(--line);
    overflow-wrap: anywhere;
  }

  h2 {
    font-size: var(--text-m);
  }

  .facts,
  .buttons {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2);
  }

  .facts {
    font-size: var(--text-s);
  }

  li > p {
    overflow: hidden;
    white-space: pre-line;
  }
</style>
