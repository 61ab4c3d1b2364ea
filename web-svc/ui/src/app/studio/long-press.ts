import type { Attachment } from 'svelte/attachments';

const PRESS_MS = 500;

/** Runs `action` when a finger rests on the element. The press then opens neither a link nor the browser's menu. */
export function longPress(action: () => void): Attachment<HTMLElement> {
  return (element) => {
    const listening = new AbortController();
    const options = { capture: true, signal: listening.signal };
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isTouch = false;
    let hasRun = false;

    function begin({ pointerType, target }: PointerEvent): void {
      isTouch = pointerType === 'touch' && !(target instanceof HTMLInputElement);
      hasRun = false;
      if (!isTouch) return;
      timer = setTimeout(() => {
        hasRun = true;
        action();
      }, PRESS_MS);
    }

    function swallowClick(event: MouseEvent): void {
      if (!hasRun) return;
      hasRun = false;
      event.preventDefault();
      event.stopPropagation();
    }

    element.addEventListener('pointerdown', begin, options);
    // Scrolling cancels the pointer.
    for (const end of ['pointerup', 'pointercancel']) element.addEventListener(end, () => clearTimeout(timer), options);
    element.addEventListener('contextmenu', (event) => isTouch && event.preventDefault(), options);
    element.addEventListener('click', swallowClick, options);
    return () => {
      clearTimeout(timer);
      listening.abort();
    };
  };
}
