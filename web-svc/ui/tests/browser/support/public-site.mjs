/** Helpers for a web service that starts with `--public-url`. */

import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import path from 'node:path';

/** Finds a port for a program that has to know it before it starts. */
export async function freePort() {
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  const { port } = probe.address();
  await once(probe.close(), 'close');
  return port;
}

/** A site with a public address demands this token from its first administrator. */
export async function readSetupToken(installation) {
  const log = await readFile(path.join(installation.dir, 'web.log'), 'utf8');
  return /#token=(\w+)/.exec(log)[1];
}
