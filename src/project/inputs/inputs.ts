import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { parse } from 'yaml';
import { PLACEHOLDER } from '../../core/commands/placeholder.ts';
import type { Diagnostic, Outcome } from '../../core/diagnostic.ts';
import { isRecord, type Json, mapIn } from '../../core/value.ts';
import type { Io } from '../../io/io.ts';
import type { Inputs } from '../../language/analysis/inputs.ts';
import { flowYaml } from '../../language/analysis/names/extra-vars.ts';
import { type Cause, carriageReturns, falseSpaceInYaml, markdownFence } from '../../language/hints/pasted-text.ts';
import { entriesIn, holdsExpression, scalarAt } from '../../language/syntax/document.ts';
import { parsePairs } from '../../language/syntax/free-form.ts';
import { isEncrypted } from '../../language/syntax/vault.ts';
import { parseYaml } from '../../language/syntax/yaml.ts';

/**
 * Parses the values of `-e`: `name=value`, several of these, `@FILE` or a JSON object. Later values win. Each invalid
 * one is a diagnostic.
 */
export async function readInputs(io: Pick<Io, 'cwd' | 'vault'>, given: readonly string[]): Promise<Outcome<Inputs>> {
  const values: Record<string, Json> = {};
  const written = new Map<string, string>();
  const fileOf = new Map<string, string>();
  const texts: string[] = [];
  const diagnostics: Diagnostic[] = [];
  for (const text of given) {
    const read = await readInput(io, text);
    if (typeof read === 'string') {
      diagnostics.push({
        code: 'invalid-input',
        severity: 'error',
        message: read,
        hint: text.startsWith('@')
          ? 'after -e @, name a YAML or JSON file that maps names to values'
          : 'write -e name=value or -e @file.yml',
      });
    } else {
      Object.assign(values, read.values);
      for (const name of Object.keys(read.values)) {
        written.delete(name);
        if (text.startsWith('@')) fileOf.set(name, text);
        else fileOf.delete(name);
      }
      for (const [name, yaml] of writtenIn(io, read)) written.set(name, yaml);
      texts.push(read.text);
      if (text.startsWith('@')) diagnostics.push(...misreadSpaces(text.slice(1), read.text));
    }
  }
  const source = { name: '-e', text: texts.join('\n') };
  const origins = { files: given.filter(text => text.startsWith('@')), fileOf: Object.fromEntries(fileOf) };
  return {
    value: { source, values, ...origins, ...(written.size > 0 ? { written: Object.fromEntries(written) } : {}) },
    diagnostics,
  };
}

/** The inputs from a single `-e` option. */
interface Given {
  readonly values: Record<string, Json>;
  readonly text: string;
  readonly isYaml?: true;
}

/** Returns the YAML source of the inputs that JSON cannot represent fully, such as those with expressions. */
function writtenIn(
  { vault }: Pick<Io, 'vault'>,
  { values, text, isYaml }: Given,
): readonly (readonly [string, string])[] {
  const document = isYaml ? text : JSON.stringify(values);
  const root = parseYaml({ name: '-e', text: document }, { hasWords: !/^\s*\{\s*"/.test(document) }).value;
  return entriesIn(root).flatMap(({ key, value }) => {
    const yaml = flowYaml(value, encrypted => vault?.open(encrypted) ?? encrypted);
    return holdsExpression(value) || yaml !== JSON.stringify(values[key]) ? [[key, yaml] as const] : [];
  });
}

async function readInput(io: Pick<Io, 'cwd' | 'vault'>, text: string): Promise<Given | string> {
  if (text.startsWith('@')) {
    const path = text.slice(1);
    const content = await readFile(resolve(io.cwd, path), 'utf8').catch(() => undefined);
    if (content === undefined) return `there is no file ${path} that can be read`;
    const opened = isEncrypted(content) ? io.vault?.openFile(content) : content;
    return opened === undefined
      ? `${path} is encrypted with Ansible Vault, and no given password opens it: --vault-password-file FILE`
      : objectIn(io, opened, path);
  }
  if (text.startsWith('{')) return objectIn(io, text, 'the JSON of -e');
  // As in Ansible, `-e "$MORE"` sets nothing if that variable is empty.
  const pairs = text.trim() === '' ? [] : pairsIn(text);
  if (pairs?.some(([, value]) => value === PLACEHOLDER)) return `-e ${text} needs your value in place of the dots`;
  return pairs ? { values: Object.fromEntries(pairs), text } : `-e ${text} gives no value`;
}

/**
 * Parses name=value pairs as Ansible does: `a=1 b='two words'` sets two inputs. If there are other words, everything
 * after the first `=` is one value.
 */
function pairsIn(text: string): readonly (readonly [string, string])[] | undefined {
  const span = { source: { name: '-e', text }, start: 0, end: text.length };
  const pairs = parsePairs(scalarAt(span, text));
  if (pairs) return pairs.map(({ key, value }) => [key, value.kind === 'scalar' ? String(value.value) : '']);
  const equals = text.indexOf('=');
  return equals < 1 ? undefined : [[text.slice(0, equals), text.slice(equals + 1)]];
}

function objectIn({ vault }: Pick<Io, 'vault'>, text: string, name: string): Given | string {
  const opened = (_key: unknown, value: unknown): unknown => {
    // An integer beyond 2^53 becomes a string, so that it stays exact.
    if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
    return typeof value === 'string' && isEncrypted(value) ? (vault?.open(value) ?? value) : value;
  };
  try {
    // The log level keeps the parser from warning about tags such as `!unsafe`. Each warning would still be formatted.
    const customTags = [{ tag: '!vault', resolve: String }];
    const values: unknown = parse(text, opened, { version: '1.2', logLevel: 'error', intAsBigInt: true, customTags });
    // The values need no check, because YAML's core schema produces only JSON values.
    if (isRecord(values)) return { values: mapIn(values), text, isYaml: true };
    return pastedFault(name, text) ?? `${name} does not contain names and values`;
  } catch (error) {
    const [why = ''] = error instanceof Error ? error.message.split('\n') : [];
    return pastedFault(name, text) ?? `${name} cannot be read: ${why}`;
  }
}

/** Formats a syntax problem without quoting its line, which may contain a secret. */
const inWords = ({ span: { source, start }, message, hint }: Cause): string =>
  `${source.name}, line ${source.text.slice(0, start).split('\n').length}: ${message}; ${hint}`;

function pastedFault(name: string, text: string): string | undefined {
  const source = { name, text };
  const cause = carriageReturns(source) ?? markdownFence(source) ?? falseSpaceInYaml(source);
  return cause && inWords(cause);
}

function misreadSpaces(name: string, text: string): readonly Diagnostic[] {
  const cause = falseSpaceInYaml({ name, text });
  return cause ? [{ code: 'invalid-input', severity: 'warning', message: inWords(cause) }] : [];
}
