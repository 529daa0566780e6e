import { resultTests } from '../../runtime/tests/results.ts';
import type { Node } from '../../syntax/expressions/syntax.ts';
import { pathOf } from '../../syntax/expressions/syntax.ts';
import { listOf, type MaybeUndefined, type Type } from '../../types/types.ts';

/** The fields that a result has regardless of how its task ended. */
export const commonResultFields: ReadonlySet<string> = new Set([
  'changed',
  'failed',
  'skipped',
  'skip_reason',
  'skipped_reason',
  'message',
  'msg',
  'unreachable',
  'results',
  'item',
]);
/** The fields that show how a task ended. */
const telling: ReadonlySet<string> = new Set(['changed', 'failed', 'skipped', 'unreachable']);
const tests: ReadonlySet<string> = new Set(resultTests.flatMap(({ name, aliases = [] }) => [name, ...aliases]));

/** True if the word names a test or result field that reveals how a task ended, such as `skipped`. */
export const isOutcomeTest = (word: string): boolean => telling.has(word) || tests.has(word);

/** True if an `is defined` test is enough to make the use safe. */
export const isSettledByDefined = ({ because }: MaybeUndefined): boolean =>
  because === 'untagged' || because === 'unreached';

/** Returns the paths of the results whose outcome a condition tests, such as `added` for `not added.changed`. */
export function testedResults(node: Node): readonly string[] {
  switch (node.kind) {
    case 'test':
      return [...(tests.has(node.name.text) ? pathsOf(node.of) : []), ...testedResults(node.of)];
    case 'attribute':
      return [...(telling.has(node.name.text) ? pathsOf(node.of) : []), ...testedResults(node.of)];
    case 'index': {
      const asks = node.index.kind === 'literal' && telling.has(String(node.index.value));
      return [...(asks ? pathsOf(node.of) : []), ...testedResults(node.of)];
    }
    case 'not':
      return testedResults(node.of);
    case 'filter': {
      const asks = node.args.positional.some(
        argument => argument.kind === 'literal' && telling.has(String(argument.value)),
      );
      return [...(asks ? pathsOf(node.of) : []), ...testedResults(node.of)];
    }
    case 'logic':
      return [...testedResults(node.left), ...testedResults(node.right)];
    case 'compare':
      return [node.first, ...node.rest.map(({ operand }) => operand)].flatMap(testedResults);
    case 'ternary':
      return [node.condition, node.value, ...(node.otherwise ? [node.otherwise] : [])].flatMap(testedResults);
    default:
      return [];
  }
}

function pathsOf(node: Node): readonly string[] {
  const path = pathOf(node);
  return path === undefined ? [] : [path];
}

/** Marks a result type as possibly incomplete. For a loop, marks the result of each iteration. */
export function withMaybeUndefined(type: Type, doubt: MaybeUndefined): Type {
  return throughResults(type, result => ({ ...result, doubt }));
}

/** Removes the "possibly incomplete" mark from a type. */
export function withoutMaybeUndefined(type: Type): Type {
  if (type.kind === 'list') return listOf(withoutMaybeUndefined(type.items));
  return throughResults(type, ({ doubt: _, ...result }) => result);
}

type MapType = Extract<Type, { kind: 'map' }>;

function throughResults(type: Type, change: (result: MapType) => Type): Type {
  if (type.kind === 'union') return { kind: 'union', of: type.of.map(one => throughResults(one, change)) };
  if (type.kind !== 'map') return type;
  const rounds = type.properties.get('results')?.type;
  if (rounds?.kind !== 'list' || rounds.items.kind !== 'map' || !rounds.items.properties.has('item')) {
    return change(type);
  }
  const results = { type: listOf(change(rounds.items)), optional: false };
  return { ...type, properties: new Map([...type.properties, ['results', results]]) };
}

/** The warning about a use of a value that may be undefined. */
export interface MaybeUndefinedMessage {
  readonly message: string;
  readonly hint: string;
  /** The label for the location where the name is set. */
  readonly here: string;
}

/** Builds the warning for a field that a result may lack. `path` is the result's path, or undefined for a list item. */
export function maybeUndefinedField(
  path: string | undefined,
  name: string,
  doubt: MaybeUndefined,
): MaybeUndefinedMessage {
  const { because } = doubt;
  const subject = path === undefined ? 'an item' : `\`${path}\``;
  const tested = path ?? 'item';
  const usual = path === undefined ? '' : `, or write \`${path}.${name} | default(…)\``;
  const here = `registered here${whereOf(doubt)}`;
  switch (because) {
    case 'untagged':
      return {
        message: `${subject} is only set where a tag of its task is asked for: the task has the tag \`never\``,
        hint: `ask for it first: \`${tested} is defined\`${usual}`,
        here,
      };
    case 'unreached':
      return {
        message: `${subject} is not set where a task before it in its block fails`,
        hint: `ask for it first: \`${tested}.${name} is defined\`${usual}`,
        here,
      };
    case 'skipped':
    case 'failed': {
      const how = because === 'failed' ? 'failed' : 'was skipped';
      const test = because === 'failed' ? 'is succeeded' : 'is not skipped';
      return {
        message: `${subject} may be the result of a task that ${how}, and has no \`${name}\` then`,
        hint:
          path === undefined
            ? `leave such items out first: \`| rejectattr('${because}')\``
            : `ask for it first: \`${path} ${test}\`${usual}`,
        here,
      };
    }
  }
}

/** Builds the warning for a fact that may not be set. */
export function maybeUndefinedName(name: string, doubt: MaybeUndefined): MaybeUndefinedMessage {
  return {
    message: `\`${name}\` is not set where the task that sets it is ${doubt.because === 'skipped' ? 'skipped' : 'left out'}`,
    hint: `ask for it first: \`${name} is defined\`, write \`${name} | default(…)\`, or give it a value in \`vars\``,
    here: `set here${whereOf(doubt)}`,
  };
}

function whereOf({ unless: [first] = [] }: MaybeUndefined): string {
  return first ? `, where \`${first.text}\`` : '';
}
