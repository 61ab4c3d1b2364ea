/** The `test` of the watch page. */

import { test as base } from './fixtures.mjs';
import { countOnlyRealClicks, untilLoaded } from './playback.mjs';

const DESCRIPTION = 'Where rain comes from.\n\n0:00 The sea\n0:04 Clouds\n0:09 Rain\n\nMore at https://example.org/rain.';

export const test = base.extend({
  /** A video of 20 seconds with three chapters, and the browser of a viewer. The video starts by itself only after a click. */
  viewer: async ({ installation, openSession }, use) => {
    const id = await installation.startWithVideo({ title: 'The water cycle', description: DESCRIPTION });
    const session = await openSession();
    const { page } = session;
    const link = page.locator(`li[data-video="${id}"] a`).first();
    await countOnlyRealClicks(page);

    /** Opens the video by its address. */
    async function open(query = '') {
      await session.visit(`/v/${id}${query}`);
      await untilLoaded(page);
    }
    /** Opens the video like somebody who has found it on the page of all videos. */
    async function openFromList() {
      await session.visit('/videos');
      await link.click();
    }
    await use({ id, session, page, link, open, openFromList });
  },
});
