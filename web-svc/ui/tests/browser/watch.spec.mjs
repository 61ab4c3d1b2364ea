/** The watch page: chapters, the transcript, and videos that continue where somebody has left off. */

import { expect } from './support/fixtures.mjs';
import {
  countOnlyRealClicks,
  expectJump,
  expectPlayer,
  expectStart,
  noteMatches,
  pauseAfter,
  pauseAt,
  playing,
  untilLoaded,
} from './support/playback.mjs';
import { WIDTHS } from './support/session.mjs';
import { test } from './support/viewer.mjs';

const CAPTIONS = `WEBVTT

00:01.000 --> 00:04.900
The sun warms the sea.

00:05.000 --> 00:07.000
Now there is a cloud.

00:10.000 --> 00:12.000
It rains on the sea.
`;

test('chapters and times in the description jump there', async ({ viewer: { session, page, open } }) => {
  await open();
  await page.getByRole('tab', { name: 'Chapters' }).click();
  await expectToPlayFrom(page.getByRole('tabpanel').getByRole('link', { name: /Clouds/ }), 4);
  await expectToPlayFrom(page.getByRole('link', { name: '0:09', exact: true }), 9);
  await pauseAt(page, 0);
  await page.keyboard.press(']');
  await expectPlayer(page, 'the second chapter', (now) => now.time_s === 4);
  await expect(page.getByRole('button', { name: 'Chapter: Clouds. Show all' })).toBeVisible();
  expect(new URL(page.url()).search, 'a jump is no new page').toBe('');
  await session.picture('watch-chapters');
  await session.audit('chapters');
});

test('somebody finds a sentence in the transcript, and shares a link to a time', async ({ viewer: { id, session, page, open } }) => {
  await session.send('PUT', `/videos/${id}/captions/en`, CAPTIONS, { 'content-type': 'text/vtt' });
  await session.context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await open('?t=1&q=sea');
  const transcript = page.getByRole('region', { name: 'Transcript' });
  const current = transcript.locator('[aria-current=true]');
  const dialog = page.getByRole('dialog', { name: /^Share/ });
  const start = dialog.getByRole('textbox', { name: 'Start time' });

  await test.step('the list follows the video until somebody scrolls', async () => {
    const back = page.getByRole('button', { name: /^Back to/ });
    await expect(page.getByText('1 of 2')).toBeVisible();
    await expect(page.locator('main mark')).toHaveText(['sea', 'sea']);
    await expect(current).toContainText('The sun warms the sea');
    await expect(back).toHaveCount(0);
    await transcript.dispatchEvent('wheel');
    await pauseAt(page, 5.5);
    await expect(current).toContainText('Now there is a cloud');
    await pauseAt(page, 18);
    await expect(current).toHaveCount(0);
    await pauseAt(page, 1.5);
    await expect(current).toContainText('The sun warms the sea');
    await expect(back).toBeVisible();
  });

  await test.step('the search goes through the matches, and a sentence plays', async () => {
    const search = page.getByRole('searchbox', { name: 'Search the transcript' });
    await page.setViewportSize({ width: 390, height: 500 });
    await search.press('Enter');
    await expect(page.getByText('2 of 2')).toBeVisible();
    await expect(transcript, 'on a phone, the list shows the match, too').not.toHaveJSProperty('scrollTop', 0);
    await page.setViewportSize(WIDTHS.desktop);
    await search.press('Shift+Enter');
    await expect(page.getByText('1 of 2')).toBeVisible();
    await expectToPlayFrom(page.getByRole('link', { name: /Now there is a cloud/ }), 5);
    await pauseAt(page, 6.1);
    await session.picture('watch-transcript');
    await session.audit('transcript');
  });

  await test.step('a link begins at the sentence that somebody has clicked', async () => {
    await page.getByRole('button', { name: 'Share', exact: true }).click();
    await expect(start).toHaveValue('0:05');
  });

  await test.step('a link with a wrong start time is not copied', async () => {
    const copy = dialog.getByRole('button', { name: 'Copy link' });
    await start.focus();
    await page.keyboard.type('0608');
    await expect(start, 'the first letter replaces the old time').toHaveValue('0608');
    await expect(dialog.getByText('Type the start time like this: 1:23')).toBeVisible();
    await expect(copy).toBeDisabled();
    await session.audit('wrong start time');
    await start.fill('6:08');
    await expect(dialog.getByText(/^The video is only 0:\d\d long/)).toBeVisible();
    await expect(copy).toBeDisabled();
    await start.fill('0.06');
    const notes = await noteMatches(page, 'dialog [role=status]');
    await copy.click();
    await expect.poll(notes).toContain('Copied');
    expect(await page.evaluate(() => navigator.clipboard.readText())).toBe(`${session.base}/v/${id}?t=6`);
  });
});

test('a video continues in another browser, and can start over', async ({ viewer: { id, session, page, open }, openSession }) => {
  await test.step('a link to a time wins over the saved position, also to 0:00', async () => {
    await session.send('PUT', `/videos/${id}/position`, { position_ms: 15_000 });
    await open('?t=0');
    expect((await playing(page)).time_s).toBeLessThan(1);
    await expect(page.getByRole('button', { name: 'Start over' })).toHaveCount(0);
  });

  const { time_s } = await test.step('a pause saves the position', async () => {
    await open('?t=8');
    await expect(page.locator('.big-play')).toBeVisible();
    await session.picture('watch-linked-time');
    const saved = page.waitForResponse((answer) => answer.url().includes('/position?generation='));
    await Promise.all([pauseAfter(page, 8.5), page.keyboard.press('k')]);
    expect((await saved).status()).toBe(204);
    return playing(page);
  });

  await test.step('another browser continues there', async () => {
    const other = await openSession();
    await countOnlyRealClicks(other.page);
    await other.visit(`/v/${id}`);
    await untilLoaded(other.page);
    await expectPlayer(other.page, `the position ${time_s} s`, (now) => Math.abs(now.time_s - time_s) < 1);
    await expectJump(other.page, () => other.page.getByRole('button', { name: 'Start over' }).click(), 0);
    await expectStart(other.page, 'the beginning');
  });
});

/** Asserts that a click jumps to this time, and starts the video. */
async function expectToPlayFrom(link, time_s) {
  const page = link.page();
  await pauseAt(page, 1);
  await expectJump(page, () => link.click(), time_s);
  await expectPlayer(page, 'playing from there', (now) => now.time_s > time_s + 0.1);
}
