/** The reports of real players reach the chart on the Machines page. */

import { expect, test } from './support/fixtures.mjs';
import { activate, press, tabTo } from './support/keyboard-steps.mjs';
import { playFrom, untilLoaded } from './support/playback.mjs';
import { ADMIN } from './support/session.mjs';

test('an administrator sees how well videos play', async ({ installation, openSession }) => {
  const id = await installation.withAccounts(ADMIN).startWithVideo({ title: 'Mitosis', visibility: 'public' });
  const admin = await openSession({ as: ADMIN });
  const { page } = admin;
  await shortenReportInterval(page);
  const reportWith = async (holds) => {
    const answer = await page.waitForResponse((one) => one.url().endsWith('/media/experience') && holds(one.request().postDataJSON()));
    expect(answer.status()).toBe(204);
    return answer.request();
  };
  const watch = async (address) => {
    await admin.visit(address);
    await untilLoaded(page);
    await playFrom(page, 0);
  };

  await test.step('a stalled viewer reports without a cookie or the address of the video', async () => {
    await page.route(/\dp\/seg-0*2\.m4s/, () => undefined);
    const [ordinary, request] = await Promise.all([
      page.waitForRequest('**/api/v1/session'),
      reportWith((one) => one.height > 0 && one.waited_ms > 0 && one.played_ms === 0),
      watch(`/v/${id}`),
    ]);
    expect(await ordinary.allHeaders()).toHaveProperty('cookie');
    const headers = await request.allHeaders();
    expect(JSON.stringify(headers) + request.postData()).not.toMatch(new RegExp(`cookie|${id}`));
    await page.unrouteAll();
  });

  await test.step('a broken manifest is a failed start', async () => {
    await page.route('**/manifest.mpd*', (route) => route.fulfill({ body: 'broken' }));
    await Promise.all([reportWith((one) => one.start === 'failed' && one.error === 'browser'), admin.visit(`/embed/${id}`)]);
    await page.unrouteAll();
  });

  await test.step('a browser that plays HLS itself reports its start', async () => {
    await page.addInitScript(() => delete window.MediaSource);
    await Promise.all([reportWith((one) => one.start === 'played' && one.height > 0), watch(`/embed/${id}`)]);
  });

  await test.step('the chart works with the keyboard', async () => {
    await page.goto('about:blank');
    await installation.round('record the experience');
    await installation.pass(3600);
    await page.request.post(`${admin.base}/media/experience`, { data: { played_ms: 15_000, waited_ms: 5_000, error: 'network' } });
    await installation.round('record the experience');
    await admin.visit('/machines');
    const chart = page.getByRole('slider');
    await expect(chart).toHaveAttribute('aria-valuetext', /· 2\d(\.\d)?%$/);
    await activate(page.getByRole('button', { name: 'Errors' }));
    await expect(chart).toHaveAttribute('aria-valuetext', /· 1$/);
    await tabTo(chart);
    await press(page, 'Home');
    await expect(chart).toHaveAttribute('aria-valuetext', /No data/);
    await admin.picture('playback-chart');
    await admin.audit('the chart of playback');
  });
});

function shortenReportInterval(page) {
  return page.addInitScript(() => {
    const schedule = setInterval;
    window.setInterval = (action, delay_ms, ...values) => schedule(action, delay_ms === 20_000 ? 300 : delay_ms, ...values);
  });
}
