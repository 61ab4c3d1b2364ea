/** Code that loads when somebody needs it. After an update of the server, the files of the old page are gone. */

import { m } from '../paraglide/messages';
import { toaster } from './toast.svelte';

/**
 * Returns null if the code does not load, and tells people why. The page does not reload by itself, because a form may contain text,
 * or an upload may be running.
 */
export async function loadOrExplain<Code>(load: () => Promise<Code>): Promise<Code | null> {
  try {
    return await load();
  } catch {
    if (await isReachable()) toaster.offer(m.errors_old_page(), m.errors_reload(), () => location.reload());
    else toaster.show(m.errors_no_answer());
    return null;
  }
}

const PROBE_TIMEOUT_MS = 15_000;

/** A proxy may refuse this path. Without the server behind it, it answers 502 or more. */
export async function isReachable(): Promise<boolean> {
  return fetch('/healthz', { signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) }).then(
    ({ status }) => status < 500,
    () => false,
  );
}
