/** A pupil asks at a moment, the teacher answers from the notice, and the class that borrows the video sees nothing of it. */

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { Installation } from './installation.mjs';
import { untilLoaded } from './playback.mjs';
import { ADMIN, Session, WIDTHS } from './session.mjs';

const PASSWORD = 'a long password of a pupil';

describe('comments', () => {
  let installation, teacher, pupil, video, course;

  before(async () => {
    installation = await Installation.startWithVideo({ title: 'Mitosis' });
    [video] = installation.videos;
    [teacher, pupil] = await Promise.all([Session.open(installation.url), Session.open(installation.url)]);
    await send(teacher, 'POST', '/setup', ADMIN);
    await send(teacher, 'POST', '/users', { name: 'ada', display_name: 'Ada', password: PASSWORD, role: 'viewer', groups: ['7b'] });
    await send(teacher, 'POST', '/users', { name: 'ben', display_name: 'Ben', password: PASSWORD, role: 'viewer', groups: ['7c'] });
    const create = (group) => send(teacher, 'POST', '/collections', { title: `Biology ${group}`, shared_with: { groups: [group] } });
    course = await create('7b');
    await send(teacher, 'PATCH', `/videos/${video}`, { visibility: 'private', collection: course.id });
    await send(teacher, 'POST', `/collections/${(await create('7c')).id}/videos`, { ids: [video], lend: true });
    await teacher.visit(`/v/${video}`);
    await teacher.page.getByRole('button', { name: 'Allow on this video' }).click();
    await teacher.page.getByRole('textbox', { name: 'Ask a question' }).waitFor();
  });

  after(async () => {
    await Promise.all([teacher?.close(), pupil?.close()]);
    await installation.close();
  });

  async function send(who, method, address, data) {
    const answer = await who.context.request.fetch(`${who.base}/api/v1${address}`, { method, data });
    assert.ok(answer.ok(), `${method} ${address}: ${await answer.text()}`);
    return answer.status() === 204 ? null : answer.json();
  }

  async function watchAs(name, start_s = 0) {
    await pupil.page.goto('about:blank');
    await send(pupil, 'POST', '/session', { name, password: PASSWORD });
    await pupil.visit(`/v/${video}?t=${start_s}`);
    return pupil.page.getByRole('region', { name: 'Comments' });
  }

  for (const [device, viewport] of Object.entries(WIDTHS)) {
    test(`a question at a moment gets its answer on the ${device}`, async () => {
      await Promise.all([pupil, teacher].map(({ page }) => page.setViewportSize(viewport)));
      const [question, answer] = [`Why <b>two</b> cells on my ${device}?`, `Look at 0:05 on your ${device}.`];
      const moment_s = device === 'phone' ? 12 : 15;
      const comments = await watchAs('ada', moment_s);
      // The video may have begun to play by itself.
      await untilLoaded(pupil.page);
      await pupil.page.evaluate((time_s) => {
        window.triton.video.pause();
        window.triton.video.currentTime = time_s;
      }, moment_s);
      await comments.getByRole('checkbox', { name: `At 0:${moment_s}` }).waitFor();
      await comments.getByRole('textbox').fill(question);
      await comments.getByRole('button', { name: 'Send' }).click();
      await comments.getByRole('listitem').getByText(question).waitFor();
      await pupil.page.locator('.comment-marks button').first().waitFor({ state: 'attached' });
      // The question is no longer on the first page.
      for (let count = 0; count < 20 && device === 'desktop'; count++)
        await send(teacher, 'POST', `/videos/${video}/comments`, { text: `Note ${count}` });

      await teacher.visit('/questions');
      await teacher.page.getByText(question).waitFor();
      await teacher.screenshot(`questions-${device}`);
      await teacher.page.getByRole('button', { name: /^Notices/ }).click();
      await teacher.page.getByRole('link', { name: 'Ada asked about “Mitosis”' }).first().click();
      await teacher.page.getByRole('textbox', { name: 'Your reply to Ada' }).fill(answer);
      await teacher.page.waitForFunction((time_s) => document.querySelector('video')?.currentTime === time_s, moment_s);
      await teacher.screenshot(`answer-${device}`);
      await teacher.page.keyboard.press('Control+Enter');
      await teacher.page.getByRole('listitem').filter({ hasText: answer }).getByText('Answered').waitFor();

      const [{ path }] = (await send(pupil, 'GET', '/notifications')).items;
      await pupil.visit(path);
      await comments.getByRole('listitem').filter({ hasText: question }).getByRole('link', { name: '0:05' }).waitFor();
      if (device === 'phone') await pupil.audit('comments');
      await pupil.picture(`comments-${device}`);
    });
  }

  test('the other class has an empty discussion of its own', async () => {
    const comments = await watchAs('ben');
    await comments.getByText('in Biology 7c').waitFor();
    assert.equal(await comments.getByRole('listitem').count(), 0);
    assert.equal(await pupil.page.locator('.comment-marks button').count(), 0);
    assert.deepEqual([...pupil.pageErrors, ...teacher.pageErrors], []);
  });
});
