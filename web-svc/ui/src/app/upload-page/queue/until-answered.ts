import { RequestFailed } from '../../../api/problem';
import { isWorthRetrying } from '../../../video/file-sender/upload-request';

const RETRY_MS = 5_000;

export interface Retrying {
  /** The reason why the last attempt failed. */
  setback: RequestFailed | null;
  readonly isDiscarded: boolean;
}

/** Repeats a request until the server is there again. */
export async function untilAnswered<T>(send: () => Promise<T>, retrying: Retrying = { setback: null, isDiscarded: false }): Promise<T> {
  for (;;) {
    try {
      const answer = await send();
      retrying.setback = null;
      return answer;
    } catch (error) {
      if (retrying.isDiscarded || !(error instanceof RequestFailed) || !isWorthRetrying(error.problem.status)) throw error;
      retrying.setback = error;
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
}
