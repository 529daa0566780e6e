import { statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { posix, resolve } from 'node:path';
import type { Diagnostic, Outcome } from '../../core/diagnostic.ts';
import { Failure } from '../../core/failure.ts';
import type { Source } from '../../core/source.ts';
import type { Io } from '../../io/io.ts';
import { OperandError } from '../../language/runtime/operand-error.ts';
import { isFoundIn, readPattern } from '../../language/runtime/pattern.ts';
import { isEncrypted } from '../../language/syntax/vault.ts';
import { ansibleConfig } from '../ansible/config.ts';
import { varsFolders } from './vars-folders.ts';

/** Files to skip in an inventory folder, as in Ansible. */
const NO_INVENTORY = /^\.|~$|\.(?:pyc|pyo|swp|bak|rpm|md|txt|rst|orig|cfg|retry)$/;
const BESIDE = new Set(['group_vars', 'host_vars']);

/** The time and output limits for a dynamic inventory program. */
const PROGRAM = { timeout: 60_000, maxBuffer: 64 * 2 ** 20 };

type RunProgram = (io: Io, path: string) => Promise<string | undefined>;

/**
 * Reads the sources of the `-i` argument. It can be a file, a program that prints an inventory, a folder of these, host
 * names with a comma (`-i node001,`), or a comma-separated list of these. `runProgram` returns a program's output, or
 * undefined to skip the program. Diagnostics: `file-not-found`.
 */
export async function inventorySources(
  io: Io,
  given: string,
  runProgram: RunProgram,
): Promise<Outcome<readonly Source[]>> {
  const whole = await sourcesAt(io, given, runProgram);
  if (whole || !given.includes(',')) return whole ? { value: whole, diagnostics: [] } : missing(given);
  const sources: Source[] = [];
  const hosts: string[] = [];
  for (const part of given.split(',').filter(text => text.trim() !== '')) {
    const found = await sourcesAt(io, part, runProgram);
    if (found) sources.push(...found);
    else if (/\/|\.(?:ya?ml|json|ini)$/.test(part)) return missing(part);
    else hosts.push(part.trim());
  }
  const named = hosts.length > 0 ? [{ name: given, text: `${hosts.join('\n')}\n` }] : [];
  return { value: [...sources, ...named], diagnostics: [] };
}

/**
 * Reads the inventory sources at a path, in alphabetical order for a folder. Undefined if nothing can be read there.
 */
async function sourcesAt(io: Io, path: string, runProgram: RunProgram): Promise<readonly Source[] | undefined> {
  const names = varsFolders(io)
    .list(path)
    ?.map(({ name }) => name)
    .filter(name => !NO_INVENTORY.test(name) && !BESIDE.has(name) && !isIgnored(io, name));
  if (names) {
    const inside = await Promise.all(names.toSorted().map(name => sourcesAt(io, posix.join(path, name), runProgram)));
    return inside.flatMap(sources => sources ?? []);
  }
  const stored = await readFile(resolve(io.cwd, path), 'utf8').catch(() => undefined);
  if (stored === undefined) return undefined;
  const text = isEncrypted(stored) ? (io.vault?.open(stored) ?? stored) : stored;
  const listed = isProgram(text, resolve(io.cwd, path)) ? await runProgram(io, path) : text;
  return listed === undefined ? [] : [{ name: path, text: listed }];
}

/** True for a file in a folder of inventories that Ansible's settings leave out. */
function isIgnored(io: Io, name: string): boolean {
  const config = ansibleConfig(io);
  const items = (text = '') => text.split(',').flatMap(item => item.trim() || []);
  const matches = (pattern: string) => isFoundIn(name, readPattern(pattern));
  try {
    return (
      items(config.reading('inventory_ignore_extensions')).some(ending => name.endsWith(ending)) ||
      items(config.reading('inventory_ignore_patterns')).some(matches)
    );
  } catch (error) {
    if (!(error instanceof OperandError)) throw error;
    throw new Failure('invalid-setting', `Ansible's setting \`ignore_patterns\`: ${error.message}`);
  }
}

/** True for an executable script. As in Ansible, such an inventory is run, and any other file is parsed. */
function isProgram(text: string, path: string): boolean {
  return text.startsWith('#!') && ((statSync(path, { throwIfNoEntry: false })?.mode ?? 0) & 0o111) !== 0;
}

/** Runs an inventory that is a program. Throws Failure `invalid-inventory` if it fails. */
export async function listedBy(io: Io, path: string): Promise<string> {
  const { execa } = await import('execa');
  const { stdout, failed, shortMessage, stderr } = await execa(resolve(io.cwd, path), ['--list'], {
    ...PROGRAM,
    cwd: io.cwd,
    env: { ...io.env },
    stdin: 'ignore',
    reject: false,
  });
  if (!failed && stdout.includes('"_meta"')) return stdout;
  const why = failed
    ? stderr.trim().split('\n').at(-1) || shortMessage
    : 'it prints no `_meta` with the variables of its hosts';
  throw new Failure('invalid-inventory', `the inventory ${path} can't be used: ${why}`, {
    choices: [{ purpose: 'Check the output of the program', command: `${path} --list` }],
  });
}

function missing(path: string): { readonly diagnostics: readonly Diagnostic[] } {
  const message = `there is no inventory ${path} that can be read`;
  const hint = 'names of hosts need a comma: -i node001,';
  const isName = /^[\w.-]+$/.test(path) && !/\.(?:ya?ml|json|ini)$/.test(path);
  return { diagnostics: [{ code: 'file-not-found', severity: 'error', message, ...(isName ? { hint } : {}) }] };
}
