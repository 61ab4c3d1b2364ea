/** The Machines page explains why a video takes its time. */

import { rename, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { test, expect } from './support/fixtures.mjs';
import { ENCODING_MS } from './support/installation.mjs';
import { activate, tabTo } from './support/keyboard-steps.mjs';

/** Encodings fail while the file `broken` exists, and wait while `held` does. */
async function breakFfmpeg({ dir, variables }) {
  const script = `#!/bin/sh
PATH='${process.env.PATH}'
case "$*" in *-crf*)
  if [ -e '${dir}/broken' ]; then echo 'The encoder is on strike' >&2; exit 1; fi
  while [ -e '${dir}/held' ]; do sleep 0.1; done;;
esac
exec ffmpeg "$@"
`;
  await writeFile(path.join(dir, 'ffmpeg'), script, { mode: 0o755 });
  await writeFile(path.join(dir, 'broken'), '');
  Object.assign(variables, { PATH: `${dir}:${process.env.PATH}`, TRITON_SANDBOX: 'off' });
}

test('the timeline shows waits, machines and errors', async ({ installation, openSession }) => {
  const held = path.join(installation.dir, 'held');
  await breakFfmpeg(installation);
  await installation.startWeb('--machine', 'attic');
  const session = await openSession();
  const { page } = session;
  const dialog = page.getByRole('dialog', { name: 'Timeline of Summer concert' });
  const { id } = await (await installation.upload({ title: 'Summer concert' })).json();
  await expect.poll(async () => (await fetch(`${installation.url}/api/v1/admin/videos/${id}/timeline`)).text()).toContain('on strike');
  await rename(path.join(installation.dir, 'broken'), held);
  await session.visit('/machines');

  await test.step('a waiting video names its error', async () => {
    const button = page.getByRole('button', { name: 'Timeline of Summer concert' });
    await expect(button).toBeVisible();
    await activate(button);
    await expect(dialog.getByText('The encoder is on strike').first()).toBeVisible();
    await expect(dialog.getByRole('listitem').filter({ hasText: 'Publishing' })).toContainText('Comes after other work');
  });

  await test.step('the open timeline follows the work', async () => {
    await rm(held);
    await expect(dialog.getByRole('heading', { name: /^Ready after \d/ })).toBeVisible({ timeout: ENCODING_MS });
    await expect(dialog.getByRole('listitem').filter({ hasText: 'Publishing' })).toContainText(/attic\s+Waited .* ran/);
    await expect(dialog.getByLabel('Trace ID')).toHaveValue(/^[0-9a-f]{32}$/);
    await session.picture('machines-timeline');
    await session.audit('the timeline of a video');
    await page.keyboard.press('Escape');
  });

  await test.step('a finished video is found by its title, and keeps its error', async () => {
    await activate(page.getByText('Find the timeline of a video'));
    await tabTo(page.getByLabel('Title of the video'));
    await page.keyboard.type('winter');
    await expect(page.getByText('No video matches.')).toBeVisible();
    await page.getByLabel('Title of the video').fill('summ');
    const found = page.getByRole('button', { name: /^Summer concert/ });
    await expect(found).toBeVisible();
    await session.picture('machines-timeline-search');
    await session.audit('the search for a timeline');
    await activate(found);
    await expect(dialog.getByText('The encoder is on strike').first()).toBeVisible();
  });
});
