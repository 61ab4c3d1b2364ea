<!-- The head of the editor. It saves the cuts or undoes them, and asks before unsaved ones get lost. -->
<script lang="ts">
  import { ChevronLeft, Scissors } from 'lucide';
  import { untrack } from 'svelte';
  import { saveCuts, undoCuts } from '../../api/library/editing';
  import { generationOf, type Video } from '../../api/video';
  import Icon from '../../components/Icon.svelte';
  import LeaveQuestion from '../../components/LeaveQuestion.svelte';
  import Notice from '../../components/feedback/Notice.svelte';
  import { Attempt } from '../../api/attempt.svelte';
  import { formatDuration } from '../../utilities/format';
  import { watchPath } from '../../utilities/routing/route';
  import { toaster } from '../../utilities/toast.svelte';
  import { m } from '../../paraglide/messages';
  import PendingEdit from '../../video/status/PendingEdit.svelte';
  import type { WatchedVideo } from '../../video/details/watched-video.svelte';
  import type { Editing } from './model/editing.svelte';
  import { areSame, keptIn } from './model/parts';

  interface Props {
    video: Video;
    watched: WatchedVideo;
    editing: Editing;
  }
  const { video, watched, editing }: Props = $props();
  const { draft, frames } = $derived(editing);

  const saving = new Attempt();
  const saved = $derived(frames.toParts(video.cuts?.keep));
  const isUnsaved = $derived(!areSame(draft.keep, saved));
  const length = (count: number): string => formatDuration(frames.toMs(count));

  // A draft without changes follows the cuts that somebody saves elsewhere.
  let known = untrack(() => saved);
  $effect(() => {
    const latest = saved;
    untrack(() => areSame(draft.keep, known) && draft.change(latest));
    known = latest;
  });

  function save(): Promise<boolean> {
    const sent = draft.keep;
    return saving.run(async () => {
      watched.replace(await saveCuts(video.id, frames.toRanges(sent), generationOf(video)));
      // The server may have moved an edge.
      if (draft.keep === sent) draft.change(saved);
    });
  }

  async function undoAll(): Promise<void> {
    if (!(await saving.run(async () => watched.replace(await undoCuts(video.id))))) return;
    draft.change(saved);
    toaster.show(m.cut_all_undone());
  }
</script>

<div class="head">
  <a class="icon-button" href={watchPath(video.id)} aria-label={m.edit_back()}><Icon icon={ChevronLeft} /></a>
  <div class="names">
    <h1>{m.cut_title()}</h1>
    <p class="muted number">
      <span role="status">
        {m.cut_length({ kept: length(keptIn(draft.keep, { start: 0, end: frames.total })), total: length(frames.total) })}
      </span>
      · {video.title || m.shell_untitled()}
    </p>
  </div>
  <button class="button primary" type="button" disabled={!isUnsaved || saving.busy} onclick={() => void save()}>
    {m.edit_save()}
  </button>
</div>
{#if saving.error}<Notice error={saving.error} />{/if}
{#snippet undoButton()}
  <button class="button" type="button" disabled={saving.busy} onclick={() => void undoAll()}>{m.cut_undo_all()}</button>
{/snippet}
{#if video.cuts?.pending}
  <PendingEdit {video} {watched}>{@render undoButton()}</PendingEdit>
{:else if video.cuts}
  <div class="notice">
    <Icon icon={Scissors} />
    <div role="status">{m.cut_published()} <a href={watchPath(video.id)}>{m.cut_watch()}</a></div>
    {@render undoButton()}
  </div>
{/if}
<LeaveQuestion title={m.cut_leave()} hint={m.cut_leave_hint()} action={m.edit_save()} {isUnsaved} onSave={save} />

<style>
  .head {
    display: flex;
    align-items: center;
    gap: var(--space-1);
    margin-left: -0.5rem;
  }

  .names {
    flex: 1;
    min-width: 0;
  }

  p {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .notice {
    align-items: center;
    padding-block: var(--space-2);
  }
</style>
