import type { Inventory } from '../../core/inventory.ts';
import { literalValue, type Template } from '../../core/template.ts';
import type { Json } from '../../core/value.ts';
import { isNodeName } from '../schemas/param-schema.ts';
import type { Schema } from '../schemas/schema-walk.ts';
import { truncate } from '../syntax/document.ts';
import { NodeFinder, nodeWords } from './typed-nodes.ts';

/** A param of the type `node` or `nodes`. */
interface Param {
  readonly name: string;
  readonly schema: Schema;
  readonly default?: Template | undefined;
}

/** A parsed input, or a `fault` message worded to follow the input's name. */
export type TypedValue =
  { readonly value: Json } | { readonly fault: string; readonly hint?: string; readonly isUnknownNode?: boolean };

export interface NodeOptions {
  /** Without an inventory, only the syntax of node names is checked. */
  readonly inventory?: Inventory | undefined;
  /** True for inputs from a recorded run. Their nodes need not be in the inventory, even if the param requires that. */
  readonly isRecorded?: boolean | undefined;
}

/** Limits typo suggestions, because each word is compared with every host. */
const MAX_GUESSES = 20;

/** Resolves the input of a `node` or `nodes` param to inventory host names. */
export function nodesOf(param: Param, texts: readonly string[], { inventory, isRecorded }: NodeOptions): TypedValue {
  const words = texts.flatMap(nodeWords);
  const finder = inventory && new NodeFinder(inventory);
  const isOpen = !finder || isRecorded || param.schema.unlisted === true;
  const meanings = words.map(word => {
    const hosts = finder?.find(word) ?? [];
    return { word, hosts: hosts.length === 0 && isOpen && isNodeName(word) ? [word] : hosts };
  });
  const spelling = (hint: string) => ({ hint: `${hint}; ${howToWrite(param, inventory)}` });

  const unclear = meanings.find(({ hosts }) => hosts.length > 1);
  if (unclear) {
    const fault = `has ${quoted(unclear.word)}, which can mean ${truncate(unclear.hosts.join(' or '))}`;
    return { fault, hint: 'write the name of the one that you mean' };
  }
  const unknown = meanings.filter(({ hosts }) => hosts.length === 0).map(({ word }) => word);
  if (unknown.length > 0) {
    const meant = finder && unknown.length <= MAX_GUESSES ? guessed(meanings, finder) : [];
    const fits = meant.length === 1 || (meant.length > 1 && isList(param));
    return {
      fault: unknownFault(unknown, inventory),
      isUnknownNode: unknown.every(isNodeName),
      ...(fits
        ? { hint: `did you mean -e ${param.name}=${meant.join(',')}?` }
        : spelling('quorate inventory lists the nodes')),
    };
  }
  const names = meanings.flatMap(({ hosts }) => hosts);
  if (isList(param)) return { value: names };
  const [name = ''] = names;
  if (names.length === 1 || (names.length === 0 && literalValue(param.default) === '')) return { value: name };
  const given = names.length === 0 ? 'none' : `${names.length}: ${truncate(names.join(', '))}`;
  return { fault: `takes one node, and has ${given}`, hint: howToWrite(param, inventory, names) };
}

/** Builds an example of how to pass the param, using real host names if any are known. */
export function howToWrite(param: Param, inventory: Inventory | undefined, names: readonly string[] = []): string {
  const heads = ['headnode', 'passive_headnode'].flatMap(group => inventory?.groups.get(group) ?? []);
  const listed = (inventory?.groups.get('all') ?? []).filter(name => !heads.includes(name));
  const some = [names, listed].find(list => list.length > 0) ?? ['node001', 'node002', 'node003'];
  return `for example -e ${param.name}=${some.slice(0, isList(param) ? 3 : 1).join(',')}`;
}

/** Returns the node list with typos corrected, or an empty list if some word has no guess. */
function guessed(
  meanings: readonly { word: string; hosts: readonly string[] }[],
  finder: NodeFinder,
): readonly string[] {
  const names: string[] = [];
  for (const { word, hosts } of meanings) {
    const meant = hosts.length > 0 ? hosts : finder.guess(word, names.at(-1));
    if (meant.length === 0) return [];
    for (const name of meant) names.push(name);
  }
  return names;
}

function unknownFault(words: readonly string[], inventory: Inventory | undefined): string {
  const malformed = words.find(word => !isNodeName(word));
  if (malformed !== undefined) return `has ${quoted(malformed)}, which is neither a node's name nor a range of them`;
  const are = words.length === 1 ? 'is' : 'are';
  return `has ${truncate(words.join(', '))}, which ${are} not in the inventory (${inventory?.origin})`;
}

const quoted = (word: string): string => JSON.stringify(truncate(word));
const isList = ({ schema }: Param): boolean => schema.type === 'array';
