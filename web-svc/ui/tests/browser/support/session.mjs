/** The browser of one person, which keeps what it saw: requests to other sites, and errors of the page. */

import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import path from 'node:path';
import { expect } from '@playwright/test';
import { ENCODING_MS, prepared } from './installation.mjs';

/** The time limit of one step. It is generous, because it only matters if a test fails. */
export const PATIENCE_MS = 60_000;

/** The first administrator, in the files that need accounts. */
export const ADMIN = { name: 'mira', password: 'correct horse battery' };
/** Viewers without a group. Like the administrator, they have prepared accounts: see `Installation.withAccounts`. */
export const ADA = { name: 'ada', password: 'a long password of ada' };
export const BEN = { name: 'ben', password: 'a long password of ben' };

const AXE = createRequire(import.meta.url).resolve('axe-core/axe.min.js');
/** Another width hides labels, headings and landmarks, shows other controls, and makes areas scroll. */
const WIDTH_TAGS = ['cat.color', 'cat.name-role-value', 'cat.aria', 'cat.forms', 'cat.keyboard', 'cat.semantics'];
/** The audit without tags runs all rules. A theme changes only colours, so the themes take turns. */
const AUDITS = [
  { width: 360, colorScheme: 'light', tags: WIDTH_TAGS },
  { width: 768, colorScheme: 'dark', tags: WIDTH_TAGS },
  { width: 1440, colorScheme: 'light' },
];

/** The folder for screenshots. Without it, the tests take none. */
const SCREENSHOTS = process.env.TRITON_SCREENSHOTS;

export const WIDTHS = { phone: { width: 390, height: 844 }, desktop: { width: 1280, height: 800 } };

export class Session {
  /** The addresses on other sites that a page has asked for. A test that expects one removes it. */
  foreignRequests = [];
  /** The errors that no script of a page has caught. A test that expects one removes it. */
  pageErrors = [];

  /** Tests call the fixture `openSession` instead. */
  static async open(base, context) {
    const session = Object.assign(new Session(), { base: new URL(base).origin, context });
    session.page = context.pages()[0] ?? (await context.newPage());
    session.#listen();
    await session.#listenForViolations();
    return session;
  }

  async close() {
    for (const page of this.context.pages()) await page.unrouteAll({ behavior: 'ignoreErrors' });
    await this.context.close();
  }

  /** Loads a page of the server as someone does who types its address. @param {string} address */
  async visit(address) {
    await this.page.goto(this.base + address);
  }

  /** Calls the API with the cookies of this browser, and returns the answer. `address` is the part after `/api/v1`. */
  send(method, address, data, headers) {
    return this.#call(address, { method, data, headers });
  }

  /** Creates the first administrator, and signs this browser in as her. Most tests start with her account instead. */
  setUp() {
    return this.send('POST', '/setup', ADMIN);
  }

  signIn({ name, password }) {
    return this.send('POST', '/session', { name, password });
  }

