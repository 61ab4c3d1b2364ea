/** The keys of the editor. The list on the page and the handler read the same table. */

import { m } from '../../paraglide/messages';
import type { Editing } from './model/editing.svelte';

interface Shortcut {
  label: () => string;
  /** The keys as people read them. */
  shown: () => string[];
  /** The command for each name that `nameOf` returns. */
  commands: Record<string, (editing: Editing) => void>;
}

export const SHORTCUTS: Shortcut[] = [
  {
    label: m.cut_key_play,
    shown: () => [m.player_key_space(), 'K'],
    commands: { ' ': ({ preview }) => preview.toggle(), k: ({ preview }) => preview.toggle() },
  },
  { label: m.cut_key_frame, shown: () => ['←', '→'], commands: { arrowleft: (e) => e.step(-1), arrowright: (e) => e.step(1) } },
  {
    label: m.cut_key_second,
    shown: () => ['⇧ ←', '⇧ →'],
    commands: { 'shift+arrowleft': (e) => e.jump(-1), 'shift+arrowright': (e) => e.jump(1) },
  },
  { label: m.cut_key_ten, shown: () => ['J', 'L'], commands: { j: (e) => e.jump(-10), l: (e) => e.jump(10) } },
  { label: m.cut_key_cut, shown: () => ['P', 'N'], commands: { p: (e) => e.showCut(-1), n: (e) => e.showCut(1) } },
  {
    label: m.cut_key_ends,
    shown: () => [m.cut_key_name_home(), m.cut_key_name_end()],
    commands: { home: (e) => e.show(0), end: (e) => e.show(e.frames.total) },
  },
  { label: m.cut_start_here, shown: () => ['I'], commands: { i: (e) => e.startHere() } },
  { label: m.cut_end_here, shown: () => ['O'], commands: { o: (e) => e.endHere() } },
  { label: m.cut_key_mark, shown: () => ['X'], commands: { x: (e) => e.markOrRemove() } },
  {
    label: m.cut_key_remove,
    shown: () => [m.cut_key_name_delete()],
    commands: { delete: (e) => e.removeSelection(), backspace: (e) => e.removeSelection() },
  },
  { label: m.cut_unselect, shown: () => ['Esc'], commands: { escape: (e) => (e.mark = null) } },
  { label: m.cut_key_back, shown: () => ['B'], commands: { b: (e) => e.bringBack() } },
  {
    label: m.cut_key_zoom,
    shown: () => ['+', '−', '0'],
    commands: { '+': (e) => e.zoom(2), '=': (e) => e.zoom(2), '-': (e) => e.zoom(0.5), 0: (e) => e.zoom(0) },
  },
  { label: m.cut_undo, shown: () => [`${m.cut_key_name_control()} Z`], commands: { 'control+z': ({ draft }) => draft.undo() } },
  {
    label: m.cut_redo,
    shown: () => [`${m.cut_key_name_control()} ⇧ Z`],
    commands: { 'control+shift+z': ({ draft }) => draft.redo(), 'control+y': ({ draft }) => draft.redo() },
  },
];

type Press = Pick<KeyboardEvent, 'key' | 'ctrlKey' | 'metaKey' | 'shiftKey' | 'altKey'>;

export function commandFor(press: Press): ((editing: Editing) => void) | undefined {
  const name = nameOf(press);
  return press.altKey ? undefined : SHORTCUTS.find(({ commands }) => Object.hasOwn(commands, name))?.commands[name];
}

function nameOf({ key, ctrlKey, metaKey, shiftKey }: Press): string {
  // Many keyboards need Shift for signs and digits.
  const isShifted = shiftKey && /^[a-z]/i.test(key);
  return `${ctrlKey || metaKey ? 'control+' : ''}${isShifted ? 'shift+' : ''}${key.toLowerCase()}`;
}
