import { expect, it } from 'vitest';
import type { Video } from '../../src/api/video';
import { playsNext } from '../../src/app/watch/panel/next-videos';

const lentFrom = (available_from: string) => ({ loan: { available_from } }) as Video;

it('Autoplay skips a video whose start in this collection is to come', () => {
  const begun = lentFrom('2001-01-15T12:00:00Z');
  expect(playsNext([lentFrom('2199-01-15T12:00:00Z'), begun])).toBe(begun);
});
