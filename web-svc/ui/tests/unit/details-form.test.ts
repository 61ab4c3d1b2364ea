import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Video } from '../../src/api/video';
import { DetailsForm } from '../../src/app/edit/details-form.svelte';

/** The video on the server, which has an ETag for each revision. */
let saved: Pick<Video, 'title' | 'description' | 'visibility' | 'shared_with'>;
let revision: number;
let isOnline: boolean;
let id = 0;

beforeEach(() => {
  saved = { title: 'Sea', description: '', visibility: 'private', shared_with: { users: ['ada'], groups: [] } };
  [revision, isOnline, id] = [1, true, id + 1];
  vi.stubGlobal('fetch', (_: string, { method, headers, body }: RequestInit) => {
    if (!isOnline) throw new TypeError('offline');
    if (method === 'PATCH') {
      if ((headers as Record<string, string>)['if-match'] !== String(revision)) return new Response(null, { status: 412 });
      change(JSON.parse(String(body)));
    }
    return Response.json({ id: String(id), ...saved, etag: String(revision) });
  });
});

afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

function change(changes: Partial<typeof saved>): void {
  saved = { ...saved, ...changes };
  revision += 1;
}

function open(): DetailsForm {
  return DetailsForm.open({ id: String(id), ...saved, etag: String(revision) } as Video);
}

it('a form that could not be saved is saved at the next attempt to leave', async () => {
  const form = open();
  form.description = 'Typed';
  isOnline = false;
  expect(await form.saveBeforeLeaving(), 'the person sees the reason').toBe(false);
  isOnline = true;
  expect(await form.saveBeforeLeaving()).toBe(true);
  expect(saved.description).toBe('Typed');
  expect(form.close(), 'nothing is left').toBe(false);
});

it('text that was typed while the form was being saved is saved when people leave', async () => {
  const form = open();
  form.title = 'Ocean';
  const saving = form.save();
  form.description = 'Typed';
  expect(await form.saveBeforeLeaving()).toBe(true);
  expect(await saving).toBe(true);
  expect(saved).toMatchObject({ title: 'Ocean', description: 'Typed' });
});

it('a form that was left without a connection continues where it was', async () => {
  const form = open();
  form.description = 'Typed';
  isOnline = false;
  await form.saveBeforeLeaving();
  expect(await form.saveBeforeLeaving(), 'nobody has to stay').toBe(true);
  expect(form.close()).toBe(true);
  expect(open().description).toBe('Typed');
  expect(open().description, 'only once').toBe('');
});

it('a server that does not answer delays only the first attempt to leave', async () => {
  const form = open();
  form.description = 'Typed';
  isOnline = false;
  await form.saveBeforeLeaving();
  isOnline = true;
  let arrive = (): void => undefined;
  const late = new Promise<void>((resolve) => (arrive = resolve));
  const answer = fetch;
  vi.stubGlobal('fetch', (url: string, init: RequestInit) => late.then(() => answer(url, init)));
  vi.useFakeTimers();
  const clicks = [form.saveBeforeLeaving(), form.saveBeforeLeaving()];
  await vi.advanceTimersByTimeAsync(2_000);
  expect(await Promise.all(clicks)).toEqual([true, true]);
  expect(form.close()).toBe(true);
  arrive();
  expect(await form.save()).toBe(true);
  change({ description: 'Changed later' });
  expect(open().description, 'a saved form is not kept').toBe('Changed later');
});

it('leaving never replaces what somebody else has changed, but saving again does', async () => {
  const form = open();
  form.title = 'Ocean';
  change({ shared_with: { users: [], groups: [] } });
  expect(await form.saveBeforeLeaving()).toBe(false);
  expect(form.newer?.shared_with?.users).toEqual([]);
  expect(await form.saveBeforeLeaving()).toBe(true);
  expect(saved).toMatchObject({ title: 'Sea', shared_with: { users: [] } });
  form.close();
  const again = open();
  expect(again.newer, 'the person still has to decide').not.toBeNull();
  expect(await again.save()).toBe(true);
  expect(saved.title).toBe('Ocean');
});

it('changes of the video itself, such as its progress, do not stop anybody', async () => {
  const form = open();
  form.title = 'Ocean';
  change({});
  expect(await form.save()).toBe(true);
  expect(saved.title).toBe('Ocean');
});

it('a cancelled form keeps nothing', () => {
  const form = open();
  form.title = 'Ocean';
  form.reset();
  expect(form.close()).toBe(false);
});

it('the chapters of another file replace only a description that nobody has typed in', () => {
  const form = open();
  form.followDescription({ description: '0:00 Waves' } as Video);
  expect([form.description, form.isUnsaved]).toEqual(['0:00 Waves', false]);
  form.description = 'Mine';
  form.followDescription({ description: '0:00 Tides' } as Video);
  expect(form.description).toBe('Mine');
});

it('a typed text outlasts its tab, and leaves the other fields to the server', () => {
  Object.assign(open(), { description: 'Typed' }).keepTexts();
  change({ title: 'Lake' });
  const form = open();
  expect([form.title, form.description, form.newer]).toEqual(['Lake', 'Typed', null]);
});

it('a kept text does not replace a newer one without a question', async () => {
  Object.assign(open(), { description: 'Typed' }).keepTexts();
  change({ description: 'Newer' });
  open().keepTexts();
  const form = open();
  await form.saveBeforeLeaving();
  expect([form.description, form.newer?.description, saved.description]).toEqual(['Typed', 'Newer', 'Newer']);
});
