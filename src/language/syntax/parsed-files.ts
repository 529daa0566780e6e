import type { Diagnostic } from '../../core/diagnostic.ts';
import type { Source } from '../../core/source.ts';
import type { Node } from './document.ts';
import type { Files } from './files.ts';
import { parsePlaybook, parseRoleMeta } from './parse-playbook.ts';
import { parseSteps } from './parse-steps.ts';
import { type Parser, parseVars, SeparateParser } from './parse-values.ts';

/** A file of a playbook and its syntax tree. */
export interface ParsedTree<T> {
  readonly path: string;
  readonly source: Source;
  readonly node?: Node;
  /** The syntax tree. Undefined if the file is empty or not valid YAML. */
  readonly tree?: T;
  /** The diagnostics from parsing the YAML and from building the syntax tree. */
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Builds a function that returns a file's syntax tree, or undefined if the file cannot be read. A file that several
 * playbooks include is parsed once.
 */
function treeOf<T>(parse: (parser: Parser, node: Node, path: string) => T) {
  const trees = new WeakMap<Node, Pick<ParsedTree<T>, 'tree' | 'diagnostics'>>();
  return (files: Files, path: string): ParsedTree<T> | undefined => {
    const file = files.get(path);
    if (!file?.node) return file && { path, source: file.source, diagnostics: file.diagnostics };
    const { node, source } = file;
    const parsed = trees.getOrInsertComputed(node, () => {
      const parser = new SeparateParser(files.machine);
      const tree = parse(parser, node, path);
      return { tree, diagnostics: [...file.diagnostics, ...parser.diagnostics] };
    });
    return { path, source, node, ...parsed };
  };
}

export const playbookIn = treeOf(parsePlaybook);
export const stepsIn = treeOf((parser, node, path) => parseSteps(parser, node, `\`${path}\``));
export const varsIn = treeOf((parser, node, path) => parseVars(parser, node, path, 'file'));
export const roleMetaIn = treeOf(parseRoleMeta);
