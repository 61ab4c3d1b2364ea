/** Tells screen readers the result of an action that shows no toast. */

/** Screen readers ignore changes of a region that they do not know yet, and a move of the focus interrupts them. */
const PAUSE_MS = 100;
/** Later, somebody who reads the page to its end should not meet the old message. */
const KEPT_MS = 5_000;

export function tell(text: string): void {
  // The action may be about to close its dialog.
  setTimeout(() => {
    const region = document.createElement('div');
    region.className = 'visually-hidden told';
    region.setAttribute('aria-live', 'polite');
    (openDialog() ?? document.body).append(region);
    setTimeout(() => (region.textContent = text), PAUSE_MS);
    setTimeout(() => region.remove(), KEPT_MS);
  }, PAUSE_MS);
}

/** Everything outside of a modal dialog is inert, also a live region. */
export function openDialog(): Element | null {
  return document.activeElement?.closest('dialog:modal') ?? document.querySelector('dialog:modal');
}
