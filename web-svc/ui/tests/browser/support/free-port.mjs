import { once } from 'node:events';
import { createServer } from 'node:net';

/** For programs that cannot choose a port. Use a loopback address of your own, so that it stays free until they listen. */
export async function freePort(host) {
  const server = createServer().listen(0, host);
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return port;
}
