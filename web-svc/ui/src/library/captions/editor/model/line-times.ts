/** The times of a line, as people read and type them. Pure. */

import type { TextKind } from '../../../../api/video';
import { formatDuration, parseDuration } from '../../../../utilities/format';
import type { TimedText } from '../../caption-texts';

/** "1:30" or "1:30.25". */
export function formatTime(time_ms: number): string {
  const fraction_ms = time_ms % 1000;
  return formatDuration(time_ms - fraction_ms) + String(fraction_ms / 1000).slice(1);
}

/** After a colon, a point or a comma begins the fraction. Null if the text is no time. */
export function parseTime(text: string): number | null {
  const [, clock = text, fraction = ''] = /^(.*:\d+)[.,](\d{0,3})\s*$/.exec(text) ?? [];
  const whole_ms = parseDuration(clock);
  return whole_ms === null ? null : whole_ms + Number(fraction.padEnd(3, '0'));
}

/** A caption keeps its end if it can. A description keeps its length, which decides when the video waits for the voice. */
export function withStart(line: TimedText, start_ms: number, of: TextKind): Partial<TimedText> {
  if (of === 'captions' && start_ms < line.end_ms) return { start_ms };
  return { start_ms, end_ms: start_ms + line.end_ms - line.start_ms };
}
