import { expect, it, vi } from 'vitest';
import { changeAllVideos } from '../../src/api/library/collections';
import { entryActions, release } from '../../src/library/collections/entry-actions';
import { toaster } from '../../src/utilities/toast.svelte';

vi.mock('../../src/api/library/collections', () => ({ changeAllVideos: vi.fn() }));
vi.mock('../../src/library/actions/video-actions', () => ({}));

const page = { collection: { id: 'home' }, load: vi.fn() };

it('a release skips videos with pending edits, and says so', async () => {
  const ready = { id: 'a', collection: 'home', audience: { withheld: 'hand-in' } };
  await release([ready, { ...ready, id: 'b', cuts: { pending: {} } }, { ...ready, id: 'c', files: { replacement: {} } }], page);
  expect(changeAllVideos.mock.calls).toEqual([[[ready], { released: true }]]);
  expect(toaster.current.text).toContain('The others can watch 1 video now. 2 videos cannot');
});

it('taking a video out warns only if attendance is recorded', () => {
  const hint = (takes_attendance) => entryActions({ collection: 'home', can_manage: true, takes_attendance }, page)[0].hint;
  expect([hint(true), hint(false)]).toEqual([expect.stringContaining('Who has watched'), undefined]);
});

it('editors can schedule and remove a lent video, and lend a hidden shortcut that they manage', () => {
  const labels = (video, can_manage = true) => entryActions(video, { collection: { id: '7b', can_manage } }).map(({ label }) => label);
  const lent = { collection: null, loan: { collection: '7b' } };
  expect(labels(lent)).toEqual(['Set a later start', 'Stop showing it here']);
  expect(labels(lent, false)).toEqual([]);
  expect(labels({ loan: { collection: '7c' }, hidden_from_audience: true })).toEqual(['Remove from this list']);
  expect(labels({ hidden_from_audience: true, can_manage: true })).toEqual(['Show it to everybody here', 'Remove from this list']);
});
