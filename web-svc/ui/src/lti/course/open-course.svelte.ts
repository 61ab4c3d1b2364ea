/** Reactive state of the launch that this document shows. */

import type { LaunchInfo } from '../../api/lti';

class OpenCourse {
  info: LaunchInfo | null = $state.raw(null);
  title: string = $state('');
  /** True after the server has refused the token. */
  hasEnded: boolean = $state(false);
  /** True after the learner has read that watching counts. */
  knowsOfGrade: boolean = $state(false);
}

export const course = new OpenCourse();
