/** Reads the message files, for the build, the tests and `prune.js`. */

import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

const FOLDER = path.dirname(fileURLToPath(import.meta.url));

/**
 * @typedef {{ declarations: string[], selectors: string[], match: Record<string, string> }} Plural
 * @typedef {string | [Plural]} Message
 */

/** Each folder is a language. */
export function languages() {
  const folders = readdirSync(FOLDER, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return folders.map((folder) => folder.name).sort();
}

/** @param {string} language */
export function filesOf(language) {
  const names = readdirSync(path.join(FOLDER, language)).filter((name) => name.endsWith('.json'));
  return names.sort().map((name) => path.join(FOLDER, language, name));
}

/**
 * @param {string} file
 * @returns {Record<string, Message>}
 */
export function messagesIn(file) {
  return JSON.parse(readFileSync(file, 'utf8'));
}

/** @param {string} language */
export function messagesOf(language) {
  return new Map(filesOf(language).flatMap((file) => Object.entries(messagesIn(file))));
}
