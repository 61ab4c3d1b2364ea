import { describe, expect, it } from 'vitest';
import { addSample, rateOf, timeLeft, type Sample } from '../../src/video/file-sender/transfer';

function run(points: [number, number][]): Sample[] {
  return points.reduce<Sample[]>((samples, [at_ms, bytes]) => addSample(samples, { at_ms, bytes }), []);
}

describe('the rate of a transfer', () => {
  it('is unknown at the beginning', () => {
    expect(rateOf(run([]))).toBeNull();
    expect(rateOf(run([[0, 0], [100, 5_000]]))).toBeNull();
  });

  it('is bytes per second', () => {
    expect(rateOf(run([[0, 0], [1_000, 2_000], [2_000, 4_000]]))).toBe(2_000);
  });

  it('follows a network that slows down', () => {
    const fast = Array.from({ length: 20 }, (_, i): [number, number] => [i * 1_000, i * 1_000_000]);
    const slow = Array.from({ length: 20 }, (_, i): [number, number] => [20_000 + i * 1_000, 19_000_000 + i * 1_000]);
    const rate = rateOf(run([...fast, ...slow])) ?? 0;
    expect(rate).toBeGreaterThan(0);
    expect(rate).toBeLessThan(2_000);
  });

  it('keeps a bounded number of samples', () => {
    const samples = run(Array.from({ length: 5_000 }, (_, i): [number, number] => [i * 50, i]));
    expect(samples.length).toBeLessThan(210);
  });
});

it('tells the time left, unless it would be a guess', () => {
  expect(timeLeft(2_000, 100)).toBe(20_000);
  expect(timeLeft(2_000, null)).toBeNull();
  expect(timeLeft(2_000, 0)).toBeNull();
});
