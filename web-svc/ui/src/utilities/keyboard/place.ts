/** The place of an element in the document. It can be found again after the element has gone. */

export interface Place {
  element: HTMLElement;
  /** The ancestors, the nearest first. */
  steps: Step[];
  /** The dialog or menu around the element. */
  layer: HTMLElement | null;
  /** The place from which the focus has entered that layer. */
  opener: Place | null;
}

interface Step {
  parent: HTMLElement;
  /** The position of the child that contains the element. */
  index: number;
}

const CONTROLS = ':is(a[href], button, input, select, textarea, summary, [tabindex]):not([tabindex="-1"])';

/** `before` is the place that the focus comes from. */
export function placeOf(element: HTMLElement, before: Place | null): Place {
  const steps: Step[] = [];
  for (let child = element; child.parentElement && child.parentElement !== document.body; child = child.parentElement) {
    steps.push({ parent: child.parentElement, index: [...child.parentElement.children].indexOf(child) });
  }
  const layer = element.closest<HTMLElement>('dialog, [role=menu], [popover]');
  const opener = before?.layer === layer ? before.opener : before;
  return { element, steps, layer, opener: layer && opener };
}

/** The controls that now stand at this position or follow it, and then the earlier ones. The nearest come first. */
export function controlsNear({ parent, index }: Step): HTMLElement[] {
  const children = [...parent.children];
  return [...children.slice(index).flatMap(controlsOf), ...children.slice(0, index).flatMap(controlsOf).reverse()];
}

export function isUsable(element: HTMLElement): boolean {
  return element.getClientRects().length > 0 && !element.matches(':disabled');
}

function controlsOf(element: Element): HTMLElement[] {
  const inner = [...element.querySelectorAll<HTMLElement>(CONTROLS)];
  return element instanceof HTMLElement && element.matches(CONTROLS) ? [element, ...inner] : inner;
}
