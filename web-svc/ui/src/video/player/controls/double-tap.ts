/** On touch screens, two taps on one side of the picture jump. Each further tap jumps again. */

const PAUSE_MS = 300;
/** The part of the width on each side that jumps. */
const SIDE = 0.35;

/** Calls `onJump` with -1 on the left and 1 on the right. */
export function doubleTap(onJump: (direction: 1 | -1) => void) {
  return (stage: HTMLElement): (() => void) => {
    let last = { time_ms: -Infinity, side: 0 };
    const onTap = (event: PointerEvent): void => {
      if (event.pointerType !== 'touch' || !isOnPicture(event)) return;
      const side = sideOf(event, stage);
      if (side !== 0 && side === last.side && event.timeStamp - last.time_ms < PAUSE_MS) onJump(side);
      last = { time_ms: event.timeStamp, side };
    };
    stage.addEventListener('pointerup', onTap);
    return () => stage.removeEventListener('pointerup', onTap);
  };
}

export function isOnPicture(event: Event): boolean {
  const target = event.composedPath()[0];
  return target instanceof Element && ['video', 'media-controller'].includes(target.localName);
}

function sideOf(event: PointerEvent, stage: HTMLElement): 1 | -1 | 0 {
  const { left, width } = stage.getBoundingClientRect();
  const share = (event.clientX - left) / width;
  return share < SIDE ? -1 : share > 1 - SIDE ? 1 : 0;
}
