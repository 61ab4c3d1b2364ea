import { afterEach, expect, test, vi } from 'vitest';
import { countUnread } from '../../src/api/accounts/notices';
import { Unread } from '../../src/site/notices/unread.svelte';

vi.mock('../../src/api/accounts/notices', () => ({ countUnread: vi.fn(() => Promise.resolve(3)) }));

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test('the bell asks once a minute, never in a hidden tab, and soon after a return', async () => {
  vi.useFakeTimers();
  const page = Object.assign(new EventTarget(), { hidden: false });
  vi.stubGlobal('document', page);
  const setHidden = (hidden: boolean): boolean => Object.assign(page, { hidden }).dispatchEvent(new Event('visibilitychange'));
  const requestsAfter = async (seconds: number): Promise<number> => {
    await vi.advanceTimersByTimeAsync(seconds * 1000);
    return vi.mocked(countUnread).mock.calls.length;
  };

  const unread = new Unread();
  const stop = unread.follow();
  expect([await requestsAfter(60), await requestsAfter(2), unread.count]).toEqual([1, 2, 3]);
  setHidden(true);
  expect(await requestsAfter(600)).toBe(2);
  setHidden(false);
  expect(await requestsAfter(1)).toBe(3);
  setHidden(true);
  setHidden(false);
  expect([await requestsAfter(1), await requestsAfter(10)]).toEqual([3, 4]);
  stop();
  expect(await requestsAfter(600)).toBe(4);
});
