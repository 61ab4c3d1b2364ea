import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Video } from '../../src/api/video';
import { playExcerpt } from '../../src/app/embed/excerpt';
import { parseOptions } from '../../src/app/embed/frame-options';
import { followOpenAccess, isOpenEntry, isOpenVideo } from '../../src/app/embed/playerjs/open-access';
import { Receiver } from '../../src/app/embed/playerjs/receiver';
import { RemotePlayer } from '../../src/app/embed/playerjs/remote-player';
import type { PlayerState } from '../../src/video/player/player-state.svelte';

const SRC = 'https://videos.test/embed/a?t=1#x';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function newMedia(): HTMLMediaElement {
  const media = Object.assign(new EventTarget(), { currentTime: 0, duration: 21, paused: true, volume: 1 });
  const set = (paused: boolean) => {
    if (media.paused === paused) return;
    media.paused = paused;
    media.dispatchEvent(new Event(paused ? 'pause' : 'play'));
  };
  return Object.assign(media, { play: () => Promise.resolve(set(false)), pause: () => set(true) }) as HTMLMediaElement;
}

function newFrame(state: object = {}, video: object = { duration_ms: 20_000 }) {
  const heard: { event: string; value: unknown }[] = [];
  const parent = { postMessage: (text: string) => void heard.push(JSON.parse(text) as never) } as Window;
  const receiver = new Receiver({ parent, location: { href: SRC } } as Window);
  const media = newMedia();
  const options = parseOptions('', 'video');
  const remote = new RemotePlayer({ media, receiver, options, player: state as PlayerState, video: () => video as Video });
  const post = (data: unknown, source = parent) => receiver.receive({ source, data });
  const send = (method: string, value?: unknown, listener?: unknown) => post({ context: 'player.js', method, value, listener });
  return { heard, media, remote, post, send };
}

function readyFrame(state?: object, video?: object) {
  const frame = newFrame(state, video);
  const disconnect = frame.remote.connect();
  frame.send('addEventListener', 'error');
  frame.heard.length = 0;
  return { ...frame, disconnect };
}

describe('Player.js', () => {
  it('repeats `ready` for half a minute', () => {
    const { remote, heard } = newFrame();
    remote.connect();
    vi.advanceTimersByTime(100_000);
    expect(heard).toHaveLength(30);
  });

  it('tells a late listener once that this address is ready', () => {
    const { send, heard } = readyFrame();
    send('addEventListener', 'ready', 'late');
    vi.advanceTimersByTime(100_000);
    expect(heard).toMatchObject([{ event: 'ready', listener: 'late', value: { src: SRC } }]);
  });

  it('keeps 100 early commands without an answer', () => {
    const { remote, send, heard } = newFrame();
    for (let index = 0; index < 150; index++) send('getDuration');
    expect(heard).toEqual([]);
    remote.connect();
    expect(heard.filter(({ value }) => value === 20)).toHaveLength(100);
  });

  it('neither tells nor obeys after a disconnection', () => {
    const { disconnect, send, heard, media } = readyFrame();
    send('addEventListener', 'timeupdate');
    disconnect();
    send('play');
    media.dispatchEvent(new Event('timeupdate'));
    expect([heard, media.paused]).toEqual([[], true]);
  });

  it('ignores other windows and bad messages', () => {
    const { post, heard } = readyFrame();
    const good = { context: 'player.js', method: 'getPaused' };
    post(good, {} as Window);
    for (const data of [undefined, null, '{', 'null', 1n, []]) post(data);
    for (const change of [{ context: 'other' }, { method: 1 }, { listener: 'x'.repeat(4_096) }]) post({ ...good, ...change });
    post(JSON.stringify(good));
    expect(heard).toMatchObject([{ event: 'getPaused', value: true }]);
  });

  it.each([
    ['constructor', 1, 2],
    ['setVolume', 101, 4],
    ['setVolume', '', 4],
    ['setCurrentTime', -1, 4],
    ['setCurrentTime', NaN, 4],
    ['setCurrentTime', 'soon', 4],
    ['setLoop', 'false', 4],
  ])('refuses %s(%s)', (method, value, code) => {
    const { send, heard } = readyFrame();
    send(method, value);
    expect(heard).toMatchObject([{ event: 'error', value: { code } }]);
  });

  it('keeps a jump within the video', () => {
    const { send, media } = readyFrame();
    send('setCurrentTime', '1e999');
    expect(media.currentTime).toBe(20);
  });

  it('limits listeners, and removes one or all', () => {
    const { send, heard, media } = readyFrame();
    for (let index = 0; index <= 100; index++) send('addEventListener', 'seeked', index);
    expect(heard.splice(0)).toMatchObject([{ value: { code: 7 } }]);
    for (const listener of [0, undefined]) {
      send('removeEventListener', 'seeked', listener);
      media.dispatchEvent(new Event('seeked'));
      expect(heard).toHaveLength(99);
    }
  });

  it('reports that the browser refuses to play', async () => {
    const { send, heard, media } = readyFrame();
    media.play = () => Promise.reject(new DOMException('', 'NotAllowedError'));
    send('play');
    await vi.advanceTimersByTimeAsync(0);
    expect(heard).toMatchObject([{ value: { code: 5 } }]);
  });

  it.each([
    ['a description', { isHeld: true }, 'mediaplayrequest'],
    ['the encoder', { loader: { wait_s: 5 } }, 'play'],
  ])('counts a wait for %s as playing, and ends it with a pause', (_name, state, release) => {
    const { send, heard, media } = readyFrame(state);
    media.addEventListener(release, () => Object.assign(state, { isHeld: false, loader: null }));
    for (const method of ['getPaused', 'pause', 'getPaused']) send(method);
    expect(heard.map(({ value }) => value)).toEqual([false, true]);
  });

  it('gives a broadcast its length so far', () => {
    const { send, heard } = readyFrame({ loader: { edge: { listed_s: 8 } } }, { live: {}, duration_ms: 2_000 });
    send('getDuration');
    expect(heard).toMatchObject([{ value: 8 }]);
  });
});

