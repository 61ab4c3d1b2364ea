import { usesKeyboard } from '../../utilities/keyboard/focus';

/** For the `focus` event of a menu. Its library loads after the key that opens it, and would then highlight no entry. */
export function focusFirstEntry({ currentTarget: menu, relatedTarget }: FocusEvent & { currentTarget: HTMLElement }): void {
  const hasOpened = !(relatedTarget instanceof Node && menu.contains(relatedTarget));
  if (hasOpened && usesKeyboard()) menu.querySelector<HTMLElement>('[role^=menuitem]')?.focus({ preventScroll: true });
}
