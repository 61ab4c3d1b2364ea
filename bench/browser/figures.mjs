/** Turns the records of the probe into figures. */

/** A shorter standstill may be a late timer. */
const STOP_MIN_S = 0.2;
const SETTLED_MS = 10_000;

export const isManifest = (url) => /\.(mpd|m3u8)$/.test(new URL(url).pathname);
const isSegment = (url) => new URL(url).pathname.endsWith('.m4s');

/** All times count from the navigation. */
export function startFigures(started_ms, requests) {
  const firstOf = (matches) => Math.min(...requests.filter(({ url }) => matches(url)).map(({ at_ms }) => at_ms));
  const segment_ms = firstOf(isSegment);
  return {
    start_s: started_ms / 1000,
    start_from_manifest_s: (started_ms - firstOf(isManifest)) / 1000,
    // The document is a request, too.
    requests_before_media: 1 + requests.filter(({ at_ms }) => at_ms < segment_ms).length,
  };
}

export function watchFigures(samples) {
  const stops_s = standstills(samples).filter((duration_s) => duration_s >= STOP_MIN_S);
  const settled = samples.find(({ at_ms }) => at_ms >= samples[0].at_ms + SETTLED_MS);
  return {
    waited_s: sum(stops_s),
    stops: stops_s.length,
    mean_height: sum(samples.map(({ height }) => height)) / samples.length,
    height_after_10_s: settled?.height ?? null,
  };
}

/** The time lost in each run of samples in which the video played at less than half its speed. */
function standstills(samples) {
  const durations_s = [];
  let lost_s = 0;
  for (let index = 1; index < samples.length; index++) {
    const elapsed_s = (samples[index].at_ms - samples[index - 1].at_ms) / 1000;
    const played_s = Math.max(0, samples[index].position_s - samples[index - 1].position_s);
    if (played_s < elapsed_s / 2) {
      lost_s += elapsed_s - played_s;
    } else {
      durations_s.push(lost_s);
      lost_s = 0;
    }
  }
  return [...durations_s, lost_s];
}

function sum(values) {
  return values.reduce((total, value) => total + value, 0);
}
