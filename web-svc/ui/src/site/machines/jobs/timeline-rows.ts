/** Turns the steps of a timeline into texts and bars. */

import type { components } from '../../../api/schema';
import { clampShare, formatUnit, regionalLocale } from '../../../utilities/format';
import { m } from '../../../paraglide/messages';

export type Timeline = components['schemas']['WorkTimeline'];
type Step = Timeline['steps'][number];

export interface ChosenVideo {
  id: string;
  title: string;
}

/** Shares of the total time. */
interface Bar {
  due: number;
  start: number;
  end: number;
}

const NAMES: Record<string, () => string> = {
  upload: m.machines_timeline_upload,
  plan: m.machines_timeline_plan,
  early: m.machines_timeline_early,
  chunk: m.machines_timeline_chunk,
  audio: m.machines_timeline_audio,
  poster: m.machines_timeline_poster,
  finalize: m.machines_timeline_finalize,
  extra: () => `${m.machines_timeline_chunk()} (AV1)`,
  'finalize-extra': () => `${m.machines_timeline_finalize()} (AV1)`,
  deferred: m.machines_timeline_chunk,
  'finalize-deferred': m.machines_timeline_finalize,
  speech: m.machines_timeline_speech,
  slides: m.machines_timeline_slides,
};

export function stepName(kind: string): string {
  return NAMES[kind]?.() ?? kind;
}

/** "0.4 sec", "12 min", "3.5 hr". */
export function formatElapsed(time_ms: number): string {
  const inUnit = (count: number, unit: string): string =>
    formatUnit(Number(count.toFixed(count < 10 ? 1 : 0)), unit, 'short', regionalLocale());
  if (time_ms < 90_000) return inUnit(time_ms / 1000, 'second');
  return time_ms < 90 * 60_000 ? inUnit(time_ms / 60_000, 'minute') : inUnit(time_ms / 3_600_000, 'hour');
}

export function describeTotal(state: Timeline['state'], total_ms: number): string {
  const time = formatElapsed(total_ms);
  if (state === 'ready') return m.machines_timeline_ready({ time });
  return state === 'failed' ? m.machines_timeline_failed({ time }) : m.machines_timeline_open({ time });
}

export function describeStep({ state, waited_ms, took_ms }: Step): string {
  const waited = formatElapsed(waited_ms);
  if (state === 'waiting') return waited_ms > 0 ? m.machines_timeline_waits({ time: waited }) : m.machines_timeline_later();
  const times = m.machines_timeline_times({ waited, took: formatElapsed(took_ms) });
  if (state === 'running') return `${times} · ${m.machines_timeline_running()}`;
  return state === 'failed' ? `${times} · ${m.machines_timeline_step_failed()}` : times;
}

/** Steps after the publication have no bar, because captions may come days later. */
export function barOf(step: Step, { steps, total_ms }: Timeline): Bar | null {
  const due_ms = Date.parse(step.due_at) - Math.min(...steps.map(({ due_at }) => Date.parse(due_at)));
  const start_ms = due_ms + step.waited_ms;
  if (!total_ms || start_ms > total_ms) return null;
  return { due: due_ms / total_ms, start: start_ms / total_ms, end: clampShare((start_ms + step.took_ms) / total_ms) };
}
