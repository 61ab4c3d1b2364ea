/** Drives Firefox by Marionette, its built-in server for the commands of WebDriver. Debian 12 has no geckodriver. */

import { readFile, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import path from 'node:path';
import { expect } from '@playwright/test';
import { STEP_MS } from './visitor.mjs';
import { openSession } from './webdriver.mjs';

export const FIREFOX = process.env.TRITON_FIREFOX ?? '/usr/bin/firefox-esr';

const PREFERENCES = {
  // Firefox then writes a free port into its profile.
  'marionette.port': 0,
  // Without a graphics card, animations cost much processor time.
  'ui.prefersReducedMotion': 1,
  // The others keep it from contacting other hosts.
  'app.normandy.enabled': false,
  'app.update.enabled': false,
  'browser.newtabpage.enabled': false,
  'browser.region.network.url': '',
  'browser.startup.page': 0,
  'datareporting.healthreport.uploadEnabled': false,
  'datareporting.policy.dataSubmissionEnabled': false,
  'dom.push.connection.enabled': false,
  'media.gmp-manager.updateEnabled': false,
  'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false,
  'services.settings.server': 'data:,#remote-settings-dummy/v1',
  'toolkit.telemetry.enabled': false,
};

export function openFirefox(folder) {
  return openSession(async (start) => {
    const lines = Object.entries(PREFERENCES).map(([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});\n`);
    await writeFile(path.join(folder, 'user.js'), lines.join(''));
    // Without the second variable, Firefox ignores the preference for its settings server.
    const variables = { HOME: folder, MOZ_REMOTE_SETTINGS_DEVTOOLS: '1' };
    await start(FIREFOX, ['--headless', '--marionette', '--no-remote', '--profile', folder], variables);

    const readPort = () => readFile(path.join(folder, 'MarionetteActivePort'), 'utf8').then(Number, () => 0);
    await expect.poll(readPort, { message: 'the port of Firefox', timeout: STEP_MS * 2 }).toBeGreaterThan(0);
    const send = await connectTo(await readPort());
    await send('NewSession', {});
    return send;
  });
}

/** Returns a function that sends one command at a time. */
async function connectTo(port) {
  const socket = connect(port, '127.0.0.1');
  socket.setTimeout(STEP_MS * 2, () => socket.destroy(new Error('Firefox does not answer')));
  const messages = messagesOf(socket);
  // The first message is a greeting.
  await messages.next();
  let id = 0;
  return async (command, parameters) => {
    id += 1;
    const request = JSON.stringify([0, id, `WebDriver:${command}`, parameters]);
    socket.write(`${Buffer.byteLength(request)}:${request}`);
    const { value: response, done } = await messages.next();
    if (done) throw new Error('Firefox has closed the connection');
    const [, , error, result] = response;
    if (error) throw new Error(`${command} answered ${error.message}`);
    return result?.value;
  };
}

/** A message consists of its length in bytes, a colon, and JSON. */
async function* messagesOf(socket) {
  let unread = Buffer.alloc(0);
  for await (const part of socket) {
    unread = Buffer.concat([unread, part]);
    const colon = unread.indexOf(':');
    if (colon < 0) continue;
    const end = colon + 1 + Number(unread.subarray(0, colon));
    if (unread.length < end) continue;
    yield JSON.parse(unread.subarray(colon + 1, end));
    unread = unread.subarray(end);
  }
}
