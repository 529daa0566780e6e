// Reads test files for `quorate test` and for lint.
import type { Diagnostic, Outcome } from '../core/diagnostic.ts';
import type { Source } from '../core/source.ts';
import type { Io } from '../io/io.ts';
import { playbookPath, shippedNames } from '../io/playbook-paths.ts';
import { analyzePlaybook, type ReadOptions } from '../language/analysis/analyze-playbook.ts';
import { undeclaredInputs } from '../language/analysis/inputs.ts';
import { nodeAt } from '../language/schemas/schema-errors.ts';
import { parseYaml } from '../language/syntax/yaml.ts';
import { playbookOf } from '../playbook-tests/cases.ts';
import { readTests } from '../playbook-tests/read.ts';
import type { PlaybookTest } from '../playbook-tests/schema.ts';
import { kindOfLocal } from '../project/local-file.ts';

export async function readTestFile(
  io: Io,
  source: Source,
  kindOf = kindOfLocal(io),
): Promise<Outcome<readonly PlaybookTest[]>> {
  return readTests(source, { shipped: await shippedNames(io), exists: path => kindOf(path) === 'file' });
}

/**
 * Lints a test file, and checks its inputs against the playbook's params. Findings about the playbook itself are not
 * repeated.
 */
export async function lintTestFile(io: Io, source: Source, reading: ReadOptions): Promise<readonly Diagnostic[]> {
  const { value: tests, diagnostics } = await readTestFile(io, source, reading.kindOf);
  const root = parseYaml(source, { hasWords: false }).value;
  if (!tests || !root) return diagnostics;
  const playbooks = new Map<string, ReturnType<typeof analyzePlaybook>>();
  const findings: Diagnostic[] = [];
  for (const [index, test] of tests.entries()) {
    const path = playbookPath(io, playbookOf(test, source.name));
    for (const [name, value] of Object.entries(test.run.inputs ?? {})) {
      const analyzed = playbooks.get(path) ?? analyzePlaybook(path, reading);
      playbooks.set(path, analyzed);
      const { span } = nodeAt(root, [index, 'run', 'inputs', name]);
      const unknown = undeclaredInputs((await analyzed).value?.plays ?? [], { source, values: { [name]: value } });
      if (test.expect?.outcome !== 'invalid') findings.push(...unknown.map(finding => ({ ...finding, span })));
    }
  }
  return findings;
}
