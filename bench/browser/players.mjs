/** The players of other projects, with their default settings. */

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { gzipSync } from 'node:zlib';

const require = createRequire(new URL('../../checkers/', import.meta.url));

export const PEERS = {
  'hls.js': { script: 'hls.js/dist/hls.min.js', start: startHlsJs },
  'dash.js': { script: 'dashjs', start: startDashJs },
};

/** Serves a page with nothing but the player. It connects to the media early, so their other origin costs it no time. */
export async function servePeer({ script, start }, manifest) {
  const code = gzipSync(readFileSync(require.resolve(script)));
  const page = `<!doctype html><link rel="preconnect" href="${new URL(manifest).origin}" crossorigin>
    <video autoplay muted style="width: 70vw"></video>
    <script src="/player.js"></script><script>(${start})(${JSON.stringify(manifest)})</script>`;
  const server = createServer(({ url }, response) => {
    if (url === '/player.js') response.writeHead(200, { 'content-type': 'text/javascript', 'content-encoding': 'gzip' }).end(code);
    else response.writeHead(200, { 'content-type': 'text/html; charset=utf-8' }).end(page);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { url: `http://127.0.0.1:${server.address().port}/`, close: () => server.close() };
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
