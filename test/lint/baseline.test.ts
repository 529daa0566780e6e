import { expect, test } from 'vitest';
import { applyBaseline, createBaseline, readBaseline } from '../../src/lint/baseline.ts';
import { fingerprint } from '../../src/lint/fingerprint.ts';
import type { JudgedFinding } from '../../src/lint/report.ts';
import { lintWithIgnores } from '../support/lint-world.ts';

const relative = (name: string): string => name;
const text = (...tasks: string[]): string =>
  `- hosts: headnode\n  tasks:\n${tasks.map(task => `    - ${task}\n`).join('')}`;
const NO = 'member: { name: a, wait: no }';
const YES = 'member: { name: a, wait: yes }';

const written = async (given: string): Promise<string> =>
  createBaseline(await lintWithIgnores({ 'a.yml': given }), relative).text;

/** Returns the findings that remain in `now` with a baseline that was written for `known`. */
async function left(known: string, now: string, checked = true): Promise<readonly string[]> {
  const { value } = readBaseline({ name: 'b.json', text: await written(known) });
  if (!value) throw new Error('it cannot be read');
  const all = applyBaseline(await lintWithIgnores({ 'a.yml': now }), value, relative, () => checked);
  return all.flatMap(({ finding, suppressed }) => (suppressed ? [] : [`${finding.code}: ${finding.message}`]));
}

const found = 'boolean-string: `no` is a string in YAML 1.2, taken for false here';
const gone = 'obsolete-baseline: a.yml no longer has this finding: `no` is a string in YAML 1.2, taken for false here';

test.each<[string, string, string, readonly string[]]>([
  ['a known finding does not count', text(NO), text(NO), []],
  ['a known finding may move or be indented differently', text(NO), text('show: { msg: hi }', `  ${NO}`), []],
  ['a further occurrence of a known finding counts', text(NO), text(NO, NO), [found]],
  ['equal findings are matched by their number', text(NO, NO), text(NO, NO), []],
  [
    'a new finding counts',
    text(NO),
    text(NO, YES),
    ['boolean-string: `yes` is a string in YAML 1.2, taken for true here'],
  ],
  ['a fixed finding is obsolete', text(NO), text('member: { name: a }'), [gone]],
  ['a fixed one among equal findings is obsolete', text(NO, NO), text(NO), [gone]],
  ['another line is another finding', text(NO), text('member: { name: b, wait: no }'), [found, gone]],
  ['errors hide what there is', text(NO), text('membr: {}'), ['unknown-module: there is no module `membr`']],
])('with a baseline, %s', async (_what, known, now, expected) => {
  expect(await left(known, now)).toEqual(expected);
});

test.each([
  ['version 3', async () => await written(text(NO))],
  ['version 2', async () => JSON.stringify({ version: 2, findings: JSON.parse(await written(text(NO))).findings })],
  [
    'version 1',
    async () => JSON.stringify({ version: 1, findings: (await lintWithIgnores({ 'a.yml': text(NO) })).map(asEntry) }),
  ],
])('a baseline of %s still matches a finding whose message was reworded', async (_version, baseline) => {
  const { value = { rules: [], entries: [] } } = readBaseline({ name: 'b.json', text: await baseline() });
  const now = await lintWithIgnores({ 'a.yml': text(NO, YES) });
  const reworded = now.map(({ finding }) => ({ finding: { ...finding, message: 'in other words' } }));
  const marked = applyBaseline(reworded, value, relative, () => true);
  expect(marked.map(({ suppressed }) => suppressed?.kind)).toEqual(['baseline', undefined]);
});

function asEntry({ finding }: JudgedFinding) {
  return { code: finding.code, path: 'a.yml', fingerprint: fingerprint(finding), count: 1, message: finding.message };
}

test('baseline entries of a file that was not checked are not reported as obsolete', async () => {
  expect(await left(text(NO), text('member: { name: a }'), false)).toEqual([]);
});

test('a new baseline lists each finding once, sorted, with the rules, and omits ignored ones', async () => {
  const ignored = `${NO} # quorate-ignore boolean-string: why`;
  const all = await lintWithIgnores({ 'a.yml': text(YES, ignored, 'membr: {}', NO, NO) });
  const { text: json, count, left } = createBaseline(all, relative);
  expect(JSON.parse(json)).toEqual({
    version: 3,
    rules: expect.arrayContaining(['boolean-string', 'not-checked']),
    findings: [
      expect.objectContaining({ code: 'boolean-string', path: 'a.yml', count: expect.any(Number) }),
      expect.objectContaining({ code: 'boolean-string', path: 'a.yml', count: expect.any(Number) }),
      expect.objectContaining({ code: 'unknown-module', path: 'a.yml', count: 1 }),
    ],
  });
  expect(count).toBe(4);
  expect(left.map(({ finding }) => finding.code)).toEqual(['boolean-string']);
});

test.each([
  '',
  '{',
  '[]',
  '{"version": 3, "findings": []}',
  '{"version": 4, "rules": [], "findings": []}',
  '{"version": 1, "findings": [{"code": "x"}]}',
])('the invalid baseline %j gets one finding', text => {
  const { value, diagnostics } = readBaseline({ name: 'b.json', text });
  expect(value).toBeUndefined();
  expect(diagnostics).toHaveLength(1);
  expect(diagnostics[0]?.span?.source.name).toBe('b.json');
});
