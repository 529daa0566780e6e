import type { Diagnostic } from '../../src/core/diagnostic.ts';
import type { Source } from '../../src/core/source.ts';
import { renderDiagnostics } from '../../src/io/render-diagnostics.ts';
import { analyzePlaybook, type ReadOptions } from '../../src/language/analysis/analyze-playbook.ts';
import type { Inputs } from '../../src/language/analysis/inputs.ts';
import type { KindOf } from '../../src/language/analysis/local-files.ts';
import type { FindModule } from '../../src/language/analysis/modules/custom-modules.ts';
import { readInventory } from '../../src/language/inventory/inventory.ts';
import { varsBeside } from '../../src/language/inventory/vars-beside.ts';
import { resolve } from '../../src/language/plan/resolve.ts';
import { Findings } from '../../src/language/syntax/findings.ts';
import { lint } from '../../src/lint/lint.ts';
import { withoutRepeats } from '../../src/lint/repeats.ts';
import { unreadModule } from '../../src/sdk/custom/unread.ts';
import { machineWith } from './machine.ts';
import * as standIns from './playbook-world.ts';
import { filesOf, foldersOf, inventory } from './playbook-world.ts';

/**
 * A test case consists of parts, each of which begins with a line `=== NAME`:
 * - `*.yml` and `*.j2` are files. The first is the playbook.
 * - `inventory`, `inventory.yml` or `inventory.ini` is read by itself, with the variable files next to it.
 * - `run` also builds a plan. Its lines are `-e …`, `--limit …`, `--tags …` or `--skip-tags …`.
 * - `modules/NAME.ts` is a custom module. The part holds its load error, or the word `unread`.
 * - `lint` lists the files to lint, and `outside` the paths that must not be read, one per line.
 * - `expected` is the exact output.
 * - Any other name is a local file, or a directory if it ends with a slash.
 */
export interface Case {
  readonly parts: ReadonlyMap<string, string>;
  readonly expected: string;
}

export function parseCase(text: string): Case {
  const parts = new Map<string, string>();
  for (const part of text.split(/^=== /m).slice(1)) {
    const newline = part.indexOf('\n');
    parts.set(part.slice(0, newline).trim(), part.slice(newline + 1));
  }
  return { parts, expected: parts.get('expected') ?? '' };
}

/** The available modules, and the validators of their parameters. */
type World = Pick<ReadOptions, 'modules' | 'validators'>;

export async function renderCase({ parts }: Case, world: World = standIns): Promise<string> {
  return (
    renderDiagnostics(withoutRepeats(await diagnosticsOfCase(parts, world)), { colour: false }) || 'nothing is wrong\n'
  );
}

function inventoryFindings(source: Source, parts: Case['parts']): readonly Diagnostic[] {
  const beside = new Findings();
  const given = varsBeside('.', 'inventory', foldersOf(Object.fromEntries(parts)), beside);
  return [...beside.diagnostics, ...readInventory(source, standIns.validators.inventory, given).diagnostics];
}

export async function diagnosticsOfCase(
  parts: ReadonlyMap<string, string>,
  world: World = standIns,
): Promise<readonly Diagnostic[]> {
  const files = Object.fromEntries([...parts].filter(([name]) => /\.(yml|j2)$/.test(name)));
  const partNames = new Set([...parts.keys()]);
  const kindOf: KindOf = path => (partNames.has(path) ? 'file' : partNames.has(`${path}/`) ? 'other' : undefined);
  const findModule: FindModule = async name => {
    const why = parts.get(`modules/${name}.ts`)?.trim();
    if (why === 'unread') return unreadModule(name, `modules/${name}.ts`);
    return why === undefined ? undefined : { why, hint: 'mend it' };
  };
  const machine = machineWith({
    env: name => (name === 'HOME' ? '/root' : undefined),
    text: paths => parts.get(paths.find(path => partNames.has(path)) ?? ''),
  });
  const texts = Object.fromEntries(parts);
  const outside = new Set(parts.get('outside')?.split('\n'));
  const options = {
    readFile: filesOf(texts),
    kindOf,
    isOutside: (path: string) => outside.has(path),
    machine,
    varsFolders: foldersOf(texts),
    findModule,
    ...world,
  };
  const name = ['inventory', 'inventory.yml', 'inventory.ini'].find(one => parts.has(one));
  if (name !== undefined) return inventoryFindings({ name, text: parts.get(name) ?? '' }, parts);
  const linted = parts.get('lint');
  if (linted !== undefined) return lint(linted.trim().split(/\s+/), options);
  const lines = parts.get('run')?.split('\n').filter(Boolean);
  const path = parts.get('read')?.trim() ?? Object.keys(files)[0] ?? 'none.yml';
  const given = lines ? { inputs: inputsIn(lines) } : {};
  const { value, diagnostics } = await analyzePlaybook(path, { ...options, ...given });
  if (!lines || !value) return diagnostics;
  const optionsOf = (name: string): readonly string[] =>
    lines.flatMap(line => (line.startsWith(`${name} `) ? [line.slice(name.length + 1)] : []));
  const plan = resolve(value, {
    inventory,
    inputs: inputsIn(lines),
    limit: optionsOf('--limit'),
    selection: { tags: optionsOf('--tags'), skip: optionsOf('--skip-tags') },
  });
  return [...diagnostics, ...plan.diagnostics];
}

function inputsIn(lines: readonly string[]): Inputs {
  const typed = lines.flatMap(line => (line.startsWith('-e ') ? [line.slice(3)] : []));
  const pairs = typed.map(input => [input.slice(0, input.indexOf('=')), input.slice(input.indexOf('=') + 1)]);
  return { source: { name: '-e', text: typed.join('\n') }, values: Object.fromEntries(pairs) };
}
