import { readdir, readFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { certainCorrection } from '../../src/language/hints/did-you-mean.ts';
import { applyFixes } from '../../src/lint/fixes.ts';
import { diagnosticsOfCase, parseCase } from '../support/diagnostic-case.ts';
import { lintTexts } from '../support/lint-world.ts';

/** Applies fixes until none is left, and returns the final text and its remaining findings. */
async function settled(text: string): Promise<{ readonly text: string; readonly left: readonly string[] }> {
  let now = text;
  for (let round = 0; round < 10; round += 1) {
    const findings = await lintTexts({ 'a.yml': now });
    const { text: next, applied } = applyFixes('a.yml', now, findings);
    if (applied.length === 0) return { text: now, left: findings.map(({ code }) => code) };
    expect(next).not.toBe(now);
    now = next;
  }
  throw new Error(`it is never settled:\n${now}`);
}

const play = (tasks: string): string => `- hosts: headnode\n  tasks:\n${tasks}`;

test.each<[string, string, string]>([
  [
    'a keyword',
    '    - show: { msg: hi }\n      retires: 3 # as before\n',
    '    - show: { msg: hi }\n      retries: 3 # as before\n',
  ],
  [
    'a keyword in quotes',
    '    - show: { msg: hi }\n      "whne": true\n',
    '    - show: { msg: hi }\n      "when": true\n',
  ],
  ['a module, then its parameter', '    - membr: { naem: a }\n', '    - member: { name: a }\n'],
  [
    'one of several words',
    '    - member: { name: a, state: "votre" }\n',
    '    - member: { name: a, state: "voter" }\n',
  ],
  ['a boolean', '    - member: { name: a, wait: no } # no\n', '    - member: { name: a, wait: false } # no\n'],
  [
    'braces',
    '    - show:\n        msg: {{ inventory_hostname }}  # who\n',
    '    - show:\n        msg: "{{ inventory_hostname }}"  # who\n',
  ],
  [
    'braces and text',
    '    - show:\n        msg: {{ \'a\' }} and {{ "b" }}\n',
    '    - show:\n        msg: {{ \'a\' }} and {{ "b" }}\n',
  ],
  [
    'braces with quotes in them',
    '    - show:\n        msg: {{ "a" }} and b\n',
    '    - show:\n        msg: \'{{ "a" }} and b\'\n',
  ],
  ['a filter', '    - show: { msg: "{{ [1] | lenght }}" }\n', '    - show: { msg: "{{ [1] | length }}" }\n'],
  [
    'no fix that would duplicate a key',
    '    - show: { msg: hi }\n      retires: 3\n      retries: 4\n',
    '    - show: { msg: hi }\n      retires: 3\n      retries: 4\n',
  ],
  [
    'not what another word says better',
    '    - show: { msg: hi }\n      with_items: [1]\n',
    '    - show: { msg: hi }\n      with_items: [1]\n',
  ],
  [
    'lines that end as on Windows',
    '    - show: { msg: hi }\r\n      retires: 3\r\n',
    '    - show: { msg: hi }\r\n      retries: 3\r\n',
  ],
])('--fix gives the expected text: %s', async (_what, before, after) => {
  expect((await settled(play(before))).text).toBe(play(after));
});

test('--fix keeps the rest of the file byte for byte', async () => {
  const text =
    '# first\n\n- hosts:   headnode   # wide\n  tasks:\n   - show: {msg:   "hi"}   \n     retires:   3\n\n\n# last';
  expect((await settled(text)).text).toBe(text.replace('retires', 'retries'));
});

test('a typo is corrected only if exactly one known word is closest', () => {
  const words = ['retries', 'register', 'when', 'with', 'port', 'become', 'become_user'];
  const meant = ['retires', 'WHEN', 'whne', 'wihen', 'wit', 'po', 'becom', 'become', 'zzz'].map(word =>
    certainCorrection(word, words),
  );
  expect(certainCorrection('bat', ['cat', 'hat'])).toBeUndefined();
  expect(certainCorrection('x'.repeat(101), ['x'.repeat(100)])).toBeUndefined();
  expect(meant).toEqual(['retries', 'when', 'when', 'when', 'with', undefined, 'become', undefined, undefined]);
});

describe('applying fixes to all invalid sample playbooks', async () => {
  const folder = 'test/language/cases';
  const names = await readdir(folder);
  const cases = await Promise.all(
    names.map(async name => [name, parseCase(await readFile(`${folder}/${name}`, 'utf8'))] as const),
  );
  const fixed: string[] = [];

  test.each(cases)('%s: a fixed finding does not come back', async (_name, { parts }) => {
    const before = await diagnosticsOfCase(parts);
    for (const [name, text] of parts) {
      const { text: after, applied } = applyFixes(name, text, before);
      if (applied.length === 0) continue;
      fixed.push(name);
      const again = await diagnosticsOfCase(new Map([...parts, [name, after]]));
      const told = (all: typeof again) => all.map(({ code, message }) => `${code} ${message}`);
      for (const { finding } of applied) expect(told(again)).not.toContain(`${finding.code} ${finding.message}`);
    }
  });

  test('fixes more than ten of them', () => expect(fixed.length).toBeGreaterThan(10));
});