describe('an excerpt', () => {
  function play(start_s: number, search: string) {
    const media = newMedia();
    const { end_s, loop } = parseOptions(search, 'video');
    const onEnded = vi.fn();
    playExcerpt(media, { start_s, end_s, repeats: () => loop, onEnded });
    void media.play();
    const reach = (time_s: number, event = 'timeupdate') => Object.assign(media, { currentTime: time_s }).dispatchEvent(new Event(event));
    return { media, onEnded, reach };
  }

  it('stops between two time updates, and plays again from its start', () => {
    const { media, onEnded, reach } = play(5, '?end=0:08');
    reach(7.9);
    media.currentTime = 8;
    vi.advanceTimersByTime(20);
    expect([media.paused, onEnded.mock.calls.length]).toEqual([true, 1]);
    void media.play();
    expect(media.currentTime).toBe(5);
  });

  it.each([
    [5, '?loop=1&end=8', 'timeupdate', 5],
    [5, '?loop=1&end=99', 'ended', 5],
    [99, '?loop=1', 'ended', 0],
  ])('repeats with t=%s and %s', (start_s, search, event, again_s) => {
    const { media, onEnded, reach } = play(start_s, search);
    reach(21, event);
    expect([media.currentTime, media.paused, onEnded.mock.calls.length]).toEqual([again_s, false, 0]);
  });

  it.each(['3', '5.1', '-1', 'soon'])('ignores end=%s after t=5', (end) => {
    const { media, reach } = play(5, `?end=${end}`);
    reach(9);
    expect(media.paused).toBe(false);
  });

  it('lets a viewer jump beyond its end', () => {
    const { media, reach } = play(5, '?end=8');
    reach(12, 'seeking');
    reach(13);
    expect(media.paused).toBe(false);
  });
});

describe('the access of strangers', () => {
  /** The server gives these bodies or statuses in turn. */
  async function answersFor(ask: () => Promise<boolean>, responses: (object | number)[], isSignedIn = true) {
    vi.stubGlobal('location', new URL(SRC));
    vi.stubGlobal('fetch', (_address: string, { credentials }: RequestInit) => {
      const next = credentials === 'omit' ? (responses.shift() ?? 500) : 500;
      return Promise.resolve(typeof next === 'number' ? new Response('', { status: next }) : Response.json(next));
    });
    const answers: boolean[] = [];
    followOpenAccess(ask, () => isSignedIn, answers.push.bind(answers));
    await vi.advanceTimersByTimeAsync(100_000);
    return answers;
  }

  it('is checked again after a failure, and until it ends', async () => {
    expect(await answersFor(() => isOpenVideo('a'), [500, {}, 404, {}])).toEqual([true, false]);
  });

  it('is checked once for a viewer who is not signed in', async () => {
    expect(await answersFor(() => isOpenVideo('a'), [{}, {}], false)).toEqual([true]);
  });

  it('does not follow from the rights of the local administrator', async () => {
    expect(await answersFor(() => isOpenVideo('a'), [{ can_manage: true }, 404])).toEqual([false]);
  });

  it.each([{ id: 'c' }, { token: 't' }])('needs the video on any page of the collection %o', async (source) => {
    const pages = [{ items: [], next_cursor: 'n' }, { items: [{ id: 'a' }] }, { items: [{ id: 'b' }] }];
    expect(await answersFor(() => isOpenEntry('a', source, null), pages)).toEqual([true, false]);
  });
});
