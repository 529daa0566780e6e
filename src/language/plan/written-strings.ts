import type { Source } from '../../core/source.ts';
import type { Node, ScalarNode } from '../syntax/document.ts';
import { parseYaml } from '../syntax/yaml.ts';

/** A string in a YAML file, which may have expressions. */
interface WrittenString {
  readonly text: string;
  readonly node: ScalarNode;
  /** The nearest key above the string, such as the name of its variable or parameter. */
  readonly key: string;
}

/** Lists the strings of the YAML files among `sources`, in their order. */
export function writtenStrings(sources: readonly Source[]): readonly WrittenString[] {
  return sources.flatMap(source => {
    const root = /\.ya?ml$/.test(source.name) ? parseYaml(source).value : undefined;
    return root ? stringsIn(root, '') : [];
  });
}

function stringsIn(node: Node, key: string): readonly WrittenString[] {
  if (node.kind === 'list') return node.items.flatMap(item => stringsIn(item, key));
  if (node.kind === 'map') return node.entries.flatMap(entry => stringsIn(entry.value, entry.key));
  return typeof node.value === 'string' && !node.isUnsafe ? [{ text: node.value, node, key }] : [];
}
