/** The latest verdicts of the server. The page and the banner share them, so they never disagree. */

import { request } from '../../api/client';
import { RequestFailed } from '../../api/problem';
import type { components } from '../../api/schema';
import { session } from '../../api/session.svelte';

export type Health = components['schemas']['InstallationHealth'];
export type Finding = components['schemas']['Finding'];
export type Machine = components['schemas']['Machine'];
export type StorageNode = components['schemas']['Node'];

class LatestHealth {
  current: Health | null = $state.raw(null);
  /** The failure of the last request, or null if it succeeded. */
  error: unknown = $state.raw(null);
  #requests = 0;
  /** The person for whom the last request was sent. */
  #userId: string | undefined;

  /** The status with which the server has refused this person: it wants the cluster secret, or it is too old. */
  get refusal(): number | null {
    const status = this.error instanceof RequestFailed ? this.error.problem.status : 0;
    return session.user?.id === this.#userId && [401, 403, 404].includes(status) ? status : null;
  }

  async load(): Promise<void> {
    const number = ++this.#requests;
    if (this.#userId !== session.user?.id) [this.#userId, this.error] = [session.user?.id, null];
    try {
      // Not through `api`, because the banner would then load its library on every page.
      const health = (await (await request('/api/v1/admin/health', {})).json()) as Health;
      if (number === this.#requests) [this.current, this.error] = [health, null];
    } catch (error) {
      if (number === this.#requests) this.error = error;
    }
  }

  /** Loads the verdicts at intervals while the tab is visible. Returns the function that stops this. */
  follow(first_ms: number, interval_ms: number): () => void {
    let [isStopped, isDue] = [false, false];
    const round = async (): Promise<void> => {
      isDue = document.hidden;
      if (isDue) return;
      await this.load();
      if (!isStopped && !this.refusal) timer = setTimeout(() => void round(), interval_ms);
    };
    const catchUp = (): void => void (isDue && round());
    let timer = setTimeout(() => void round(), first_ms);
    document.addEventListener('visibilitychange', catchUp);
    return () => {
      isStopped = true;
      clearTimeout(timer);
      document.removeEventListener('visibilitychange', catchUp);
    };
  }
}

export const health = new LatestHealth();

export function needsAttention({ severity }: Finding): boolean {
  return severity !== 'good' && severity !== 'advice';
}

/** "10.0.0.14:8090". */
export function addressOf(url: string): string {
  return url.replace(/^https?:\/\//, '');
}
