import { readdir, readFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { readLintCases } from '../../scripts/lint-page.ts';
import { renderDiagnostics } from '../../src/io/render-diagnostics.ts';
import { procedureCodes } from '../../src/lint/procedure/findings.ts';
import { rules } from '../../src/lint/rules.ts';
import { modules } from '../../src/modules/index.ts';
import { diagnosticsOfCase, parseCase } from '../support/diagnostic-case.ts';
import { validatorsOf } from '../support/playbook-world.ts';

const folder = 'test/lint/cases';
const names = (await readdir(folder)).toSorted();
const texts = await Promise.all(names.map(name => readFile(`${folder}/${name}`, 'utf8')));
const cases = names.map((name, i) => [name, parseCase(texts[i] ?? '')] as const);
const world = { modules: new Map(modules.map(module => [module.name, module])), validators: validatorsOf(modules) };

/** The cases are fragments about one code each. `procedure.test.ts` has whole procedures. */
const ofWholeProcedures: readonly string[] = procedureCodes.filter(code => !names.includes(`${code}.txt`));

describe('the lint rules report the expected findings', () => {
  test.each(cases)('%s', async (_name, given) => {
    const findings = (await diagnosticsOfCase(given.parts, world)).filter(
      ({ code }) => !ofWholeProcedures.includes(code),
    );
    expect(renderDiagnostics(findings, { colour: false })).toBe(given.expected);
  });

  test('every rule has an example in docs/reference/lint.md, which runs as a test too', async () => {
    const examples = (await readLintCases()).map(({ name }) => name);
    expect([...rules.map(rule => rule.code), ...procedureCodes].filter(code => !examples.includes(code))).toEqual([]);
  });
});
