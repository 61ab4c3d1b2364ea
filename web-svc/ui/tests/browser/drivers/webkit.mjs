/** Drives WebKitGTK, which has the engine of Safari. It has no headless mode, so it gets a display of its own and ends with it. */

import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { expect } from '@playwright/test';
import { freePort } from '../support/free-port.mjs';
import { STEP_MS } from './visitor.mjs';
import { openSession } from './webdriver.mjs';

/** No other test uses this address, so its free port stays free until the driver listens. */
const HOST = '127.0.0.99';

const PATHS = {
  SetWindowRect: () => 'window/rect',
  Navigate: () => 'url',
  ExecuteScript: () => 'execute/sync',
  PerformActions: () => 'actions',
  FindElement: () => 'element',
  ElementSendKeys: ({ id }) => `element/${id}/value`,
};

export async function openWebKit(folder) {
  const driver = await openSession(async (start) => {
    const screen = await start('Xvfb', ['-displayfd', '1', '-nolisten', 'tcp', '-screen', '0', '1400x1000x24']);
    const [display] = await once(createInterface({ input: screen.stdout }), 'line', { signal: AbortSignal.timeout(STEP_MS) });
    const port = await freePort(HOST);
    // Without a graphics card, compositing and animations cost much processor time.
    await mkdir(path.join(folder, '.config/gtk-3.0'), { recursive: true });
    await writeFile(path.join(folder, '.config/gtk-3.0/settings.ini'), '[Settings]\ngtk-enable-animations=false\n');
    const variables = { HOME: folder, DISPLAY: `:${display}`, WEBKIT_DISABLE_COMPOSITING_MODE: '1' };
    await start('WebKitWebDriver', [`--host=${HOST}`, `--port=${port}`], variables);

    const server = `http://${HOST}:${port}`;
    await expect(() => fetch(`${server}/status`), 'WebKitWebDriver listens').toPass();
    const { sessionId } = await post(`${server}/session`, { capabilities: {} });
    return (command, parameters) => post(`${server}/session/${sessionId}/${PATHS[command](parameters)}`, parameters);
  });
  // WebKitWebDriver never answers the command for a screenshot here.
  return { ...driver, screenshot: undefined };
}

async function post(url, body) {
  const request = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(STEP_MS) };
  const response = await fetch(url, request).catch((cause) => Promise.reject(new Error(`${url} did not answer`, { cause })));
  const { value } = await response.json();
  if (!response.ok) throw new Error(`${url} answered ${JSON.stringify(value)}`);
  return value;
}
