/** Another website with npm's `player.js`. It has the host of the installation, so its frames get the viewer's cookie. */

import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { excuseRequests } from '../support/everyday-steps.mjs';
import { test as base, expect } from '../support/fixtures.mjs';

const LIBRARY = '/player-0.1.0.min.js';

export const test = base.extend({
  // eslint-disable-next-line no-empty-pattern -- Playwright reads the needs of a fixture from this pattern
  website: async ({}, use) => {
    const library = await readFile(createRequire(import.meta.url).resolve(`player.js/dist${LIBRARY}`));
    const website = new Website();
    const server = createServer(({ url }, answer) => {
      if (url === LIBRARY) answer.setHeader('content-type', 'text/javascript').end(library);
      else answer.setHeader('content-type', 'text/html').end(`<!doctype html><title>Blog</title>${website.html}`);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    website.origin = `http://127.0.0.1:${server.address().port}`;
    website.unrelatedOrigin = `http://localhost:${server.address().port}`;
    await use(website);
    server.close().closeAllConnections();
  },
});

class Website {
  /** Shows `/embed/ADDRESS`, and listens to all its events. */
  async embed(session, address, origin = this.origin) {
    this.html = `<script src="${LIBRARY}"></script>
      <iframe id="video" src="${session.base}/embed/${address}" width="480" height="400" allow="autoplay"></iframe>
      <script>
        window.heard = [];
        addEventListener('message', ({ data }) => heard.push(JSON.parse(data)));
        window.player = new playerjs.Player('video');
        for (const name of [...playerjs.EVENTS.all(), 'seeked']) player.on(name, () => {});
      </script>`;
    this.page = session.page;
    await this.page.goto(origin);
    excuseRequests(session, origin);
    this.frame = this.page.frameLocator('#video');
    this.video = this.frame.locator('video');
  }

  call(method, value) {
    return this.page.evaluate(([method, value]) => window.player[method](value), [method, value]);
  }

  get(method) {
    return this.page.evaluate((method) => new Promise((resolve) => window.player[method](resolve)), method);
  }

  /** The values of this event so far. */
  heard(name) {
    return this.page.evaluate((name) => window.heard.filter(({ event }) => event === name).map(({ value }) => value), name);
  }

  until(name, count = 1) {
    return expect.poll(async () => (await this.heard(name)).length, { message: name, intervals: [50] }).toBeGreaterThanOrEqual(count);
  }

  /** The viewer can play the video, but the website neither hears nor controls it. `earlier` messages have arrived before. */
  async expectLockedOut(earlier = 0) {
    await expect(this.video).toHaveJSProperty('readyState', 4);
    // The library would send nothing before `ready`.
    await this.page.evaluate(() => {
      for (const [method, value] of [['addEventListener', 'ready'], ['setVolume', 7], ['getDuration']]) {
        frames[0].postMessage({ context: 'player.js', method, value }, '*');
      }
    });
    await this.video.evaluate(async (media) => {
      await media.play();
      await new Promise((resolve) => setTimeout(resolve, 200));
    });
    expect(await this.video.evaluate((media) => media.volume)).not.toBe(0.07);
    expect(await this.page.evaluate((earlier) => window.heard.slice(earlier), earlier)).toEqual([]);
  }

  /** The last message says that the video is not available. */
  async expectCutOff() {
    await this.until('error');
    expect(await this.heard('error')).toMatchObject([{ code: 6 }]);
    await this.expectLockedOut(await this.page.evaluate(() => window.heard.findIndex(({ event }) => event === 'error') + 1));
  }
}
