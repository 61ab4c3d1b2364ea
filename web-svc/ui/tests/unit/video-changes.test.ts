import { expect, it } from 'vitest';
import type { Video } from '../../src/api/video';
import { audiencePatch, commonAudience } from '../../src/app/studio/video-changes';

it('videos with different audiences keep what the person has not changed', () => {
  const videos = [
    { visibility: 'private', shared_with: { users: ['ada'], groups: ['7b', 'choir'] } },
    { visibility: 'internal', shared_with: { users: [], groups: ['7b'] } },
  ] as Video[];
  const before = commonAudience(videos);
  expect(before).toEqual({ visibility: null, shared_with: { users: [], groups: ['7b'] } });
  const after = { ...before, shared_with: { users: [], groups: ['8b'] } };
  expect(videos.map((video) => audiencePatch(video, before, after))).toEqual([
    { shared_with: { users: ['ada'], groups: ['choir', '8b'] } },
    { shared_with: { users: [], groups: ['8b'] } },
  ]);
});
