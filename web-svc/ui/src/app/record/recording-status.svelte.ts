/** The state of the recording, for the top bar. It is apart from the recorder, whose code only loads with its page. */

interface RecordingStatus {
  /** A few words or the time, as long as a recording needs this tab. */
  label: string | null;
  /** True while the devices are being recorded. */
  isLive: boolean;
}

export const recordingStatus: RecordingStatus = $state({ label: null, isLive: false });
