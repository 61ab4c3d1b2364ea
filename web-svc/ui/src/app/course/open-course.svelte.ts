/** Reactive state of the launch that this document shows. */

import type { LaunchInfo } from '../../api/site/lti';

class OpenCourse {
  info: LaunchInfo | null = $state.raw(null);
  title: string = $state('');
  /** True after the server has refused the token. */
  hasEnded: boolean = $state(false);
  /** Grows when the recorder's window returns to the picker. */
  returns: number = $state(0);
}

export const course = new OpenCourse();

/** True in a window that a frame of this site has opened. A platform can open windows, too. */
export const isRecorderWindow = hasOwnOpener();

function hasOwnOpener(): boolean {
  try {
    return (window.opener as Window | null)?.location.origin === location.origin;
  } catch {
    return false;
  }
}
