<script lang="ts">
  import { Lock } from 'lucide';
  import { untrack } from 'svelte';
  import { addComment, choiceOf, type Discussion } from '../../api/library/comments';
  import { isConflict } from '../../api/problem';
  import { loadedGenerations, type Video } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import { formatDuration } from '../../utilities/format';
  import { tell } from '../../utilities/tell';
  import { toaster } from '../../utilities/toast.svelte';
  import { keepDraft } from '../../api/offline/drafts.svelte';
  import { m } from '../../paraglide/messages';
  import type { PlayerState } from '../../video/player/player-state.svelte';
  import CommentForm from './CommentForm.svelte';
  import type { OpenDiscussion } from './open-discussion.svelte';

  interface Props {
    video: Video;
    player: PlayerState;
    open: OpenDiscussion;
    discussion: Discussion;
  }
  const { video, player, open, discussion }: Props = $props();

  let form: { send(): Promise<boolean> };
  let text = $state('');
  let namesMoment = $state(true);
  /** It begins on for feedback, so that a draft stays private when the hand-in is shown to the others. */
  let wantsPrivacy = $state(untrack(() => discussion.only_private || (discussion.can_manage && Boolean(video.hand_in))));
  let moment_ms = $state(0);
  let generation: number | undefined;

  const isFeedback = $derived(discussion.can_manage && Boolean(video.hand_in));
  const isPrivate = $derived(wantsPrivacy || discussion.only_private);
  const readers = $derived.by(() => {
    if (!discussion.can_manage) return m.comments_private_hint();
    return isFeedback && video.hand_in?.was_signed_in ? m.comments_feedback_hint() : m.comments_managers_hint();
  });

  const forgetDraft = keepDraft(
    () => `thread:${video.id}:${JSON.stringify(choiceOf(discussion))}`,
    () => (text ? { text, namesMoment, wantsPrivacy: isPrivate, moment_ms, generation } : null),
    (kept) => ({ text, namesMoment, wantsPrivacy, moment_ms, generation } = kept),
  );

  // The moment is the one at which the person begins to write.
  $effect(() => {
    if (text) return;
    generation = player.media ? loadedGenerations.get(player.media) : undefined;
    const isLatest = video.state === 'ready' && generation === video.playback?.generation;
    moment_ms = Math.floor(Math.min(player.time_s * 1000, (isLatest && video.duration_ms) || Infinity));
  });

  async function send(text: string, isPublic: boolean): Promise<void> {
    const at_ms = namesMoment && moment_ms > 0 ? moment_ms : undefined;
    const comment = { ...open.choice, text, private: isPrivate, public: isPublic || undefined };
    try {
      await addComment(video.id, { ...comment, at_ms }, generation);
    } catch (error) {
      if (!at_ms || !isConflict(error)) throw error;
      // All comments lose their moment with a new file. A closed discussion refuses this request, too.
      await addComment(video.id, comment);
      toaster.show(m.comments_without_moment());
    }
    forgetDraft();
    await open.refresh();
    tell(m.comments_told_sent());
  }
</script>

<CommentForm
  label={isFeedback && isPrivate ? m.comments_write_feedback() : m.comments_write()}
  action={m.comments_send()}
  isPublic={discussion.public && !isPrivate}
  publicName={open.page?.public_name}
  bind:text
  bind:this={form}
  onSend={send}
>
  {#if moment_ms > 0}
    <label class="check-row number">
      <input class="check" type="checkbox" bind:checked={namesMoment} />{m.comments_at({ time: formatDuration(moment_ms) || '0:00' })}
    </label>
  {/if}
  {#if !discussion.only_private}
    <label class="check-row"><input class="check" type="checkbox" bind:checked={wantsPrivacy} />{m.comments_private()}</label>
  {/if}
</CommentForm>
{#if isPrivate}<p class="muted"><Icon icon={Lock} small />{readers}</p>{/if}
{#if isFeedback}
  <!-- Other viewers need not load it. -->
  {#await import('../../components/LeaveQuestion.svelte') then { default: LeaveQuestion }}
    <LeaveQuestion
      title={m.comments_leave()}
      hint={m.comments_leave_hint()}
      action={m.comments_send()}
      isUnsaved={text.trim() !== ''}
      onDiscard={forgetDraft}
      onSave={() => form.send()}
    />
  {/await}
{/if}

<style>
  p {
    display: flex;
    align-items: center;
    gap: var(--space-2);
    font-size: var(--text-s);
  }
</style>
