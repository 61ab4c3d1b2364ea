/** Follows how much of a video has counted for a gradebook. */

import { getGrade, type GradeProgress } from '../../../api/site/lti';

/** A web service knows the reports that others have got only after their commit. */
const SETTLE_MS = 15_000;
/** A player reports nothing of a view that is shorter than three seconds. */
const SHORTEST_REST_S = 5;

export class Grade {
  progress: GradeProgress | null = $state.raw(null);

  readonly video: string;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(video: string) {
    this.video = video;
  }

  async load(): Promise<void> {
    this.#take(await getGrade(this.video));
  }

  /** Takes the answer to a report. If that fails, the next report corrects the share. */
  follow(answer: Response): void {
    answer.json().then(
      (progress: GradeProgress) => this.#take(progress),
      () => undefined,
    );
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.load().catch(() => undefined), SETTLE_MS);
  }

  #take(progress: GradeProgress): void {
    const isOutdated = progress.counted && progress.counted.percent < (this.progress?.counted?.percent ?? 0);
    if (!isOutdated) this.progress = progress;
  }
}

/** The position from which a learner plays a part that has not counted. */
export function startOfGap_s(resume_ms: number, duration_s: number): number {
  return Math.max(0, Math.min(resume_ms / 1000, duration_s - SHORTEST_REST_S));
}
