import { readdir, readFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { codes } from '../../src/core/codes.ts';
import { procedureCodes } from '../../src/lint/procedure/findings.ts';
import { rules } from '../../src/lint/rules.ts';
import { parseCase, renderCase } from '../support/diagnostic-case.ts';

const folder = 'test/language/cases';
const names = (await readdir(folder)).toSorted();
const texts = await Promise.all(names.map(name => readFile(`${folder}/${name}`, 'utf8')));
const cases = names.map((name, i) => [name, parseCase(texts[i] ?? '')] as const);

describe('the diagnostics match the expected output', () => {
  test.each(cases)('%s', async (_name, given) => expect(await renderCase(given)).toBe(given.expected));

  test('every error code that can be reported before a run has a test case', () => {
    const before = Object.keys(codes).slice(0, Object.keys(codes).indexOf('task-failed'));
    const shown = cases.map(([, given]) => given.expected).join('');
    // The codes that only lint reports have their cases in test/lint.
    const ofLint = [...rules.map(rule => rule.code), ...procedureCodes, 'lint-limit', 'unsupported', 'not-checked'];
    const reading = before.filter(code => !ofLint.includes(code));
    expect(reading.filter(code => !shown.includes(`[${code}]`))).toEqual([]);
  });
});
