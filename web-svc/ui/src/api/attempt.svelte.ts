/** An action of a form: busy while it runs, with the error of the last try. */

import { explain, type Explanation } from './problem';

export class Attempt {
  busy: boolean = $state(false);
  error: Explanation | null = $state.raw(null);

  /** Returns true if the action succeeded. */
  async run(action: () => Promise<void>, explainError: (error: unknown) => Explanation = explain): Promise<boolean> {
    this.busy = true;
    this.error = null;
    try {
      await action();
    } catch (error) {
      this.error = explainError(error);
    }
    this.busy = false;
    return this.error === null;
  }
}
