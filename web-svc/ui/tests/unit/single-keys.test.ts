import { afterEach, expect, it } from 'vitest';
import { singleKeys } from '../../src/utilities/keyboard/single-keys.svelte';

const allows = (key: string, held = {}) => singleKeys.allow({ key, ctrlKey: false, metaKey: false, altKey: false, ...held });

afterEach(() => singleKeys.choose(true));

it('single keys are on until somebody turns them off', () => {
  expect(allows('k')).toBe(true);
  singleKeys.choose(false);
  expect(['k', '5', '/', '?', ' '].filter((key) => allows(key))).toEqual([]);
});

it('a character that is typed with AltGr counts as a single key', () => {
  singleKeys.choose(false);
  expect(allows('[', { ctrlKey: true, altKey: true })).toBe(false);
});

it('arrows and commands work without single keys', () => {
  singleKeys.choose(false);
  expect([allows('ArrowLeft'), allows('z', { ctrlKey: true }), allows('z', { metaKey: true })]).toEqual([true, true, true]);
});
