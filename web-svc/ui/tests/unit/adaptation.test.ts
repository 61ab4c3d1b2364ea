import { describe, expect, it } from 'vitest';
import { chooseRung, rungAfterJump, rungInstead, segmentLength_s } from '../../src/video/player/adaptation/choice';
import { Download } from '../../src/video/player/adaptation/download';
import { firstRate_bps, rememberedText } from '../../src/video/player/adaptation/first-rate';
import { Throughput } from '../../src/video/player/adaptation/throughput';
import { usefulSizes } from '../../src/video/player/adaptation/useful-sizes';

const rung = (width: number, height: number, video_kbps: number) => ({ width, height, video_bps: video_kbps * 1000, audio_bps: 128_000 });
const RUNGS = [rung(426, 240, 350), rung(640, 360, 700), rung(854, 480, 1100), rung(1280, 720, 2100), rung(1920, 1080, 4500)];
const rungOf = (height: number) => RUNGS.filter((candidate) => candidate.height === height)[0];
const situation = (line_kbps: number, buffered_s: number, segment_s = 4) => ({
  line_bps: line_kbps * 1000,
  speed: 1,
  buffered_s,
  segment_s,
});

describe('the choice of a quality', () => {
  const chosen = (present: number, line_kbps: number, buffered_s: number, segment_s = 4) =>
    chooseRung(RUNGS, rungOf(present), situation(line_kbps, buffered_s, segment_s))?.height;

  it('is modest while somebody waits for the picture', () => {
    expect(chosen(720, 3000, 0)).toBe(360);
  });

  it('is the best one at once on a fast line', () => {
    expect(chosen(240, 20_000, 0)).toBe(1080);
  });

  it('leaves a part of the line for filling the buffer', () => {
    expect(chosen(240, 2300, 15)).toBe(480);
  });

  it('uses the whole line with a long buffer', () => {
    expect(chosen(240, 2300, 80)).toBe(720);
  });

  it('stays as it is near the limit between two qualities', () => {
    expect(chosen(480, 2800, 20)).toBe(480);
    expect(chosen(720, 2800, 20)).toBe(720);
  });

  it('does not take the short buffer of a broadcast for a slow line', () => {
    expect(chosen(240, 3500, 2, 1)).toBe(720);
  });

  it('is more modest if the viewer has to wait for a long segment', () => {
    expect(chosen(240, 20_000, 0, 10)).toBe(720);
    expect(chosen(240, 20_000, 10, 10)).toBe(1080);
  });

  it('is one lower after a jump, unless the line is so fast that nobody would notice', () => {
    const afterJump = (height: number, line_kbps: number) => rungAfterJump(RUNGS, rungOf(height), situation(line_kbps, 0)).height;
    expect([afterJump(1080, 20_000), afterJump(1080, 100_000), afterJump(240, 500)]).toEqual([720, 1080, 240]);
  });

  it('learns the length of long segments from the manifest', () => {
    const manifest = (ticks: number) => `<SegmentTemplate timescale="30000"><SegmentTimeline><S t="0" d="${ticks}" r="2"/><S d="9"/>`;
    expect([45_000, 300_000].map(manifest).map(segmentLength_s)).toEqual([4, 10]);
    expect(segmentLength_s('#EXTM3U')).toBe(4);
  });

  it('is the lowest one if none fits', () => {
    expect(chosen(720, 50, 80)).toBe(240);
  });
});

describe('a running download', () => {
  const progress = (elapsed_s: number, loaded_bytes: number) => ({ elapsed_s, loaded_bytes, total_bytes: 1_000_000 });
  const present = rungOf(720);

  it('is given up after a drop, although the estimate is still high', () => {
    expect(rungInstead(RUNGS, present, progress(1, 30_000), situation(3000, 10)).height).toBe(240);
  });

  it('is given up long before a long buffer is empty', () => {
    expect(rungInstead(RUNGS, present, progress(2, 60_000), situation(300, 80)).height).toBe(240);
  });

  it('goes on if it arrives in time', () => {
    expect(rungInstead(RUNGS, present, progress(2, 500_000), situation(2000, 10))).toBe(present);
  });

  it('is given up earlier at double speed', () => {
    const atSpeed = (speed: number) => rungInstead(RUNGS, present, progress(2, 300_000), { ...situation(3000, 10), speed });
    expect(atSpeed(1)).toBe(present);
    expect(atSpeed(2).height).toBe(240);
  });

  it('goes on if its rest is smaller than another segment', () => {
    expect(rungInstead(RUNGS, present, progress(10, 900_000), situation(100, 0))).toBe(present);
  });

  it('goes on if it has just begun', () => {
    expect(rungInstead(RUNGS, present, progress(0.2, 0), situation(3000, 10))).toBe(present);
  });

  it('goes on if no lower quality is allowed', () => {
    expect(rungInstead([present, rungOf(1080)], present, progress(5, 30_000), situation(50, 0))).toBe(present);
  });
});

