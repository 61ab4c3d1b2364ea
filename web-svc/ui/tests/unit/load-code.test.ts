import { afterEach, expect, it, vi } from 'vitest';
import { loadOrExplain } from '../../src/utilities/load-code';
import { toaster } from '../../src/utilities/toast.svelte';

const missing = (): Promise<string> => Promise.reject(new TypeError('Failed to fetch dynamically imported module'));

afterEach(() => vi.unstubAllGlobals());

it('code that loads shows no message', async () => {
  expect(await loadOrExplain(() => Promise.resolve('menu'))).toBe('menu');
  expect(toaster.current).toBeNull();
});

it('after an update of the server, the page offers a reload', async () => {
  vi.stubGlobal('fetch', () => Promise.resolve(new Response()));
  expect(await loadOrExplain(missing)).toBeNull();
  expect(toaster.current?.action?.label).toBe('Reload');
});

it('without a connection, the page offers no reload, which would only end uploads', async () => {
  vi.stubGlobal('fetch', () => Promise.reject(new TypeError('Failed to fetch')));
  expect(await loadOrExplain(missing)).toBeNull();
  expect(toaster.current).toMatchObject({ text: 'The server did not answer', action: null });
});
