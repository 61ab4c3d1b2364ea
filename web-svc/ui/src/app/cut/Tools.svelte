<!-- The buttons of the editor, and the field with the current time. -->
<script lang="ts">
  import {
    ArrowLeftToLine,
    ArrowRightToLine,
    ChevronLeft,
    ChevronRight,
    Pause,
    Play,
    Redo2,
    RotateCcw,
    Scissors,
    Undo2,
    X,
    ZoomIn,
    ZoomOut,
    type IconNode,
  } from 'lucide';
  import Icon from '../../components/Icon.svelte';
  import { m } from '../../paraglide/messages';
  import type { Editing } from './model/editing.svelte';

  const { editing }: { editing: Editing } = $props();
  const { draft, frames, preview, view } = $derived(editing);

  function goToTyped({ currentTarget: field }: { currentTarget: HTMLInputElement }): void {
    const frame = frames.parse(field.value);
    if (frame !== null) editing.show(frame);
    field.value = frames.format(preview.frame);
  }

  function leaveField(event: KeyboardEvent): void {
    if (event.key === 'Enter') focusTimeline();
  }

  /** A button that keeps the focus after a click would take the next Space, which should play the video. */
  function keepKeys(event: MouseEvent): void {
    event.preventDefault();
    focusTimeline();
  }

  function focusTimeline(): void {
    document.getElementById('playhead')?.focus({ preventScroll: true });
  }
</script>

{#snippet small(label: string, icon: IconNode, onclick: () => void, enabled = true)}
  <button class="icon-button" type="button" aria-label={label} title={label} disabled={!enabled} {onclick} onmousedown={keepKeys}>
    <Icon {icon} />
  </button>
{/snippet}

{#snippet named(label: string, icon: IconNode, onclick: () => void, primary = false)}
  <button class={['button', { primary }]} type="button" {onclick} onmousedown={keepKeys}><Icon {icon} />{label}</button>
{/snippet}

<div class="tools">
  <div class="group">
    {@render small(preview.paused ? m.player_play() : m.cut_pause(), preview.paused ? Play : Pause, () => preview.toggle())}
    {@render small(m.cut_frame_back(), ChevronLeft, () => editing.step(-1))}
    <input
      class="input number"
      aria-label={m.cut_time()}
      autocomplete="off"
      maxlength="16"
      value={frames.format(preview.frame)}
      onfocus={({ currentTarget }) => {
        preview.pause();
        currentTarget.select();
      }}
      onchange={goToTyped}
      onkeydown={leaveField}
    />
    {@render small(m.cut_frame_forward(), ChevronRight, () => editing.step(1))}
  </div>
  <div class="group cuts">
    {@render named(m.cut_start_here(), ArrowLeftToLine, () => editing.startHere())}
    {@render named(m.cut_end_here(), ArrowRightToLine, () => editing.endHere())}
    {@render named(
      editing.selection ? m.cut_remove_to() : m.cut_remove_from(),
      Scissors,
      () => editing.markOrRemove(),
      editing.selection !== null,
    )}
    {#if editing.selection}
      {@render small(m.cut_unselect(), X, () => (editing.mark = null))}
    {:else}
      {@render small(m.cut_key_back(), RotateCcw, () => editing.bringBack(), editing.gap !== undefined)}
    {/if}
  </div>
  <div class="group">
    {@render small(m.cut_undo(), Undo2, () => draft.undo(), draft.canUndo)}
    {@render small(m.cut_redo(), Redo2, () => draft.redo(), draft.canRedo)}
    {@render small(m.cut_zoom_out(), ZoomOut, () => editing.zoom(0.5), view.canZoomOut)}
    {@render small(m.cut_zoom_in(), ZoomIn, () => editing.zoom(2), view.canZoomIn)}
  </div>
</div>

<style>
  .tools,
  .group {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
  }

  .tools {
    justify-content: space-between;
    gap: var(--space-2) 0;
  }

  .cuts {
    gap: var(--space-2);
  }

  /* Its label changes, and its neighbours must not move. */
  .cuts > :nth-child(3) {
    min-width: 11.5rem;
  }

  .input {
    width: 6.5rem;
    padding-inline: 0;
    text-align: center;
  }

  @container sheet (max-width: 56rem) {
    .cuts {
      order: 1;
      width: 100%;
    }

    .cuts > .button {
      flex: 1 1 8.5rem;
    }
  }

  @container sheet (max-width: 26rem) {
    .group:not(.cuts) .icon-button {
      width: 2rem;
    }

    .input {
      width: 6rem;
    }
  }
</style>
