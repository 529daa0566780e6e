import type { Outcome } from '../../core/diagnostic.ts';
import type { Source } from '../../core/source.ts';
import type { Entry, Node } from '../syntax/document.ts';
import type { Findings } from '../syntax/findings.ts';
import { parseYaml } from '../syntax/yaml.ts';

/** The last outcome for each file name. */
const parsed = new Map<string, { readonly text: string; readonly outcome: Outcome<Node> }>();

/** Like `parseYaml`, but once for each file. The same one is read for the inventory, the playbook and the journal. */
export function parseVarsFile(source: Source): Outcome<Node> {
  const known = parsed.get(source.name);
  if (known?.text === source.text) return known.outcome;
  const outcome = parseYaml(source);
  parsed.set(source.name, { text: source.text, outcome });
  return outcome;
}

/** Parses a YAML file of variables. An empty file defines none. */
export function readVarsFile(source: Source, found: Findings): readonly Entry[] {
  const { value, diagnostics } = parseVarsFile(source);
  found.report(...diagnostics);
  if (!value || (value.kind === 'scalar' && value.value === null)) return [];
  if (value.kind !== 'map') {
    const hint = value.kind === 'list' ? 'write `name: value`, without "- "' : undefined;
    found.invalid(value, 'a file of vars', 'a map of names and values', hint);
    return [];
  }
  warnOfBooleanWords(value, found);
  return value.entries;
}

/** Warns about boolean words such as `yes`, which some programs read as strings. */
export function warnOfBooleanWords(node: Node, found: Findings): void {
  if (node.kind === 'list') for (const item of node.items) warnOfBooleanWords(item, found);
  if (node.kind === 'map') for (const { value } of node.entries) warnOfBooleanWords(value, found);
  if (node.kind !== 'scalar' || node.word === undefined) return;
  found.warning('boolean-string', node.span, `\`${node.word}\` is a string in YAML 1.2, taken for ${node.value} here`, {
    hint: `write ${node.value}, or quote it`,
  });
}
