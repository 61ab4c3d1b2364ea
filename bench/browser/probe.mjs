/** Counts what a viewer sees. It only reads the video element, so it treats all players alike. */

/** Runs in the page before its scripts, and therefore uses nothing else from this file. It defines `window.probe`. */
export function installProbe() {
  const POLL_MS = 10;
  const SAMPLE_MS = 100;
  const TIMEOUT_MS = 60_000;

  const sleep = (duration_ms) => new Promise((resolve) => setTimeout(resolve, duration_ms));
  const video = () => document.querySelector('video');

  async function until(isTrue) {
    const deadline_ms = performance.now() + TIMEOUT_MS;
    while (!isTrue()) {
      if (performance.now() > deadline_ms) throw new Error(`the picture has not moved for ${TIMEOUT_MS} ms`);
      await sleep(POLL_MS);
    }
  }

  /** Returns the time at which the picture began to move. */
  async function nextMovement() {
    await until(() => video()?.readyState >= HTMLMediaElement.HAVE_CURRENT_DATA && !video().seeking);
    const position_s = video().currentTime;
    if (video().paused) void video().play();
    await until(() => video().currentTime > position_s && !video().seeking);
    return performance.now();
  }

  async function sampleFor(duration_ms) {
    const sample = () => ({ at_ms: performance.now(), position_s: video().currentTime, height: video().videoHeight });
    const samples = [sample()];
    while (samples.at(-1).at_ms < samples[0].at_ms + duration_ms && !video().ended) {
      await sleep(SAMPLE_MS);
      samples.push(sample());
    }
    return samples;
  }

  async function jump(position_s) {
    const began_ms = performance.now();
    video().currentTime = position_s;
    return (await nextMovement()) - began_ms;
  }

  performance.setResourceTimingBufferSize(10_000);
  const requests = () => performance.getEntriesByType('resource').map(({ name, startTime }) => ({ url: name, at_ms: startTime }));
  window.probe = { started: nextMovement(), sampleFor, jump, requests };
}
