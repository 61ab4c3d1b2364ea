/**
 * Keeps the focus near its place when its element is removed, moved, hidden or disabled. Browsers would drop it to the body.
 * A page that knows a better place sets the focus itself, and this module then does nothing.
 */

import { controlsNear, isUsable, placeOf, type Place } from './place';
import { reveal } from './reveal';

let place: Place | null = null;
/** An ancestor that holds the focus while no control can. */
let holder: HTMLElement | null = null;
/** True if the page, and not the person, has taken the focus from its element. */
let wasTaken = false;
let byKeyboard = false;
let timer: ReturnType<typeof setTimeout> | undefined;

/** Call this once for the document. */
export function keepFocus(): void {
  for (const type of ['keydown', 'pointerdown', 'wheel']) {
    addEventListener(type, () => (byKeyboard = type === 'keydown'), { capture: true, passive: true });
  }
  addEventListener('focusin', follow, true);
  addEventListener('focusout', checkSoon, true);
  addEventListener('focus', checkSoon);
  new MutationObserver(noteChanges).observe(document.body, {
    subtree: true,
    childList: true,
    attributeFilter: ['disabled', 'hidden', 'open'],
  });
}

/** Returns true if the last input was a key. */
export function usesKeyboard(): boolean {
  return byKeyboard;
}

/** Scrolls the focused control into sight, unless the person uses a pointer. */
export function revealFocus(): void {
  const element = document.activeElement;
  // Pages and panels that take the focus choose their own scroll position.
  if (byKeyboard && element instanceof HTMLElement && !element.matches('body, [tabindex="-1"]')) reveal(element);
}

function follow({ target }: FocusEvent): void {
  if (!(target instanceof HTMLElement) || target === holder) return;
  // The event also comes when somebody returns to the window, perhaps after scrolling away.
  if (target !== place?.element || wasTaken) setTimeout(revealFocus);
  place = placeOf(target, place);
  wasTaken = false;
  release();
}

function noteChanges(changes: MutationRecord[]): void {
  if (!place) return;
  const { element } = place;
  if (document.activeElement === element) place = placeOf(element, place);
  const wasRemoved = changes.some(({ removedNodes }) => [...removedNodes].some((node) => node.contains(element)));
  wasTaken ||= element.matches(':disabled') || (wasRemoved && document.activeElement !== element);
  checkSoon();
}

/** Waits, so that the page can set the focus first. */
function checkSoon(): void {
  timer ??= setTimeout(() => {
    timer = undefined;
    check();
  });
}

function check(): void {
  // An embedded page must not take the focus from the website around it.
  if (!place || !document.hasFocus()) return;
  const { element } = place;
  const active = document.activeElement;
  if (active !== element && active !== holder && active !== document.body) return;
  if (wasTaken || !isUsable(element)) restore(place);
  else if (active !== element) place = null;
}

function restore(lost: Place): void {
  wasTaken = true;
  if (lost.layer && !isUsable(lost.layer) && lost.opener) return restore(lost.opener);
  place = lost;
  if (take(lost.element)) return void (wasTaken = false);
  // A disabled button usually returns soon. Meanwhile, a second Enter must not press its neighbour.
  const mayReturn = lost.element.isConnected && lost.element.matches(':disabled');
  // After a click, a neighbour would take the Space that should pause the video, or open the keyboard of a phone.
  const wantsControl = byKeyboard && !mayReturn;
  for (const step of lost.steps.filter(({ parent }) => isUsable(parent))) {
    if (wantsControl && controlsNear(step).some(take)) return;
    if (wantsControl && !step.parent.matches('main, dialog')) continue;
    if (!hold(step.parent)) continue;
    if (!mayReturn) place = placeOf(step.parent, lost);
    wasTaken = mayReturn;
    return;
  }
}

function take(element: HTMLElement): boolean {
  if (isUsable(element)) element.focus({ preventScroll: true });
  return isUsable(element) && document.activeElement === element;
}

function hold(parent: HTMLElement): boolean {
  if (parent !== holder) release();
  holder = parent;
  if (!parent.hasAttribute('tabindex')) {
    parent.tabIndex = -1;
    parent.dataset.holdsFocus = byKeyboard ? 'keyboard' : 'pointer';
  }
  return take(parent);
}

function release(): void {
  if (holder?.dataset.holdsFocus) {
    holder.removeAttribute('tabindex');
    delete holder.dataset.holdsFocus;
  }
  holder = null;
}
