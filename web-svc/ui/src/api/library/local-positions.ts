/** Watch positions of people without an account. The browser keeps them; api/watching.ts has those of everybody else. */

import { readChoice, saveChoice } from '../../utilities/storage';

const KEY = 'positions';
const POSITIONS_MAX = 100;

export interface LocalPosition {
  id: string;
  position_ms: number;
  duration_ms: number;
  watched_at: string;
}

/** Returns the positions, newest first. */
export function listLocalPositions(): LocalPosition[] {
  try {
    const saved: unknown = JSON.parse(readChoice(KEY) ?? '[]');
    return Array.isArray(saved) ? (saved as LocalPosition[]) : [];
  } catch {
    return [];
  }
}

export function localPosition(id: string): number | null {
  return listLocalPositions().find((saved) => saved.id === id)?.position_ms ?? null;
}

export function saveLocalPosition(id: string, position_ms: number, duration_ms: number): void {
  const position = { id, position_ms: Math.round(position_ms), duration_ms, watched_at: new Date().toISOString() };
  save([position, ...withoutVideo(id)]);
}

export function forgetLocalPosition(id: string): void {
  save(withoutVideo(id));
}

function withoutVideo(id: string): LocalPosition[] {
  return listLocalPositions().filter((saved) => saved.id !== id);
}

function save(positions: LocalPosition[]): void {
  saveChoice(KEY, positions.length > 0 ? JSON.stringify(positions.slice(0, POSITIONS_MAX)) : null);
}
