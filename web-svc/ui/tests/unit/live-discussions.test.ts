import { beforeEach, expect, it, vi } from 'vitest';
import { listComments } from '../../src/api/library/comments';
import { LiveDiscussions } from '../../src/library/live/broadcast/live-discussions.svelte';

vi.mock('../../src/api/library/comments', async (original) => ({ ...(await original()), listComments: vi.fn() }));

let threads;
let enabled;

const comment = (id, second, more = {}) => ({ id, created_at: `2030-01-01T10:00:0${second}Z`, replies: [], is_own: false, ...more });
const idsOf = (comments) => comments.map(({ id }) => id);

beforeEach(() => {
  threads = { '7a': [], '7b': [] };
  enabled = true;
  vi.mocked(listComments).mockImplementation(async (_, { collection = '7a' }) => ({
    discussion: { collection, enabled },
    discussions: Object.keys(threads).map((id) => ({ collection: id, enabled })),
    items: [...threads[collection]],
    next_cursor: null,
  }));
});

it('the sender sees the threads of all classes, the newest first', async () => {
  threads = { '7a': [comment('third', 3), comment('first', 1)], '7b': [comment('second', 2)] };
  const discussions = new LiveDiscussions('video');
  await discussions.refresh();
  expect(idsOf(discussions.threads.map(({ thread }) => thread))).toEqual(['third', 'second', 'first']);
});

it('only the new comments and replies of other people are announced, and only once', async () => {
  threads['7a'] = [comment('earlier', 1)];
  const discussions = new LiveDiscussions('video');
  expect(await discussions.refresh()).toEqual([]);
  threads['7a'] = [comment('earlier', 1, { replies: [comment('mine', 2, { is_own: true }), comment('thanks', 3)] })];
  threads['7b'] = [comment('question', 4)];
  expect(idsOf(await discussions.refresh())).toEqual(['question', 'thanks']);
  expect(await discussions.refresh()).toEqual([]);
});

it('comments count as off only after the server has said so', async () => {
  enabled = false;
  const discussions = new LiveDiscussions('video');
  expect(discussions.areOff).toBe(false);
  await discussions.refresh();
  expect(discussions.areOff).toBe(true);
});
