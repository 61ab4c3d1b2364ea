import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { EngineEvents, Source } from '../../src/video/player/engine';
import { startLead_s } from '../../src/video/player/live/delay';
import { Loader } from '../../src/video/player/loader.svelte';

const MISSING = { kind: 'network', detail: '1001', isMissing: true } as const;

const engines = vi.hoisted(() => ({ events: [] as EngineEvents[], loaded: [] as string[], starts_s: [] as number[] }));

vi.mock('../../src/video/player/engine', () => ({
  Engine: class {
    player = null;
    constructor(_media: unknown, _first: unknown, events: EngineEvents) {
      engines.events.push(events);
    }
    async load(source: Source): Promise<void> {
      engines.loaded.push(source.dash);
      engines.starts_s.push(source.start_s);
    }
    async close(): Promise<void> {}
  },
}));

beforeEach(() => vi.stubGlobal('window', {}));
afterEach(() => {
  vi.unstubAllGlobals();
  engines.loaded.length = 0;
});

/** Loads the video as the player does, and then reports that its address is missing. */
async function lose(loader: Loader, media: HTMLVideoElement): Promise<void> {
  const before = engines.loaded.length;
  const release = loader.attach(media);
  await vi.waitFor(() => expect(engines.loaded.length).toBeGreaterThan(before));
  engines.events.at(-1)?.onFailure(MISSING);
  // The page answers at once.
  await new Promise((resolve) => setTimeout(resolve));
  release();
}

it('an address is renewed as often as it changes, and otherwise once until somebody tries again', async () => {
  const addresses = ['a', 'b', 'c', 'c', 'd'];
  const media = Object.assign(new EventTarget(), { currentTime: 0, readyState: 0, HAVE_CURRENT_DATA: 2 }) as HTMLVideoElement;
  const loader = new Loader({
    start_s: 0,
    autoplay: false,
    prepared: null,
    source: () => ({ dash: addresses[0] ?? '', hls: '', duration_s: 1, complete: true }),
    onMissing: async () => Boolean(addresses.shift()),
  });
  for (const address of ['a', 'b', 'c']) {
    await lose(loader, media);
    expect(engines.loaded.at(-1)).toBe(address);
    expect(loader.failure, address).toBeNull();
  }
  await lose(loader, media);
  expect(loader.failure, 'the new address is the old one').toEqual(MISSING);
  loader.retry();
  await lose(loader, media);
  expect(loader.failure).toBeNull();
  expect(addresses).toEqual(['d']);
});

it.each([
  [undefined, -startLead_s(false)],
  [0, 0],
])('a broadcast that is opened with the time %s starts at %d', async (start_s, expected_s) => {
  const source = () => ({ dash: 'live', hls: '', duration_s: 1, complete: false, live: true });
  const loader = new Loader({ start_s, autoplay: false, prepared: null, source, onMissing: async () => false });
  const release = loader.attach(new EventTarget() as HTMLVideoElement);
  await vi.waitFor(() => expect(engines.loaded).toEqual(['live']));
  release();
  expect(engines.starts_s.at(-1)).toBe(expected_s);
});
