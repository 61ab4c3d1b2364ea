/** A video plays by itself after a click, and Chromium treats the script of a test like a click. */

import { expect } from '@playwright/test';

/** Lets all videos of this session wait until the test plays them, so that their position does not depend on the machine. */
export function preventAutoplay({ context }) {
  return context.addInitScript(() => {
    Object.defineProperty(navigator, 'userActivation', { value: { hasBeenActive: false, isActive: false } });
  });
}

/** Waits until the video plays by itself, pauses it, and returns the time in seconds at which it began. */
export async function autoplayStart_s(page) {
  const video = page.locator('media-controller video');
  await expect.poll(() => video.evaluate((media) => media.played.length)).toBeGreaterThan(0);
  return video.evaluate((media) => {
    media.pause();
    return media.played.start(0);
  });
}
