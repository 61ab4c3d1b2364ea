/** Turns each imported page of the manual into a module with its title and its HTML, so that Help needs no internet. */

import path from 'node:path';
import GithubSlugger from 'github-slugger';
import { Marked, Renderer, type RendererObject } from 'marked';
import type { Plugin } from 'vite';

export const MANUAL = path.join(import.meta.dirname, '../../docs');

export function manual(): Plugin {
  return {
    name: 'manual',
    transform(markdown, file) {
      if (!file.startsWith(MANUAL) || !file.endsWith('.md')) return null;
      const title = /^# (.+)/m.exec(markdown)?.[1] ?? this.error(`${file} has no title`);
      const html = render(markdown, path.relative(MANUAL, file));
      return { code: `export const title = ${JSON.stringify(title)};\n${exportWithPictures(html)}`, map: null };
    },
  };
}

/** `page` is the path of the file inside the manual. */
export function render(markdown: string, page: string): string {
  const anchors = new GithubSlugger();
  const renderer: RendererObject = {
    heading({ depth, text, tokens }) {
      return `<h${depth} id="${anchors.slug(text)}">${this.parser.parseInline(tokens)}</h${depth}>`;
    },
    link(link) {
      const href = addressOf(link.href, page);
      return href ? Renderer.prototype.link.call(this, { ...link, href }) : this.parser.parseInline(link.tokens);
    },
    // People without a mouse scroll wide tables and examples with the arrow keys.
    table(table) {
      return `<div class="wide" tabindex="0">${Renderer.prototype.table.call(this, table)}</div>`;
    },
    code(code) {
      // Mermaid is larger than the whole page, and the text says what its diagrams show.
      if (code.lang === 'mermaid') return '';
      return `<div class="wide" tabindex="0">${Renderer.prototype.code.call(this, code)}</div>`;
    },
    html({ text }) {
      return text.startsWith('<!--') ? '' : text.replaceAll('<', '&lt;');
    },
  };
  return new Marked({ renderer }).parse(markdown, { async: false });
}

/** Returns null for a file of the repository that is not in the manual. */
function addressOf(href: string, page: string): string | null {
  if (href.startsWith('#') || URL.canParse(href)) return href;
  const target = path.join(path.dirname(page), href);
  return target.startsWith('..') ? null : `/help/${target.replace('.md', '')}`;
}

/** Vite gives each imported picture its final address, and fails if one is missing. */
function exportWithPictures(html: string): string {
  const imports: string[] = [];
  const parts = html.split(/(?<=<img src=")([^"]+)/).map((part, index) => {
    const isPicture = index % 2 === 1;
    if (!isPicture) return JSON.stringify(part);
    imports.push(`import picture${index} from ${JSON.stringify(`./${part}`)};`);
    return `picture${index}`;
  });
  return `${imports.join('\n')}\nexport const html = ${parts.join(' + ')};`;
}
