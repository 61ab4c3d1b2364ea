/**
 * A TCP relay on loopback that behaves like a slow line. All of its connections share one rate. Chromium's own throttle
 * lets too much through when its rate changes.
 */

import { once } from 'node:events';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** Each burst costs the page processor time, so shorter ticks would distort the result on a busy machine. */
const TICK_MS = 15;
/** Unused capacity expires after this time, so a late timer causes no large burst. */
const BURST_MS = 100;
/** A connection sends at most this much in a tick, which limits it to about 100 Mb/s. */
const QUEUE_BYTES = 256 * 1024;
/** Connections take turns with packets of this size. */
const PACKET_BYTES = 1460;

/**
 * Starts a relay to the server of `url`. `stepNow` returns the present `{ kbps, latency_ms }` of the line, where the latency
 * is that of a round trip. Returns the same address through the relay, and a function that closes it.
 */
export async function startRelay(url, stepNow) {
  const target = new URL(url);
  const links = new Set();
  const server = net.createServer({ noDelay: true }, (client) => {
    const link = connect(client, target, stepNow);
    links.add(link);
    client.on('close', () => links.delete(link));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const timer = startSending(links, stepNow);

  const relayed = new URL(url);
  relayed.host = `127.0.0.1:${server.address().port}`;
  const close = () => {
    clearInterval(timer);
    server.close();
    for (const { client } of links) client.destroy();
  };
  return { url: relayed.href, close };
}

/** The only queue of a link is the bounded read buffer of `upstream`. It is dropped when the client aborts a download. */
function connect(client, target, stepNow) {
  const upstream = net.connect({ host: target.hostname, port: Number(target.port || 80), noDelay: true, highWaterMark: QUEUE_BYTES });
  let forwarded = Promise.resolve();
  // The handshake takes a round trip of its own.
  const opened_ms = performance.now() + stepNow().latency_ms;
  client.on('data', (request) => {
    const arrived = sleep(Math.max(0, opened_ms - performance.now()) + stepNow().latency_ms);
    forwarded = Promise.all([forwarded, arrived]).then(() => upstream.write(request));
  });
  // Without a listener, the socket would not fill its read buffer. `read(0)` notices the end of the stream.
  upstream.on('readable', () => upstream.read(0));
  upstream.on('end', () => client.end());
  upstream.on('error', () => client.destroy());
  client.on('error', () => upstream.destroy());
  client.on('close', () => upstream.destroy());
  return { client, upstream };
}

function startSending(links, stepNow) {
  let credit_bytes = 0;
  let ticked_ms = performance.now();
  return setInterval(() => {
    const now_ms = performance.now();
    credit_bytes += (Math.min(now_ms - ticked_ms, BURST_MS) * stepNow().kbps) / 8;
    ticked_ms = now_ms;
    // An idle line saves nothing for later, but the excess of the last packet is paid back.
    credit_bytes = Math.min(0, sendPackets(links, credit_bytes));
  }, TICK_MS);
}

/** Returns the credit that is left. */
function sendPackets(links, credit_bytes) {
  const waiting = [...links].filter(hasData);
  const corked = waiting.map(({ client }) => client);
  for (const client of corked) client.cork();
  while (credit_bytes > 0 && waiting.length > 0) {
    const link = waiting.shift();
    const packet = link.upstream.read(Math.min(PACKET_BYTES, link.upstream.readableLength));
    link.client.write(packet);
    credit_bytes -= packet.length;
    if (link.upstream.readableLength > 0) waiting.push(link);
    // The server may have closed the connection meanwhile. The browser must learn that before it sends another request.
    else link.upstream.read(0);
    // The next tick begins with the link that has waited longest.
    links.delete(link);
    links.add(link);
  }
  for (const client of corked) client.uncork();
  return credit_bytes;
}

function hasData({ client, upstream }) {
  return upstream.readableLength > 0 && !client.writableNeedDrain;
}
