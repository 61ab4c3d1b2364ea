/** For forms: puts the focus into the first field that is still empty. */
export function focusFirstEmpty(form: HTMLElement): void {
  const fields = form.querySelectorAll<HTMLInputElement>('input:not([type=radio], [type=checkbox], [hidden])');
  [...fields].find((field) => field.value === '')?.focus();
}
