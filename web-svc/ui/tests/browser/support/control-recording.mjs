/** A second recording of the page's camera, without any code of the page. It shows what a busy machine can record at that time. */

import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { changeTimes } from './recording-steps.mjs';

/** The control begins with the page's recording. In the page, `endControl()` ends it. Call this before `countBytes`. */
export function recordControl(page) {
  return page.addInitScript(() => {
    let camera;
    const open = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
    navigator.mediaDevices.getUserMedia = async (wishes) => {
      const stream = await open(wishes);
      camera = stream.getVideoTracks()[0] ?? camera;
      return stream;
    };
    const { start } = MediaRecorder.prototype;
    MediaRecorder.prototype.start = function (piece_ms) {
      start.call(this, piece_ms);
      const control = new MediaRecorder(new MediaStream([camera.clone()]), { mimeType: 'video/webm;codecs=vp8' });
      window.controlRecording = new Promise((resolve) => (control.ondataavailable = ({ data }) => resolve(data)));
      window.endControl = () => control.stop();
      this.addEventListener('stop', window.endControl);
      start.call(control);
    };
  });
}

/** Waits for the end of the control, and returns the times in seconds at which its picture changes. */
export async function controlTimes(page, folder) {
  const address = await page.evaluate(async () => {
    const reader = new FileReader();
    reader.readAsDataURL(await window.controlRecording);
    await new Promise((resolve) => (reader.onload = resolve));
    return reader.result;
  });
  const file = path.join(folder, 'control.webm');
  await writeFile(file, address.split(',').pop(), 'base64');
  return changeTimes(file, 'iw:ih');
}
