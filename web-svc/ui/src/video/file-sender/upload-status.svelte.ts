/** The state of all uploads, for the top bar. It is apart from the queue, whose code only loads with the upload page. */

interface UploadStatus {
  /** True while files are being sent or wait for their turn. */
  sending: boolean;
  /** The share of all bytes that has been sent. */
  progress: number;
  /** The collection whose page is open, if the person may upload into it. */
  destination?: { id: string; title: string };
}

export const uploadStatus: UploadStatus = $state({ sending: false, progress: 0 });
