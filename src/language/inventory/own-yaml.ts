import type { ConnectionVars } from '../../core/inventory.ts';
import type { Validate } from '../../core/validate.ts';
import type { Json } from '../../core/value.ts';
import { explain } from '../schemas/schema-errors.ts';
import { childOf, entriesIn, entry, type MapNode, type Node } from '../syntax/document.ts';
import type { Findings } from '../syntax/findings.ts';
import { toJson } from '../syntax/to-json.ts';
import { inventorySchema } from './inventory-schema.ts';
import { InventoryBuilder, type ParsedInventory } from './parsed-inventory.ts';

/**
 * Parses an inventory in quorate's own format, which maps each group name to `hosts`, `children` and `vars`. A host has
 * connection properties, and its variables go under `vars`. A group that is only named under `children` must be defined
 * elsewhere.
 */
export function readOwnYaml(origin: string, root: Node, validate: Validate, found: Findings): ParsedInventory {
  const reading = new OwnReading(origin, validate, found);
  if (reading.check(root)) reading.groups(root, undefined);
  reading.undefinedGroups();
  return reading.writing;
}

class OwnReading {
  readonly writing: InventoryBuilder;
  readonly #validate: Validate;
  readonly #found: Findings;
  readonly #defined = new Set<string>(['all']);
  /** Groups named below `children` without being defined there. */
  readonly #named: { readonly group: string; readonly node: Node }[] = [];

  constructor(origin: string, validate: Validate, found: Findings) {
    this.writing = new InventoryBuilder(origin, found);
    this.#validate = validate;
    this.#found = found;
  }

  /** Validates a map of groups against the schema, and returns true if it is valid. */
  check(node: Node): node is MapNode {
    const errors = this.#validate(toJson(node));
    const wording = { what: 'the inventory', part: 'property', root: node.span };
    for (const { span, message, hint } of explain(node, inventorySchema, errors, [], wording)) {
      this.#found.error('invalid-inventory', span, message, { hint });
    }
    return errors.length === 0 && node.kind === 'map';
  }

  groups(map: MapNode, parent: string | undefined): void {
    for (const { key, keySpan, value } of map.entries) {
      if (parent !== undefined && !this.writing.child(parent, key, keySpan)) continue;
      if (value.kind === 'map') this.#group(key, value);
      else if (parent === undefined) this.#define(key);
      else this.#named.push({ group: key, node: { ...value, span: keySpan } });
    }
  }

  undefinedGroups(): void {
    for (const { group, node } of this.#named) {
      if (this.#defined.has(group)) continue;
      this.#found.error('invalid-inventory', node.span, `the group \`${group}\` is defined nowhere`);
    }
  }

  #define(name: string) {
    this.#defined.add(name);
    return this.writing.group(name);
  }

  #group(name: string, map: MapNode): void {
    const group = this.#define(name);
    for (const variable of entriesIn(childOf(map, 'vars'))) group.vars.set(variable.key, variable);
    for (const { key, keySpan, value } of entriesIn(childOf(map, 'hosts'))) {
      const { names, port } = this.writing.hostNames(key, keySpan);
      const reached = { ...(port === undefined ? {} : { port }), ...reachedOf(value) };
      for (const host of names) this.writing.host(name, host, reached, entriesIn(childOf(value, 'vars')));
    }
    const children = entry(map, 'children')?.value;
    if (children?.kind === 'map' && this.check(children)) this.groups(children, name);
  }
}

function reachedOf(node: Node): ConnectionVars {
  const named = entriesIn(node)
    .filter(({ key }) => key !== 'vars')
    .map(({ key, value }): [string, Json] => [key === 'identity_file' ? 'identityFile' : key, toJson(value)]);
  // The cast is safe because the schema has validated these properties.
  return Object.fromEntries(named) as ConnectionVars;
}
