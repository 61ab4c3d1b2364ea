import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { nodeUrl, removalsOf } from '../../src/site/machines/changes/machine-changes';
import { planRows } from '../../src/site/machines/changes/plan-rows';
import { nodeStatus } from '../../src/site/machines/node-status';
import { describeFinding, describeReason, describeSurvival } from '../../src/site/machines/verdict-texts';

const VERDICTS = new URL('../../../src/operation/machines/verdicts/', import.meta.url);

/** The codes in a file of the server: each stands right before its English text. */
function codesIn(file: string): string[] {
  const source = readFileSync(new URL(file, VERDICTS), 'utf8');
  return [...source.matchAll(/"([a-z-]+)",\s/g)].map(([, code]) => code);
}

const finding = (code: string, values = {}) => ({ code, severity: 'warning', values, text: 'From the server.', advice: 'Do this.' });
const reason = (code: string) => ({ code, answer: 'no', values: {}, text: 'From the server.' });

it('the page has its own text for every code of the server', () => {
  const [findings, reasons] = [['findings.rs', 'bucket_findings.rs', 'absence_findings.rs'].flatMap(codesIn), codesIn('switch_off.rs')];
  expect(Math.min(findings.length, reasons.length)).toBeGreaterThan(10);
  expect(findings.filter((code) => describeFinding(finding(code)).title === 'From the server')).toEqual([]);
  expect(reasons.filter((code) => describeReason(reason(code)) === 'From the server.')).toEqual([]);
});

it('the page has its own text for every verdict about survival and placement', () => {
  // `Unit::Disk => "disk",` is no code.
  const codes = codesIn('placement_findings.rs').filter((code) => code.includes('-'));
  expect(codes).toContain('survives-machine');
  expect(codes.filter((code) => describeSurvival(finding(code)) === 'From the server.')).toEqual([]);
});

it('a code of a newer server shows its English text', () => {
  expect(describeFinding(finding('new'))).toEqual({ title: 'From the server', advice: 'Do this.' });
  expect(describeSurvival(finding('new'))).toBe('From the server.');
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

it('the failure of any one vital machine loses videos', () => {
  expect(describeSurvival(finding('machine-is-vital', { machines: ['gym', 'attic'] }))).toBe(
    'Videos would be lost if gym or attic failed.',
  );
});

it('a finding that names nodes is about disks', () => {
  expect(describeFinding(finding('machine-away', { machines: ['gym'] })).title).toBe('gym does not answer');
  expect(describeFinding(finding('machine-away', { machines: ['gym'], nodes: ['http://gym:8091'] }))).toEqual({
    title: 'Not all disks of gym answer',
    advice: 'Check the disk and storage-svc at gym:8091.',
  });
});

it('a spread that does not fit asks for a machine first', () => {
  const values = { bytes_to_move: 20e9, usable_bytes: 50e9 };
  expect(describeFinding(finding('weights-unfit', values)).advice).toMatch(/moves 20\sGB.*hold 50\sGB/);
  expect(describeFinding(finding('weights-unfit', { ...values, missing_bytes: 30e9 })).advice).toMatch(/30\sGB. Add a machine first/);
});

const gym = (...healths: string[]) => ({
  name: 'gym',
  nodes: healths.map((health, i) => ({ id: `n${i}`, url: `http://gym:809${i}`, machine: 'gym', health })),
});

it('a node that answers wrongly is not called silent', () => {
  const [node] = gym('down').nodes;
  const statuses = [{}, { wrong_secret: true }, { found_instead: 'n9' }].map((cause) => nodeStatus({ ...node, ...cause }, [], false));
  expect(statuses).toEqual(['No answer', 'Different cluster secret', 'Empty or different disk']);
});

it('a machine is removed by force only if one of its disks does not answer', () => {
  expect(removalsOf(gym('up', 'up'))[0]).toMatchObject({ isMachine: true, force: false });
  expect(removalsOf(gym('down', 'down'))[0]).toMatchObject({ isMachine: true, isDead: true });
  expect(removalsOf(gym('down', 'up'))).toMatchObject([
    { name: 'gym', isMachine: true, isDead: false, force: true },
    { name: 'gym:8090', isMachine: false, force: true },
    { name: 'gym:8091', isMachine: false, force: false },
  ]);
});

it('one full disk keeps a plan from fitting its machine', () => {
  const planned = (id, after_bytes, missing_bytes) => ({
    id,
    partitions_before: 1,
    partitions_after: 2,
    disk: { capacity_bytes: 100, after_bytes, missing_bytes },
  });
  const plan = { nodes: [planned('n0', 10, 0), planned('n1', 110, 11), planned('new', 50, 0)] };
  expect(planRows(plan, [gym('up', 'up')], 'attic')).toMatchObject([
    { name: 'gym', before: 2, after: 4, fullShare: 1.1, fits: false },
    { name: 'attic', fullShare: 0.5, fits: true },
  ]);
});
