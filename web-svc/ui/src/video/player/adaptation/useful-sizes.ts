/** Leaves out the qualities that would only cost data. Pure. */

export interface Size {
  width: number;
  height: number;
}

/** The short side of the best picture for people who want to save data. */
const SAVING_SIDE = 360;

/**
 * `sizes` begins with the cheapest one, which always stays. The limit is the screen in device pixels and not the player,
 * because the buffer would keep a small picture for a long time after a change to full screen.
 */
export function usefulSizes<T extends Size>(sizes: T[], screen: Size, savesData: boolean): T[] {
  const useful: T[] = [];
  for (const size of sizes) {
    const cheaper = useful.at(-1);
    // A larger picture in AV1 can be cheaper than a smaller one in H.264.
    const isNoBetter = cheaper && shortSide(size) < shortSide(cheaper);
    if (isNoBetter || (cheaper && savesData && shortSide(size) > SAVING_SIDE)) continue;
    useful.push(size);
    if (fills(size, screen)) break;
  }
  return useful;
}

/** People can turn a phone, so the orientation does not count. */
function fills(picture: Size, screen: Size): boolean {
  return shortSide(picture) >= shortSide(screen) || longSide(picture) >= longSide(screen);
}

function shortSide({ width, height }: Size): number {
  return Math.min(width, height);
}

function longSide({ width, height }: Size): number {
  return Math.max(width, height);
}
