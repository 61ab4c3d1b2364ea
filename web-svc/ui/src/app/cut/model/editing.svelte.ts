/** The state of the editor, and the commands that its buttons, keys and handles share. */

import { PARTS_MAX, type TimeRange, type Uncut } from '../../../api/library/editing';
import { toaster } from '../../../utilities/toast.svelte';
import { m } from '../../../paraglide/messages';
import { Draft } from './draft.svelte';
import { Frames } from './frames';
import { clamp, edgeLimits, endAt, gapsOf, remove, restore, startAt, type Part, type Side } from './parts';
import { Preview } from './preview.svelte';
import { View } from './view.svelte';

export class Editing {
  readonly frames: Frames;
  readonly draft: Draft;
  readonly preview: Preview;
  readonly view: View;
  /** The frame at which the selection began. It reaches from there to the current frame. */
  mark: number | null = $state(null);
  readonly gaps: Part[];

  constructor(uncut: Uncut, saved: TimeRange[] | undefined) {
    this.frames = new Frames(uncut);
    this.draft = new Draft(this.frames.toParts(saved));
    this.preview = new Preview(this.frames, () => this.draft.keep);
    this.view = new View(this.frames.total);
    this.gaps = $derived(gapsOf(this.draft.keep, this.frames.total));
    this.preview.seek(this.draft.keep[0]?.start ?? 0);
  }

  get selection(): Part | null {
    const { frame } = this.preview;
    return this.mark === null ? null : { start: Math.min(this.mark, frame), end: Math.max(this.mark, frame) + 1 };
  }

  /** The removed part that contains the current frame. */
  get gap(): Part | undefined {
    const { frame } = this.preview;
    return this.gaps.find(({ start, end }) => start <= frame && frame < end);
  }

  change(keep: Part[], gesture: object | null = null): void {
    const refusal = this.draft.change(keep, gesture);
    if (refusal) toaster.show(refusal === 'empty' ? m.cut_refused_empty() : m.cut_refused_many({ count: PARTS_MAX }));
  }

  /** Stops at a frame. */
  show(frame: number): void {
    this.preview.pause();
    this.preview.seek(frame);
  }

  step(count: number): void {
    this.show(this.preview.frame + count);
  }

  jump(time_s: number): void {
    this.preview.seek(this.preview.frame + Math.round(time_s * this.frames.per_s));
  }

  /** Stops at the next first or last frame of a part. */
  showCut(direction: 1 | -1): void {
    const edges = this.draft.keep.flatMap(({ start, end }) => [start, end - 1]);
    const ahead = edges.filter((edge) => (edge - this.preview.frame) * direction > 0);
    this.show(ahead.at(direction > 0 ? 0 : -1) ?? this.preview.frame);
  }

  startHere(): void {
    this.change(startAt(this.draft.keep, this.preview.frame, this.frames.total));
  }

  endHere(): void {
    this.change(endAt(this.draft.keep, this.preview.frame));
  }

  /** The first call begins a selection, and the second one removes it. */
  markOrRemove(): void {
    if (this.mark === null) this.mark = this.preview.frame;
    else this.removeSelection();
  }

  removeSelection(): void {
    if (this.selection) this.change(remove(this.draft.keep, this.selection));
    this.mark = null;
  }

  bringBack(gap = this.gap): void {
    if (gap) this.change(restore(this.draft.keep, gap));
  }

  /** Moves one edge of a part as far as it can go, and shows the kept frame beside it. */
  moveEdge(index: number, side: Side, frame: number, gesture: object): void {
    const { keep } = this.draft;
    const edge = clamp(Math.round(frame), ...edgeLimits(keep, index, side, this.frames.total));
    this.change(
      keep.map((part, i) => (i === index ? { ...part, [side]: edge } : part)),
      gesture,
    );
    this.show(side === 'start' ? edge : edge - 1);
  }

  zoom(factor: number): void {
    this.view.reveal(this.preview.frame);
    this.view.zoom(factor, this.preview.frame + 0.5);
  }
}
