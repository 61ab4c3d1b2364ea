import { expect, it, vi } from 'vitest';
import { followReports } from '../../src/library/statistics/progress/follow-reports';

it('progress loads after a delivery, and once more for the batch of another web service', () => {
  const events = new EventTarget();
  vi.stubGlobal('addEventListener', events.addEventListener.bind(events));
  vi.useFakeTimers();
  const signals = [];
  followReports((signal) => signals.push(signal));
  events.dispatchEvent(new Event('reportsdelivered'));
  expect(signals).toHaveLength(2);
  vi.runAllTimers();
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, true, false]);
  vi.useRealTimers();
  vi.unstubAllGlobals();
});
