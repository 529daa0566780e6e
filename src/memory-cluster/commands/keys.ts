// Simulates etcdctl's key commands: get, put, del and txn.
import { checkRevision, type Database, type KeyValue, withKey, withoutKeys } from '../database.ts';
import type { Flags } from '../settings.ts';
import { optionsOf, unknown } from './program.ts';

export const KEY_OPTIONS = 'rev= prefix from-key lease= limit= consistency= keys-only count-only print-value-only';

export const decimal = (id: string): bigint => BigInt(`0x${id}`);
const base64 = (text: string): string => Buffer.from(text).toString('base64');

const matcher = (wanted: string, flags: Flags) => (key: string) => {
  if (flags.has('from-key')) return key >= wanted;
  return flags.has('prefix') ? key.startsWith(wanted) : key === wanted;
};

/** Returns the matching keys, as they were at the revision of `--rev`. */
function rangeOf(database: Database, wanted: string, flags: Flags): readonly (readonly [string, KeyValue])[] {
  const revision = Number(flags.get('rev') ?? 0) || database.revision;
  checkRevision(database, revision);
  const matches = matcher(wanted, flags);
  const present = [...database.keys].map(([key, entry]) => ({ key, revision: entry.revision, entry }));
  const changes = [...database.past, ...present].filter(change => matches(change.key) && change.revision <= revision);
  const found = new Map<string, KeyValue>();
  for (const { key, entry } of changes.sort((a, b) => a.revision - b.revision)) {
    if (entry) found.set(key, entry);
    else found.delete(key);
  }
  return [...found].sort(([a], [b]) => (a < b ? -1 : 1));
}

export function getAsJson(database: Database, wanted: string, flags: Flags): object {
  const found = rangeOf(database, wanted, flags);
  const shown = flags.has('count-only') ? [] : found.slice(0, Number(flags.get('limit') ?? 0) || undefined);
  const kvs = shown.map(([key, { value, revision, createRevision, version, lease = '0' }]) => ({
    key: base64(key),
    create_revision: createRevision,
    mod_revision: revision,
    version,
    value: flags.has('keys-only') ? '' : base64(value),
    lease: decimal(lease),
  }));
  return { kvs, more: shown.length > 0 && shown.length < found.length, count: found.length };
}

export function getAsText(database: Database, wanted: string, flags: Flags): string {
  const printed = rangeOf(database, wanted, flags).map(([key, { value }]) => {
    if (flags.has('print-value-only')) return `${value}\n`;
    return `${key}\n${flags.has('keys-only') ? '' : value}\n`;
  });
  return printed.join('');
}

export const deleted = (database: Database, wanted: string, flags: Flags): Database =>
  withoutKeys(database, matcher(wanted, flags));

export interface Transaction {
  readonly database: Database;
  readonly succeeded: boolean;
  readonly responses: readonly object[];
}

/**
 * Executes the input of `etcdctl txn`: the comparisons, the requests for success and the requests for failure. An empty
 * line ends each list.
 */
export function transact(before: Database, input: string): Transaction {
  const lists: string[][] = [[]];
  for (const line of input.split('\n')) {
    if (line === '') lists.push([]);
    else lists.at(-1)?.push(line);
  }
  const [comparisons = [], success = [], failure = []] = lists;
  const succeeded = comparisons.every(line => holds(before, line));
  let database = before;
  const responses = (succeeded ? success : failure).map(line => {
    const { flags, operands } = optionsOf(wordsOf(line), KEY_OPTIONS);
    const [verb, key = '', value = ''] = operands;
    if (verb === 'get') return { Response: { ResponseRange: getAsJson(database, key, flags) } };
    if (verb !== 'put' && verb !== 'del') unknown('request in a transaction');
    // All changes of a transaction have the same revision.
    const base = { ...database, revision: before.revision };
    const changed = verb === 'put' ? withKey(base, key, value, flags.get('lease')) : deleted(base, key, flags);
    const response =
      verb === 'put' ? { ResponsePut: {} } : { ResponseDeleteRange: { deleted: base.keys.size - changed.keys.size } };
    database = { ...changed, revision: Math.max(changed.revision, database.revision) };
    return { Response: response };
  });
  return { database, succeeded, responses };
}

const wordsOf = (line: string): readonly string[] =>
  line.match(/"(?:[^"\\]|\\.)*"|\S+/g)?.map(word => (word.startsWith('"') ? JSON.parse(word) : word)) ?? [];

function holds({ keys }: Database, comparison: string): boolean {
  const [, target = '', key = '', operator, text = ''] =
    /^(mod|create|ver|version|val|value)\((".*?")\) (=|!=|<|>) (".*")$/.exec(comparison) ?? unknown('comparison');
  const entry = keys.get(JSON.parse(key));
  const isValue = target.startsWith('val');
  if (isValue && !entry) return false;
  const numbers: Readonly<Record<string, number | undefined>> = { mod: entry?.revision, create: entry?.createRevision };
  const number = target.startsWith('ver') ? entry?.version : numbers[target];
  const [actual, wanted] = isValue ? [entry?.value ?? '', JSON.parse(text)] : [number ?? 0, Number(JSON.parse(text))];
  if (operator === '<') return actual < wanted;
  if (operator === '>') return actual > wanted;
  return (actual === wanted) === (operator === '=');
}
