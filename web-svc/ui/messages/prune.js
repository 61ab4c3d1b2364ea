/** Removes the messages that English no longer has from all other languages. */

import { rmSync, writeFileSync } from 'node:fs';
import { filesOf, languages, messagesIn, messagesOf } from './files.js';

const english = messagesOf('en');

for (const file of languages().flatMap(filesOf)) {
  const entries = Object.entries(messagesIn(file));
  const kept = entries.filter(([key]) => english.has(key));
  if (kept.length === entries.length) continue;
  const lines = kept.map(([key, message]) => `  "${key}": ${JSON.stringify(message)}`);
  if (lines.length > 0) writeFileSync(file, `{\n${lines.join(',\n')}\n}\n`);
  else rmSync(file);
  console.log(`${file}: removed ${entries.length - kept.length}`);
}
