/** An action of a form: busy while it runs, with the error of the last try. */

import { explain, type Explanation } from './problem';
import { connection } from './offline/connection.svelte';

export class Attempt {
  busy: boolean = $state(false);
  error: Explanation | null = $state.raw(null);

  /** Runs an action that only reads. After a failure, it runs again when the connection is back, until the returned function is called. */
  load(action: () => Promise<void>): () => void {
    let hasFailed = false;
    const start = async (): Promise<void> => {
      hasFailed = false;
      hasFailed = !(await this.run(action));
    };
    void start();
    return connection.whenBack(() => {
      if (hasFailed) void start();
    });
  }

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
