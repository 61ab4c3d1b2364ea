import { TITLE_CHARS_MAX } from '../../api/video';
import { m } from '../../paraglide/messages';

/** A title to start from: the file's name without folders, extension and separators, cut to the server's limit. */
export function titleFromFileName(name: string): string {
  const base = name.split(/[\\/]/).pop() ?? name;
  const stem = base.replace(/\.[A-Za-z0-9]{1,5}$/, '');
  const words = stem.replace(/[_.]+/g, ' ').replace(/\s+/g, ' ').trim();
  return [...words].slice(0, TITLE_CHARS_MAX).join('') || m.shell_untitled();
}
