import { explain, type Explanation } from '../../api/problem';

/**
 * Repeats a request whenever the state that it reads changes. Unlike `{#await}`, it keeps the former answer meanwhile,
 * so nothing moves or loses the focus. Create it while a component starts.
 */
export class LatestAnswer<T> {
  value: T | null = $state.raw(null);
  error: Explanation | null = $state.raw(null);

  constructor(request: () => Promise<T>) {
    $effect(() => {
      let isLatest = true;
      request().then(
        (value) => {
          if (!isLatest) return;
          this.value = value;
          this.error = null;
        },
        (error) => {
          if (isLatest) this.error = explain(error);
        },
      );
      return () => (isLatest = false);
    });
  }
}
