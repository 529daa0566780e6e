import { parsePythonJson } from '../../core/ansible/forms.ts';
import type { Out } from '../../core/host.ts';
import { orUndefined } from '../../core/limits/or-undefined.ts';
import { isRecord, type Json } from '../../core/value.ts';

export type ModuleResult = Readonly<Record<string, Json>>;

/**
 * Parses a module's result as Ansible registers it, or returns undefined if there is none. Some modules and their
 * libraries print other lines around it.
 */
export function parseResult({ stdout }: Pick<Out, 'stdout'>): ModuleResult | undefined {
  const printed = parseMap(stdout) ?? parseMap(longestObject(stdout));
  if (!printed) return undefined;
  // `invocation` repeats the parameters, and names with an underscore are for Ansible itself.
  const entries = Object.entries(printed).filter(([name]) => name !== 'invocation' && !name.startsWith('_ansible_'));
  const result = Object.fromEntries(entries.map(([name, value]) => [name, withPlainMessages(value)]));
  return { changed: false, ...linesOf('stdout', result), ...linesOf('stderr', result), ...result };
}

/** Since ansible-core 2.19, a module describes warnings and errors as events. Only their text is registered. */
function withPlainMessages(value: Json): Json {
  if (Array.isArray(value)) return value.map(withPlainMessages);
  if (!isRecord(value)) return value;
  const { event } = value;
  return value.__ansible_type !== undefined && isRecord(event) && event.msg !== undefined ? event.msg : value;
}

/** Applies Ansible's rule: `failed` decides if it is present. Otherwise a nonzero exit status means failure. */
export function hasFailed({ failed, rc }: ModuleResult): boolean {
  return failed === undefined ? rc !== undefined && rc !== 0 && rc !== '0' : failed === true;
}

function parseMap(text: string): ModuleResult | undefined {
  const value = orUndefined(() => parsePythonJson(text));
  // Its exact numbers stay as they are until the runner takes the result.
  return isRecord(value) ? (value as ModuleResult) : undefined;
}

/** Returns the text from the first line that begins with a brace to the last line that ends with one. */
function longestObject(text: string): string {
  const lines = text.split('\n');
  const first = lines.findIndex(line => line.trimStart().startsWith('{'));
  const last = lines.findLastIndex(line => line.trimEnd().endsWith('}'));
  return first === -1 ? '' : lines.slice(first, last + 1).join('\n');
}

function linesOf(name: 'stdout' | 'stderr', result: ModuleResult): ModuleResult {
  const text = result[name];
  if (typeof text !== 'string') return {};
  // As in Python's splitlines, a trailing newline does not add an empty line.
  return { [`${name}_lines`]: text === '' ? [] : text.replace(/\r?\n$/, '').split(/\r?\n/) };
}
