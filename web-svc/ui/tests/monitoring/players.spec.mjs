/** The reports of guests and of other websites reach the metrics, at their real interval. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, test } from '../browser/support/fixtures.mjs';
import { makeClip } from '../browser/support/installation.mjs';
import { Sender } from '../browser/support/sender.mjs';

test('the guest of a broadcast counts as a live viewer', async ({ installation, openSession }) => {
  await installation.startWeb('--rtmp-listen', '127.0.0.1:0');
  const owner = await openSession();
  await owner.setUp();
  const { id, rtmp_url, key } = await owner.send('POST', '/streams', { title: 'Assembly hall' });
  const link = await owner.send('POST', `/streams/${id}/links`, { all_broadcasts: true });
  const sender = new Sender({ size: '320x180', fps: 10 });
  sender.start(`${rtmp_url}/${key}`);
  try {
    const guest = await openSession();
    await guest.visit(new URL(link.url).pathname);
    await expectMetric(installation, /starts_total\{kind="live",outcome="played"\} 1/);
    await expectMetric(installation, /played_seconds_total\{kind="live",height="0"\} [1-9]/);
  } finally {
    await sender.stop();
  }
});

test('a viewer abandons the start of a sandboxed player on another website', async ({ installation, admin, openSession }) => {
  const clip = `${installation.dir}/clip.mp4`;
  await makeClip(clip, { seconds: 4 });
  const { id } = await admin.ready(await admin.upload({ visibility: 'public' }, clip));
  const frame = `<iframe sandbox="allow-scripts" src="${installation.url}/embed/${id}?autoplay=1"></iframe>`;
  const site = createServer((_, response) => response.setHeader('content-type', 'text/html').end(frame)).unref();
  await once(site.listen(0, '127.0.0.1'), 'listening');
  const origin = `http://127.0.0.1:${site.address().port}`;
  const viewer = await openSession();
  // This stalls the start without `page.route`, so the browser sends its own preflight request.
  await viewer.page.addInitScript(() => (SourceBuffer.prototype.appendBuffer = () => undefined));
  await viewer.page.goto(origin);
  await expectMetric(installation, /waited_seconds_total\{kind="video"\} [1-9]/);
  await viewer.page.goto('about:blank');
  await expectMetric(installation, /starts_total\{kind="video",outcome="abandoned"\} 1/);
  viewer.foreignRequests = viewer.foreignRequests.filter((address) => !address.startsWith(origin));
  site.close();
});

function expectMetric(installation, line) {
  return expect(async () => {
    await installation.round('record the experience');
    const metrics = await (await fetch(`${installation.url}/metrics`)).text();
    expect(metrics.match(/^triton_player_\w+_total.*/gm).join('\n')).toMatch(line);
  }).toPass({ intervals: [1_000] });
}
