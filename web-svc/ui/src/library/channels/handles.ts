export const HANDLE_CHARS_MAX = 30;

/** A handle that resembles a name. It is empty for names without Latin letters or digits. */
export function suggestHandle(name: string): string {
  const plain = name
    .toLowerCase()
    .replaceAll('ß', 'ss')
    .normalize('NFKD')
    .replace(/[\p{M}'’]/gu, '');
  const words = plain.match(/[a-z0-9]+/g) ?? [];
  return words.join('-').slice(0, HANDLE_CHARS_MAX).replace(/-$/, '');
}
