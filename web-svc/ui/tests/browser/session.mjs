/** A real Chromium on a real server, which keeps what it saw: requests, page errors, screenshots. */

import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { chromium } from 'playwright-core';
import { CHROMIUM, FLAGS, LIGHT_CHROMIUM } from './chromium.mjs';

/** A step of the page itself; waiting for the transcode has its own, longer deadline. */
const STEP_MS = 20_000;

/** The first administrator, in the files that need accounts. */
export const ADMIN = { name: 'mira', password: 'correct horse battery' };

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
  /** @param {string} base @param {string} profile @param {import('playwright-core').BrowserContext} context */
  constructor(base, profile, context) {
    this.base = base;
    this.profile = profile;
    this.context = context;
    this.page = context.pages()[0] ?? assert.fail('Chromium opened without a page');
    /** @type {string[]} */
    this.foreignRequests = [];
    /** @type {string[]} */
    this.pageErrors = [];
    this.#listen();
  }

  /** @param {string[]} ignoredFlags flags that Playwright would add @param {string[]} flags further ones */
  static async open(base, ignoredFlags = [], flags = []) {
    const profile = await mkdtemp(path.join(tmpdir(), 'triton-browser-'));
    const context = await chromium.launchPersistentContext(profile, {
      executablePath: ignoredFlags.length + flags.length > 0 ? CHROMIUM : LIGHT_CHROMIUM,
      args: [...FLAGS, ...flags],
      ignoreDefaultArgs: ignoredFlags,
      viewport: WIDTHS.desktop,
      locale: 'en-GB',
      // Without a graphics card, animations cost much processor time. The journey keeps them.
      reducedMotion: 'reduce',
    });
    context.setDefaultTimeout(STEP_MS);
    const session = new Session(new URL(base).origin, profile, context);
    await session.#listenForViolations();
    return session;
  }

  async close() {
    for (const page of this.context.pages()) await page.unrouteAll({ behavior: 'ignoreErrors' });
    await this.context.close();
    await rm(this.profile, { recursive: true, force: true, maxRetries: 10 });
  }

  /** Loads a page of the server as someone does who types its address. @param {string} address */
  async visit(address) {
    await this.page.goto(this.base + address);
  }

  /**
   * Sends a request to the API, and returns the answer.
   * @param {string} method @param {string} address @param {any} [body] @returns {Promise<any>}
   */
  async send(method, address, body) {
    const headers = typeof body === 'string' ? { 'content-type': 'application/json' } : undefined;
    const answer = await fetch(this.base + address, { method, body, headers });
    assert.ok(answer.ok, `${method} ${address} answered ${answer.status}: ${await answer.clone().text()}`);
    return answer.status === 204 ? null : answer.json();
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
      assert.ok(extra_px <= 0, `${name} is ${extra_px} px too wide at ${width} width`);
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
      await this.page.waitForFunction((query) => matchMedia(query).matches, `(prefers-color-scheme: ${colorScheme}) and (width: ${width}px)`);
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
    assert.deepEqual(violations, [], name);
  }

  /** Deletes a video for good. @param {string} id */
  async forget(id) {
    const answer = await fetch(`${this.base}/api/v1/videos/${id}?now=true`, { method: 'DELETE' });
    assert.ok(answer.ok || answer.status === 404, `deleting ${id} answered ${answer.status}`);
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

  /** @param {import('playwright-core').Page} page @param {(address: string) => void} note */
  #listenTo(page, note) {
    page.on('websocket', (socket) => note(socket.url()));
    page.on('pageerror', (error) => this.pageErrors.push(String(error)));
  }
}
