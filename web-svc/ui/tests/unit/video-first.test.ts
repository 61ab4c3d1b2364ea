import type shaka from 'shaka-player/dist/shaka-player.dash-es2021.js';
import { beforeEach, describe, expect, it, vi, type Mock } from 'vitest';
import { progressOf } from '../../src/video/player/adaptation/line';
import { loadVideoFirst } from '../../src/video/player/adaptation/video-first';
import type { VideoSegments } from '../../src/video/player/adaptation/video-segments';

vi.mock('../../src/video/player/adaptation/line', () => ({ progressOf: vi.fn() }));

beforeEach(() => {
  vi.useFakeTimers();
  vi.mocked(progressOf).mockReturnValue({ elapsed_s: 1, loaded_bytes: 1, total_bytes: 2 });
  return () => vi.useRealTimers();
});

/** The viewer is at 11 s. Returns a function that is called when the request may leave. */
async function requestAudio({ video_s, audio_s }: { video_s: number; audio_s: number }): Promise<Mock> {
  const send = vi.fn();
  const context = { stream: { type: 'audio' }, segment: { getStartTime: () => audio_s } };
  const network = { registerRequestFilter: (filter: (...values: unknown[]) => Promise<void>) => filter(1, {}, context).then(send) };
  const player = { getNetworkingEngine: () => network, getMediaElement: () => ({ currentTime: 11 }) };
  loadVideoFirst(player as unknown as shaka.Player, { request: {}, start_s: video_s } as VideoSegments);
  await vi.advanceTimersByTimeAsync(1000);
  return send;
}

describe('a video segment that is being loaded', () => {
  it('holds back later audio until it has arrived', async () => {
    const send = await requestAudio({ video_s: 12, audio_s: 16 });
    expect(send).not.toHaveBeenCalled();
    vi.mocked(progressOf).mockReturnValue(null);
    await vi.advanceTimersByTimeAsync(100);
    expect(send).toHaveBeenCalled();
  });

  it('lets its own audio pass', async () => {
    expect(await requestAudio({ video_s: 12, audio_s: 12.02 })).toHaveBeenCalled();
  });

  it('lets later audio pass if the buffer is long', async () => {
    expect(await requestAudio({ video_s: 40, audio_s: 44 })).toHaveBeenCalled();
  });
});
