/** A teacher corrects as many captions as a lecture of 90 minutes has. */

import { button } from './support/everyday-steps.mjs';
import { expect, test } from './support/fixtures.mjs';
import { activate, press, tabTo } from './support/keyboard-steps.mjs';

const LINES = 1_500;

test('a wrong name is replaced everywhere, and the work survives a lost connection', async ({ installation, openSession }) => {
  const id = await installation.startWithVideo({ title: 'Radium' });
  const session = await openSession();
  const { page, context } = session;
  const dialog = page.getByRole('dialog');
  const texts = dialog.locator('textarea');
  const video = dialog.locator('video');
  const edit = button(page, 'Correct the text: English');
  await session.send('PUT', `/videos/${id}/captions/en`, lecture());
  await page.addInitScript(() => localStorage.setItem('tritontube-speed', '2'));
  await session.visit(`/v/${id}/edit#captions`);
  await edit.click();

  await test.step('the list has one page of lines, and follows the video', async () => {
    await expect(texts).toHaveCount(25);
    await expect.poll(() => video.evaluate((media) => media.readyState)).toBeGreaterThan(1);
    await video.evaluate((media) => (media.currentTime = 12));
    await expect(dialog.locator('[aria-current] textarea')).toHaveValue(/^Line 1000 /);
    await activate(button(dialog, 'Earlier lines'));
    await expect(texts.first()).toHaveValue(/^Line 975 /);
    await press(page, 'Tab');
    await press(page, 'Home');
    await expect(texts.first()).toHaveValue(/^Line 0 /);
  });

  await test.step('a line gets other times, and plays between them', async () => {
    await tabTo(dialog.getByLabel('Start').first());
    await page.keyboard.type('0:01');
    await press(page, 'Tab');
    await press(page, 'ArrowUp');
    await expect(dialog.getByLabel('End').first()).toHaveValue('0:02.11');
    await activate(button(dialog, 'Play the line at 0:01'), 'Shift+Tab');
    await expect.poll(() => video.evaluate((media) => media.paused && media.currentTime > 1 && media.currentTime < 12)).toBe(true);
    await expect(video).toHaveJSProperty('playbackRate', 1);
  });

  await test.step('Replace all is undone, except in a line that was corrected since', async () => {
    await tabTo(dialog.getByRole('searchbox'), 'Shift+Tab');
    await page.keyboard.type('curry');
    await expect(dialog.getByText('Matches: 60')).toBeVisible();
    await press(page, 'Tab');
    await page.keyboard.type('Curie');
    await activate(button(dialog, 'Replace all'));
    await expect(dialog.getByText('Replaced: 60')).toBeVisible();
    await session.picture('text-editor');
    await texts.first().fill('Madame Curie');
    await activate(button(dialog, 'Undo replacing'), 'Shift+Tab');
    await expect(texts.nth(1)).toHaveValue(/Curry/);
    await expect(texts.first()).toHaveValue('Madame Curie');
    await tabTo(dialog.getByLabel('Match case'), 'Shift+Tab');
    await press(page, 'Space');
    await expect(dialog.getByText('No exact match')).toBeVisible();
    await press(page, 'Space');
    await activate(button(dialog, 'Replace all'), 'Shift+Tab');
    await dialog.getByRole('searchbox').fill('Madame');
    await session.audit('the editor with a search');
  });

  await test.step('the changes return after a reload, with a warning about the changes of somebody else', async () => {
    await context.setOffline(true);
    await button(dialog, 'Save').click();
    await expect(dialog.locator('.dialog-foot').getByRole('alert')).toBeVisible();
    await texts.first().fill('Marie Curie');
    await context.setOffline(false);
    await session.send('PUT', `/videos/${id}/captions/en`, lecture().replace('Line 25 ', 'Their line '));
    await page.reload();
    await expect(page.getByText('Your changes are not saved')).toBeVisible();
    await edit.click();
    await expect(dialog.getByRole('alert')).toContainText('the saved text has changed since');
    await dialog.getByLabel('Show only my changes').press('Space');
    await expect(texts.nth(1)).toHaveValue(/^Line 25 /);
    await session.screenshot('text-editor-restored');
    await button(dialog, 'Use theirs instead').press('Enter');
    await button(dialog, 'Save').click();
    await expect(dialog).toBeHidden();
    await expect(page.getByText('Your changes are not saved')).toBeHidden();
    const saved = await (await fetch(`${session.base}/media/${id}/captions/en.vtt`)).text();
    expect(saved).toMatch(/01\.000 --> .*02\.110\nMarie Curie\n/);
    expect(saved).toContain('Their line');
    expect(saved.match(/Curie/g)).toHaveLength(59);
  });
});

/** The lines are very short, because the video has only 20 seconds. */
function lecture() {
  const time = (line) => new Date(2_000 + line * 10).toISOString().slice(11, -1);
  const text = (line) => `Line ${line} tells how ${line % 25 === 0 ? 'Curry' : 'she'} found radium`;
  return `WEBVTT\n\n${Array.from({ length: LINES }, (_, line) => `${time(line)} --> ${time(line + 1)}\n${text(line)}\n`).join('\n')}`;
}
