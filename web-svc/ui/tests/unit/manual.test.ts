import { expect, it } from 'vitest';
import { render } from '../../manual';

const html = (markdown: string) => render(markdown, 'use/live.md').trim();

it('a link to another page stays inside Help, with its anchor', () => {
  expect(html('[size](../run/sizing.md#disks)')).toBe('<p><a href="/help/run/sizing#disks">size</a></p>');
});

it('a link to another file of the repository becomes text', () => {
  expect(html('[the **results**](../../bench/RESULTS.md)')).toBe('<p>the <strong>results</strong></p>');
});

it('a link to a website stays as it is', () => {
  expect(html('[site](https://example.com/a.md)')).toContain('href="https://example.com/a.md"');
});

it('a heading gets the anchor that it has in the repository', () => {
  expect(html('## With `curl`, too')).toContain('id="with-curl-too"');
});

it('a placeholder in angle brackets is shown, and a comment is not', () => {
  expect(html('<!-- run -->\n\nType <NAME>.')).toBe('<p>Type &lt;NAME>.</p>');
});
