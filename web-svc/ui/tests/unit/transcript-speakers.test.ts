import { expect, it } from 'vitest';
import { joinCues, spoken } from '../../src/library/captions/transcript-lines';

it('a line begins with the name of each new speaker', () => {
  const said = [
    ['Zoë', 'Empezamos'],
    ['Zoë', 'ahora'],
    ['Iñaki', 'ahora'],
    ['Zoë', 'Zoë: Sí.'],
  ] as const;
  const lines = joinCues(said.map(([speaker, text], i) => ({ start_s: i, end_s: i + 1, speaker, text })));
  expect(lines.map(spoken)).toEqual(['Zoë: Empezamos ahora', 'Iñaki: ahora', 'Zoë: Sí.']);
});
