/** Opens a video in our page, or in another project's player with its default settings. */

import { createRequire } from 'node:module';

const require = createRequire(new URL('../../checkers/', import.meta.url));

const EMPTY_PAGE = '<!doctype html><video autoplay muted style="width: 70vw"></video>';

export const PLAYERS = {
  ours: (page, address) => page.goto(address, { waitUntil: 'commit' }),
  'hls.js': (page, address) => openPeer(page, address, 'hls.js/dist/hls.min.js', startHlsJs),
  'dash.js': (page, address) => openPeer(page, address, 'dashjs', startDashJs),
};

/** The page has the origin of the manifest, so it needs no CORS. Neither the page nor the script uses the line. */
async function openPeer(page, manifest, script, start) {
  const empty = new URL('/player', manifest).href;
  await page.route(empty, (route) => route.fulfill({ contentType: 'text/html', body: EMPTY_PAGE }));
  await page.goto(empty);
  // A route would slow down every request.
  await page.unroute(empty);
  await page.addScriptTag({ path: require.resolve(script) });
  await page.evaluate(start, manifest);
}

function startHlsJs(manifest) {
  const hls = new window.Hls();
  hls.loadSource(manifest);
  hls.attachMedia(document.querySelector('video'));
}

function startDashJs(manifest) {
  const player = window.dashjs.MediaPlayer().create();
  player.initialize(document.querySelector('video'), null, true);
  // Its default time server is on another host.
  player.clearDefaultUTCTimingSources();
  player.attachSource(manifest);
}
