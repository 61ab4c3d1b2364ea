<!-- The open questions in all discussions that the person manages. -->
<script lang="ts">
  import { Check, Lock, MessageCircleQuestionMark } from 'lucide';
  import { untrack } from 'svelte';
  import { changeComment, listQuestions, type OpenQuestion } from '../api/comments';
  import EmptyState from '../components/EmptyState.svelte';
  import Icon from '../components/Icon.svelte';
  import Notice from '../components/Notice.svelte';
  import { Attempt } from '../lib/attempt.svelte';
  import { formatAgo, formatDuration } from '../lib/format';
  import { commentPath } from '../lib/route';
  import { session } from '../lib/session.svelte';
  import { m } from '../paraglide/messages';
  import Gate from '../shell/Gate.svelte';
  import { pageTitle } from '../site/site.svelte';

  const attempt = new Attempt();
  let questions: OpenQuestion[] | null = $state.raw(null);
  let cursor: string | null = $state(null);
  const isAllowed = $derived(session.mayUpload);

  $effect(() => {
    if (isAllowed) untrack(load);
  });

  function load(): void {
    void attempt.run(async () => {
      const page = await listQuestions(cursor ?? undefined);
      [questions, cursor] = [[...(cursor ? (questions ?? []) : []), ...page.items], page.next_cursor];
    });
  }

  function markAnswered(question: OpenQuestion): void {
    void attempt.run(async () => {
      await changeComment(question.video_id, question.comment.id, { answered: true });
      questions = (questions ?? []).filter((one) => one !== question);
    });
  }
</script>

<svelte:head><title>{pageTitle(m.comments_questions())}</title></svelte:head>

<Gate allowed={isAllowed}>
  <div class="section-head"><h1>{m.comments_questions()}</h1></div>
  {#if attempt.error}
    <Notice error={attempt.error}><button class="button" type="button" onclick={load}>{m.shell_try_again()}</button></Notice>
  {/if}
  {#if questions?.length === 0 && !cursor}
    <EmptyState title={m.comments_no_questions()} icon={MessageCircleQuestionMark} level={2}>
      <p>{m.comments_no_questions_hint()}</p>
    </EmptyState>
  {:else}
    <ul aria-busy={attempt.busy}>
      {#each questions ?? [] as question (question.comment.id)}
        {@const { video_id, video_title, discussion, comment } = question}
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
    {#if cursor}<button class="button" type="button" disabled={attempt.busy} onclick={load}>{m.shell_load_more()}</button>{/if}
  {/if}
</Gate>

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
