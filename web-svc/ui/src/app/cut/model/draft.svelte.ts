/** The cuts that somebody is working on, with undo and redo. */

import { PARTS_MAX } from '../../../api/library/editing';
import { areSame, type Part } from './parts';

const STEPS_MAX = 500;

export type Refusal = 'empty' | 'too-many';

export class Draft {
  keep: Part[] = $state.raw([]);
  #past: Part[][] = $state.raw([]);
  #future: Part[][] = $state.raw([]);
  #gesture: object | null = null;

  constructor(keep: Part[]) {
    this.keep = keep;
  }

  get canUndo(): boolean {
    return this.#past.length > 0;
  }

  get canRedo(): boolean {
    return this.#future.length > 0;
  }

  /** Changes of the same `gesture`, such as a drag, are undone together. Returns null if the server would accept the parts. */
  change(keep: Part[], gesture: object | null = null): Refusal | null {
    if (keep.length === 0) return 'empty';
    if (keep.length > PARTS_MAX) return 'too-many';
    if (areSame(keep, this.keep)) return null;
    if (!gesture || gesture !== this.#gesture) this.#past = [...this.#past.slice(1 - STEPS_MAX), this.keep];
    [this.keep, this.#future, this.#gesture] = [keep, [], gesture];
    return null;
  }

  undo(): void {
    const earlier = this.#past.at(-1);
    if (!earlier) return;
    this.#future = [...this.#future, this.keep];
    [this.keep, this.#past, this.#gesture] = [earlier, this.#past.slice(0, -1), null];
  }

  redo(): void {
    const later = this.#future.at(-1);
    if (!later) return;
    this.#past = [...this.#past, this.keep];
    [this.keep, this.#future] = [later, this.#future.slice(0, -1)];
  }
}