  /** Uploads a clip through the API, and returns the id of its video. */
  async upload(fields, clip = prepared('short.mp4')) {
    const file = { name: 'clip.mp4', mimeType: 'video/mp4', buffer: await readFile(clip) };
    // Most tests need a public video. With null, or in a collection, the server decides.
    const { visibility = fields.collection ? null : 'public', ...others } = fields;
    return (await this.#call('/videos', { method: 'POST', multipart: { ...(visibility && { visibility }), ...others, file } })).id;
  }

  /** Waits until a video is ready, and returns it. */
  async ready(id) {
    let video;
    await expect(async () => {
      video = await this.send('GET', `/videos/${id}`);
      expect(['ready', 'failed']).toContain(video.state);
    }).toPass({ timeout: ENCODING_MS });
    expect(video.state, video.reason).toBe('ready');
    return video;
  }

  /**
   * Fails if the page is wider than a phone or a desktop, and leaves it at the size of a desktop.
   * On request, takes screenshots at both sizes, dark and light.
   */
  async picture(name) {
    for (const [width, viewport] of Object.entries(WIDTHS)) {
      await this.page.setViewportSize(viewport);
      await this.#settle();
      const extra_px = await this.page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
      for (const colorScheme of SCREENSHOTS ? ['dark', 'light'] : []) {
        await this.page.emulateMedia({ colorScheme });
        await this.#settle();
        await this.screenshot(`${name}-${width}-${colorScheme}`);
      }
      expect(extra_px, `the pixels by which ${name} is too wide on a ${width}`).toBeLessThanOrEqual(0);
    }
  }

  /** Takes one screenshot, if screenshots are requested. */
  async screenshot(name) {
    if (SCREENSHOTS) await this.page.screenshot({ path: path.join(SCREENSHOTS, `${name}.png`) });
  }

  /** Fails if axe-core finds a violation in the current state of the page, at three widths. @param {string} name */
  async audit(name) {
    // A script element would be stopped by the page's security policy.
    if (!(await this.page.evaluate(() => 'axe' in window))) await this.page.evaluate(await readFile(AXE, 'utf8'));
    const violations = [];
    for (const { width, colorScheme, tags } of AUDITS) {
      await this.page.setViewportSize({ width, height: 900 });
      // Without this preference, a colour can begin to fade into the other theme while axe reads it.
      await this.page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
      await this.page.waitForFunction(
        (query) => matchMedia(query).matches,
        `(prefers-color-scheme: ${colorScheme}) and (width: ${width}px)`,
      );
      await this.#settle();
      const found = await this.page.evaluate(async (tags) => {
        // The option `runOnly` would also turn on rules that are off by default.
        const others = tags ? window.axe.getRules().filter((rule) => !rule.tags.some((tag) => tags.includes(tag))) : [];
        const rules = Object.fromEntries(others.map(({ ruleId }) => [ruleId, { enabled: false }]));
        const { violations } = await window.axe.run(document, { rules, resultTypes: ['violations'] });
        return violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html.slice(0, 200)} ${node.failureSummary}`));
      }, tags);
      violations.push(...found.map((violation) => `${width} px, ${colorScheme}: ${violation}`));
    }
    await this.page.setViewportSize(WIDTHS.desktop);
    await this.page.emulateMedia({ colorScheme: 'light' });
    expect(violations, name).toEqual([]);
  }

  async #call(address, options) {
    const answer = await this.context.request.fetch(`${this.base}/api/v1${address}`, options);
    const body = await answer.text();
    if (!answer.ok()) throw new Error(`${options.method} ${address} answered ${answer.status()}: ${body}`);
    return body ? JSON.parse(body) : null;
  }

  /** Waits until the page has adapted to a new width or theme. */
  async #settle() {
    await this.page.evaluate(async () => {
      // Media queries report a change just before this callback, and Svelte has updated the page by then.
      await new Promise((resolve) => requestAnimationFrame(resolve));
      // Colours fade from one scheme to the other. Animations of waiting content never end.
      // Some never begin, because nothing is painted below a dialog, so nobody can wait for their end.
      const ending = document.getAnimations().filter((animation) => animation.effect?.getComputedTiming().endTime !== Infinity);
      for (const animation of ending) animation.finish();
    });
  }

  #listen() {
    const note = (/** @type {string} */ address) => {
      const url = new URL(address);
      const isOwn = url.origin === this.base || ['data:', 'blob:', 'about:'].includes(url.protocol);
      if (!isOwn) this.foreignRequests.push(address);
    };
    // `request` comes for every attempt that the page's security policy lets through, also for those that fail.
    this.context.on('request', (request) => note(request.url()));
    this.context.on('page', (page) => this.#listenTo(page, note));
    this.#listenTo(this.page, note);
  }

  /** Requests that the security policy blocks count, too. The browser does not report them as requests. */
  async #listenForViolations() {
    await this.context.exposeFunction('noteViolation', (/** @type {string} */ what) => this.foreignRequests.push(what));
    await this.context.addInitScript(() => {
      addEventListener('securitypolicyviolation', (event) => {
        /** @type {any} */ (window).noteViolation(event.blockedURI);
      });
    });
  }

  /** @param {import('@playwright/test').Page} page @param {(address: string) => void} note */
  #listenTo(page, note) {
    page.on('websocket', (socket) => note(socket.url()));
    page.on('pageerror', (error) => this.pageErrors.push(String(error)));
  }
}
