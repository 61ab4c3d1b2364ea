/** Turns the settings of WebVTT cues into places on the picture. Pure. */

export type CueSettings = Pick<VTTCue, 'text' | 'vertical' | 'line' | 'snapToLines' | 'position' | 'size' | 'align'> &
  // Chromium lacks these.
  Partial<Pick<VTTCue, 'lineAlign' | 'positionAlign'>>;

export interface Row<Cue> {
  cue: Cue;
  /** The distance from the edge of the picture to the first line, as a CSS sum. */
  offset: string;
  /** The beginning and the length of the lines, in percent of the picture. */
  start: number;
  size: number;
}

export const LINE_HEIGHT_EM = 1.3;
/** The usual height of a line in percent of the picture. It serves only to sort cues. */
const LINE_PERCENT = 6;

const ANCHORS: Record<string, number | undefined> = { 'line-left': 0, left: 0, center: 0.5, 'line-right': 1, right: 1 };
const RIGHT_TO_LEFT = /^\P{L}*[\p{sc=Arabic}\p{sc=Hebrew}\p{sc=Syriac}\p{sc=Thaana}\p{sc=Nko}]/u;

/** Returns one row for each cue, from the first line of the picture to the last. Rows never overlap, also with large letters. */
export function rowsOf<Cue extends CueSettings>(cues: Cue[]): Row<Cue>[] {
  const placed = cues.map((cue) => ({ cue, ...lineOf(cue) }));
  placed.sort((a, b) => a.percent - b.percent + (a.lines - b.lines) * LINE_PERCENT);
  return placed.map(({ cue, percent, lines }) => ({ cue, offset: `${percent}% + ${lines * LINE_HEIGHT_EM}em`, ...extentOf(cue) }));
}

function lineOf({ line, snapToLines, lineAlign, vertical, text }: CueSettings): { percent: number; lines: number } {
  if (line === 'auto') return { percent: 100, lines: 0 };
  if (snapToLines) return { percent: line < 0 ? 100 : 0, lines: line };
  const count = text.split('\n').length;
  const lines = lineAlign === 'end' ? -count : lineAlign === 'center' ? -count / 2 : 0;
  // Percentages count from the left, also if the lines follow each other from the right.
  return vertical === 'rl' ? { percent: 100 - line, lines: -count - lines } : { percent: line, lines };
}

function extentOf(cue: CueSettings): { start: number; size: number } {
  const anchor = anchorOf(cue);
  const position = cue.position === 'auto' ? anchor * 100 : cue.position;
  const roomBefore = anchor > 0 ? position / anchor : Infinity;
  const roomAfter = anchor < 1 ? (100 - position) / (1 - anchor) : Infinity;
  const size = Math.min(cue.size, roomBefore, roomAfter);
  return { start: position - size * anchor, size };
}

/** The point of the cue that lies at its position: 0 is the left end, and 1 the right end. */
function anchorOf({ positionAlign = 'auto', align, text }: CueSettings): number {
  const fixed = ANCHORS[positionAlign] ?? ANCHORS[align];
  if (fixed !== undefined) return fixed;
  const isRightToLeft = RIGHT_TO_LEFT.test(text.replace(/<[^>]*>|&\w+;/g, ''));
  return (align === 'start') === isRightToLeft ? 1 : 0;
}