describe('the estimate of the line', () => {
  function begin(throughput: Throughput, began_ms: number, answered_ms: number, headers = {}) {
    const download = new Download(throughput, began_ms);
    download.noteAnswer({ 'content-length': '125000', ...headers }, answered_ms);
    return download;
  }

  function finish(download: Download, bytes: number, now_ms: number) {
    download.noteBytes(bytes);
    download.finish(false, now_ms);
  }

  it('adds downloads that share the line', () => {
    const throughput = new Throughput();
    const audio = begin(throughput, 0, 0);
    const video = begin(throughput, 0, 0);
    finish(audio, 50_000, 1000);
    finish(video, 75_000, 1000);
    expect(throughput.rate_bps).toBe(1_000_000);
  });

  it('leaves out the pauses between downloads', () => {
    const throughput = new Throughput();
    finish(begin(throughput, 0, 0), 125_000, 1000);
    finish(begin(throughput, 9000, 9000), 125_000, 10_000);
    expect(throughput.rate_bps).toBeCloseTo(1_000_000);
  });

  it('leaves out the time for which the server held back its answer', () => {
    const throughput = new Throughput();
    const download = new Download(throughput, 0);
    download.measure(3000);
    expect(download.progress(3000)).toBeNull();
    download.noteAnswer({ 'server-timing': 'cache;dur=7, encode;dur=4000.0' }, 4100);
    expect(download.progress(4100)?.elapsed_s).toBe(0.1);
    finish(download, 125_000, 5000);
    expect(throughput.rate_bps).toBe(1_000_000);
  });

  it('counts any other wait for an answer', () => {
    const throughput = new Throughput();
    finish(begin(throughput, 0, 4100, { 'server-timing': 'reencode;dur=4000' }), 125_000, 5000);
    expect(throughput.rate_bps).toBe(200_000);
  });

  it('leaves out segments from the cache', () => {
    const throughput = new Throughput();
    const download = begin(throughput, 0, 10);
    download.noteBytes(1_000_000);
    download.measure(120);
    download.finish(true, 130);
    expect(throughput.rate_bps).toBeNull();
  });

  it('leaves out tiny downloads', () => {
    const throughput = new Throughput();
    const download = begin(throughput, 0, 600, { 'content-length': '800' });
    download.measure(600);
    finish(download, 800, 601);
    expect(throughput.rate_bps).toBeNull();
  });

  it('falls while nothing arrives', () => {
    const throughput = new Throughput();
    finish(begin(throughput, 0, 0), 125_000, 1000);
    begin(throughput, 1000, 1100).measure(4000);
    expect(throughput.rate_bps).toBeLessThan(100_000);
  });

  it('hardly follows a short burst', () => {
    const throughput = new Throughput();
    for (let second = 0; second < 20; second++) throughput.add(50_000, second * 1000, (second + 1) * 1000);
    throughput.add(500_000, 20_000, 21_000);
    expect(throughput.rate_bps).toBeLessThan(1_000_000);
  });
});

describe('the first guess', () => {
  const HOUR_MS = 3_600_000;
  const script = (requestStart: number, responseEnd: number, transferSize: number) => ({ requestStart, responseEnd, transferSize });
  const scripts = [script(0, 900, 70_000), script(1000, 2000, 200_000), script(1000, 1400, 50_000)];
  const clues = { remembered: rememberedText(5_000_000, 0), scripts, downlink_mbps: 9 };

  it('is the rate of a recent visit', () => {
    expect(firstRate_bps(clues, HOUR_MS)).toBe(5_000_000);
  });

  it('is the rate at which the scripts came if the last visit was long ago', () => {
    expect(firstRate_bps(clues, 48 * HOUR_MS)).toBe(2_000_000);
  });

  it('is that of the browser if the scripts came from the cache', () => {
    expect(firstRate_bps({ ...clues, scripts: [script(0, 5, 0)] }, 48 * HOUR_MS)).toBe(9_000_000);
  });

  it.each([null, '', 'fast', '-5 0', '5000000'])('is modest if %j is stored and nothing else is known', (remembered) => {
    expect(firstRate_bps({ remembered, scripts: [], downlink_mbps: undefined }, HOUR_MS)).toBe(1_000_000);
  });
});

describe('the useful sizes', () => {
  const best = (rungs: typeof RUNGS, width: number, height: number, savesData = false) =>
    usefulSizes(rungs, { width, height }, savesData).at(-1)?.height;

  it('end with the first one that fills the screen', () => {
    expect(best(RUNGS, 1280, 800)).toBe(720);
    expect(best(RUNGS, 1366, 768)).toBe(1080);
  });

  it('allow for turning a phone', () => {
    expect(best(RUNGS, 720, 1600)).toBe(720);
  });

  it('are small for people who save data', () => {
    expect(best(RUNGS, 1920, 1080, true)).toBe(360);
  });

  it('leave out a picture that costs more than a larger one', () => {
    const mixed = [rung(426, 240, 520), rung(854, 480, 980), rung(640, 360, 1040), rung(1280, 720, 2030)];
    const heights = (savesData: boolean) => usefulSizes(mixed, { width: 1920, height: 1080 }, savesData).map(({ height }) => height);
    expect(heights(false)).toEqual([240, 480, 720]);
    expect(heights(true)).toEqual([240, 360]);
  });

  it('always include the smallest one', () => {
    expect(best([rungOf(480), rungOf(1080)], 1920, 1080, true)).toBe(480);
  });
});
