/** Returns true if the text is in the clipboard now. Browsers allow this only after a click or a key. */
export async function copyText(text: string | Promise<string>): Promise<boolean> {
  try {
    if (typeof text === 'string') await navigator.clipboard.writeText(text);
    else await navigator.clipboard.write([laterItem(text)]);
    return true;
  } catch {
    // Without HTTPS, browsers offer only the old way.
    return copySelected(await text);
  }
}

/** Safari copies a text that arrives later only if the copying begins at once. */
function laterItem(text: Promise<string>): ClipboardItem {
  return new ClipboardItem({ 'text/plain': text.then((known) => new Blob([known], { type: 'text/plain' })) });
}

function copySelected(text: string): boolean {
  const before = document.activeElement;
  const area = document.createElement('textarea');
  area.value = text;
  area.style.position = 'fixed';
  // Nothing outside an open dialog can be selected.
  (document.querySelector('dialog[open]') ?? document.body).append(area);
  area.select();
  const isCopied = document.execCommand('copy');
  area.remove();
  if (before instanceof HTMLElement) before.focus();
  return isCopied;
}
