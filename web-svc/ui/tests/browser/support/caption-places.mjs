/** The places of the captions in the player. */

/** Runs in any browser. A cue is clear if it lies in the picture, above the timeline, and below the cue before it. */
export function readCaptions() {
  const player = document.querySelector('media-controller');
  const picture = player.getBoundingClientRect();
  const timeline = player.querySelector('media-time-range').getBoundingClientRect();
  let top_px = picture.top;
  const cues = [...player.querySelectorAll('.captions p')].map((cue) => {
    const box = cue.getBoundingClientRect();
    const isClear = box.height > 0 && box.top >= top_px - 0.5 && box.bottom <= timeline.top;
    top_px = box.bottom;
    return { text: cue.textContent, isClear };
  });
  const hasControls = getComputedStyle(player.querySelector('.controls')).opacity === '1';
  return { isFullScreen: document.fullscreenElement !== null, hasControls, cues };
}
