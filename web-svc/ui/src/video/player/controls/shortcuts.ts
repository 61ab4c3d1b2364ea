/** Keyboard control of the player: which key does what. Pure. */

/** The jump of a double tap, of earphones, and of the keys J and L. */
export const JUMP_S = 10;

export type PlayerAction =
  | { do: 'toggle-play' }
  | { do: 'seek-by'; seconds: number }
  | { do: 'seek-to'; share: number }
  | { do: 'seek-to-time'; time_s: number }
  | { do: 'go-to-chapter'; step: 1 | -1 }
  | { do: 'seek-to-edge'; share: 0 | 1 }
  | { do: 'step-frame'; step: 1 | -1 }
  | { do: 'change-speed'; step: 1 | -1 }
  | { do: 'play-next' }
  | { do: 'volume-by'; share: number }
  | { do: 'toggle-mute' }
  | { do: 'toggle-captions' }
  | { do: 'toggle-descriptions' }
  | { do: 'toggle-theatre' }
  | { do: 'toggle-pip' }
  | { do: 'toggle-fullscreen' }
  | { do: 'help' };

export interface KeyPress {
  key: string;
  altKey: boolean;
  ctrlKey: boolean;
  metaKey: boolean;
  shiftKey?: boolean;
}

export function actionFor(press: KeyPress): PlayerAction | null {
  // Many keyboards need Alt or AltGr for brackets, and browsers report AltGr as Ctrl with Alt.
  const typesBracket = !press.metaKey && (press.altKey || !press.ctrlKey);
  if (press.key === '[' && typesBracket) return { do: 'go-to-chapter', step: -1 };
  if (press.key === ']' && typesBracket) return { do: 'go-to-chapter', step: 1 };
  if (press.key === '<' && typesBracket) return { do: 'change-speed', step: -1 };
  if (press.key === '>' && typesBracket) return { do: 'change-speed', step: 1 };
  if (press.altKey || press.ctrlKey || press.metaKey) return null;
  if (/^[0-9]$/.test(press.key)) return { do: 'seek-to', share: Number(press.key) / 10 };
  switch (press.key.toLowerCase()) {
    case ' ':
    case 'k':
      return { do: 'toggle-play' };
    case 'j':
      return { do: 'seek-by', seconds: -JUMP_S };
    case 'l':
      return { do: 'seek-by', seconds: JUMP_S };
    case 'arrowleft':
      return { do: 'seek-by', seconds: -5 };
    case 'arrowright':
      return { do: 'seek-by', seconds: 5 };
    case ',':
      return { do: 'step-frame', step: -1 };
    case '.':
      return { do: 'step-frame', step: 1 };
    case 'home':
      return { do: 'seek-to-edge', share: 0 };
    case 'end':
      return { do: 'seek-to-edge', share: 1 };
    case 'n':
      return press.shiftKey ? { do: 'play-next' } : null;
    case 'arrowup':
      return { do: 'volume-by', share: 0.1 };
    case 'arrowdown':
      return { do: 'volume-by', share: -0.1 };
    case 'm':
      return { do: 'toggle-mute' };
    case 'c':
      return { do: 'toggle-captions' };
    case 'd':
      return { do: 'toggle-descriptions' };
    case 't':
      return { do: 'toggle-theatre' };
    case 'p':
      return { do: 'toggle-pip' };
    case 'f':
      return { do: 'toggle-fullscreen' };
    case '?':
      return { do: 'help' };
    default:
      return null;
  }
}

/** The keys that a focused control needs for itself: all keys of a text field or a menu, some of a button, a link or a slider. */
export function belongsToControl(tagName: string, type: string, role: string, key: string): boolean {
  const tag = tagName.toLowerCase();
  const isArrow = key.startsWith('Arrow') || key === 'Home' || key === 'End';
  const isPress = key === ' ' || key === 'Enter';
  if (tag === 'textarea' || tag === 'select' || role === 'textbox' || role.startsWith('menu')) return true;
  if (tag === 'input') return type === 'range' ? isArrow : type === 'checkbox' || type === 'radio' ? isArrow || isPress : true;
  if (role === 'slider' || role === 'tab') return isArrow || (isPress && role === 'tab');
  if (tag === 'button' || tag === 'summary' || role === 'button') return isPress;
  return tag === 'a' && key === 'Enter';
}
