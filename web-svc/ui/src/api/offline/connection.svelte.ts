/** Finds out if the server is out of reach, and when it is back. `navigator.onLine` is wrong in tunnels, and for a server on this computer. */

import { isReachable } from '../../utilities/load-code';
import { spread_ms } from '../overload';

const PAUSE_MS = 2_000;

class Connection {
  /** `offline` if the device has no network. `unreachable` if it has one, but the server does not answer. */
  state: 'connected' | 'offline' | 'unreachable' = $state('connected');

  readonly #events = new EventTarget();
  #isWatching = false;
  #isChecking = false;
  #endPause: (() => void) | undefined;

  get isLost(): boolean {
    return this.state !== 'connected';
  }

  watch(): void {
    this.#isWatching = true;
    addEventListener('offline', () => void this.check());
    addEventListener('online', () => this.#endPause?.());
  }

  /** Calls `listener` whenever the server answers again, until the returned function is called. */
  whenBack(listener: () => void): () => void {
    const call = (): void => listener();
    this.#events.addEventListener('back', call);
    return () => this.#events.removeEventListener('back', call);
  }

  /** Call this after a request without an answer. */
  async check(): Promise<void> {
    if (!this.#isWatching || this.#isChecking) return;
    this.#isChecking = true;
    await this.#probe();
    // Without a first pause, a request that always fails would be repeated in a tight loop.
    do {
      await this.#pause();
      await this.#probe();
    } while (this.isLost);
    this.#isChecking = false;
    this.#events.dispatchEvent(new Event('back'));
  }

  async #probe(): Promise<void> {
    if (await isReachable()) this.state = 'connected';
    else this.state = navigator.onLine ? 'unreachable' : 'offline';
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => {
      this.#endPause = resolve;
      setTimeout(resolve, spread_ms(PAUSE_MS));
    });
  }
}

export const connection = new Connection();
