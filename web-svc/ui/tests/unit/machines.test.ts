import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { nodeUrl } from '../../src/machines/changes/machine-changes';
import { describeFinding, describeReason } from '../../src/machines/verdict-texts';

const VERDICTS = new URL('../../../src/operation/machines/verdicts/', import.meta.url);

/** The codes in a file of the server: each stands right before its English text. */
function codesIn(file: string): string[] {
  const source = readFileSync(new URL(file, VERDICTS), 'utf8');
  return [...source.matchAll(/"([a-z-]+)",\s/g)].map(([, code]) => code);
}

const finding = (code: string) => ({ code, severity: 'warning', values: {}, text: 'From the server.', advice: 'Do this.' });
const reason = (code: string) => ({ code, answer: 'no', values: {}, text: 'From the server.' });

it('the page has its own text for every code of the server', () => {
  const [findings, reasons] = [['findings.rs', 'bucket_findings.rs'].flatMap(codesIn), codesIn('switch_off.rs')];
  expect(Math.min(findings.length, reasons.length)).toBeGreaterThan(10);
  expect(findings.filter((code) => describeFinding(finding(code)).title === 'From the server')).toEqual([]);
  expect(reasons.filter((code) => describeReason(reason(code)) === 'From the server.')).toEqual([]);
});

it('a code of a newer server shows its English text', () => {
  expect(describeFinding(finding('new'))).toEqual({ title: 'From the server', advice: 'Do this.' });
  expect(describeReason(reason('new'))).toBe('From the server.');
});

it.each([
  [' garage ', 'http://garage:8090'],
  ['10.0.0.14:9000', 'http://10.0.0.14:9000'],
  ['[fd00::1]', 'http://[fd00::1]:8090'],
  ['http://garage:9000/', 'http://garage:9000'],
])('the address %j is the node %s', (typed, url) => {
  expect(nodeUrl(typed)).toBe(url);
});
