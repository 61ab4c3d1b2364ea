/** Files to upload, and uploads that last as long as a test needs. */

import { readFile } from 'node:fs/promises';
import { prepared } from './installation.mjs';

export const UPLOAD_ADDRESS = '**/api/v1/uploads/*';

/** The short clip with a box behind it that players skip. The box has at least 8 bytes. */
export async function paddedClip(padding_bytes) {
  const box = Buffer.alloc(padding_bytes);
  box.writeUInt32BE(box.length);
  box.write('free', 4);
  return Buffer.concat([await readFile(prepared('short.mp4')), box]);
}

/** Holds back the PATCH requests to this address, by default the bytes of all uploads. Returns the function that ends this. */
export async function holdPatches(page, address = UPLOAD_ADDRESS) {
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route(address, async (route) => {
    if (route.request().method() === 'PATCH') await released;
    await route.continue();
  });
  return release;
}

/** Clicks a control that opens the system's dialog for files, and chooses these. */
export async function chooseWith(control, files) {
  const chooser = control.page().waitForEvent('filechooser');
  await control.click();
  await (await chooser).setFiles(files);
}
