import type { Hint } from '../../../core/diagnostic.ts';
import { EVERY_NAME } from '../../../core/template.ts';
import { certainCorrection, nearMiss } from '../../hints/did-you-mean.ts';
import { knownReplacement } from '../../hints/foreign-names.ts';
import { PARSE_IT } from '../../runtime/access.ts';
import { methodsByName } from '../../runtime/vocabulary.ts';
import { type AttributeNode, type IndexNode, type Node, type Place, pathOf } from '../../syntax/expressions/syntax.ts';
import {
  alternatives,
  anyList,
  anyMap,
  anything,
  describe,
  fits,
  integerType,
  itemsOf,
  type MaybeUndefined,
  nothing,
  stringType,
  type Type,
  union,
  valueTypesOf,
} from '../../types/types.ts';
import { commonResultFields, isSettledByDefined, maybeUndefinedField, maybeUndefinedName } from './maybe-undefined.ts';
import { propertyNames, propertyType, suggestNestedPath } from './type-rules.ts';
import { literalText, strict, type View, type Walk } from './walk.ts';

/** Returns the type of a name and records the use. */
export function nameType(walk: Walk, name: string, at: Place, view: View): Type {
  walk.report.use(name, at, view.tolerant || view.defined.has(name));
  // The expression may read any variable of this host or another one.
  if (name === 'hostvars' || name === 'vars') walk.report.use(EVERY_NAME, at, true);
  return definedType(walk, name, at, view);
}

function definedType({ types, report }: Walk, name: string, at: Place, view: View): Type {
  const isTolerant = view.tolerant || view.defined.has(name);
  const known = types.get(name, isTolerant || view.isConditional);
  if (known) {
    const doubt = isTolerant ? undefined : types.unset?.(name);
    if (doubt && !isTested(name, doubt, view.defined))
      report.maybeUndefined(at, maybeUndefinedName(name, doubt), doubt);
    return known;
  }
  if (view.defined.has(name)) return anything;
  if (view.tolerant) return ofUndefined(types);
  const hint = knownReplacement(name) ?? hintAtName(name, types);
  const usual = isBranch(types, view) ? 'warning' : (types.undefinedNameIs ?? 'error');
  const severity = types.isMisspelt?.(name) ? 'error' : usual;
  report.add(severity, 'undefined-name', at, `\`${name}\` is not defined`, hint, {
    absent: { kind: 'variable', name },
  });
  return anything;
}

/**
 * Suggests a similar name for an undefined variable. Role variables share long prefixes, so a loose match is ignored if
 * the name may be defined externally.
 */
function hintAtName(name: string, types: Walk['types']): Hint | undefined {
  if (types.isStrict === false && name.includes('_') && certainCorrection(name, types.names()) === undefined)
    return types.hint;
  return nearMiss(name, types.names()) ?? types.hint;
}

/**
 * Returns the type of an undefined variable. In a playbook without `params`, the inventory or `-e` may still give it
 * any value.
 */
const ofUndefined = ({ isStrict }: Walk['types']): Type => (isStrict === false ? anything : nothing);

const isBranch = ({ isStrict }: Walk['types'], { isConditional }: View): boolean =>
  isStrict === false && isConditional === true;

/** Infers the type of `a.b` or `a[b]`. */
export function memberType(walk: Walk, node: AttributeNode | IndexNode, view: View): Type {
  const name = literalName(node);
  const host = node.of;
  // Record `hostvars[host].name` as a use of that one variable, rather than of all the host's variables.
  if (name !== undefined && isMember(host) && host.of.kind === 'name' && host.of.name === 'hostvars') {
    walk.report.use(name, node, true);
    return memberOf(walk, node, memberOf(walk, host, definedType(walk, host.of.name, host.of, view), view), view);
  }
  return memberOf(walk, node, walk.type(host, view), view);
}

const isMember = (node: Node): node is AttributeNode | IndexNode => node.kind === 'attribute' || node.kind === 'index';

const literalName = (node: AttributeNode | IndexNode): string | undefined =>
  node.kind === 'attribute' ? node.name.text : literalText(node.index);

function memberOf(walk: Walk, node: AttributeNode | IndexNode, of: Type, view: View): Type {
  if (node.kind === 'attribute') return propertyOf(walk, node, of, node.name.text, node.name, view);
  const name = literalText(node.index);
  if (name !== undefined) return propertyOf(walk, node, of, name, node.index, view);
  const index = walk.type(node.index, strict(view));
  // In Python, a boolean can be the key of a map.
  if (index.kind === 'boolean' && alternatives(of).every(({ kind }) => kind === 'map')) return anything;
  if (!fits(index, union(stringType, integerType))) {
    walk.report.mismatch(node.index, `an index is a string or a whole number, not ${describe(index)}`);
    return anything;
  }
  const kinds = alternatives(of);
  if (kinds.length > 0 && !view.tolerant && !fits(of, union(anyList, anyMap, stringType))) {
    walk.report.add('error', 'unknown-attribute', node.index, `${describe(of)} has no items`);
    return anything;
  }
  const types = kinds.flatMap(kind => (kind.kind === 'map' ? valueTypesOf(kind) : itemsOf(kind)));
  return types.length === 0 ? anything : union(...types);
}

/** The fields that the result of any Ansible module may have. */
const OF_RESULTS: ReadonlySet<string> = new Set([
  'ansible_facts',
  'diff',
  'exception',
  'failed_when_suppressed_exception',
  'invocation',
  'warnings',
  'deprecations',
  'backup_file',
  'module_stderr',
]);

const isResult = (type: Type): boolean =>
  alternatives(type).some(one => one.kind === 'map' && one.properties.has('changed') && one.properties.has('skipped'));

function propertyOf(walk: Walk, node: AttributeNode | IndexNode, of: Type, name: string, at: Place, view: View): Type {
  const { report } = walk;
  const found = propertyType(of, name);
  if (found) {
    if (!view.tolerant) reportIfMaybeUndefined(report, of, name, at, pathOf(node.of), view.defined);
    return found;
  }
  if (OF_RESULTS.has(name) && isResult(of)) return anything;
  const path = pathOf(node);
  if (path !== undefined && view.defined.has(path)) return anything;
  if (view.tolerant) return ofUndefined(walk.types);
  const near = nearMiss(name, propertyNames(of)) ?? suggestNestedPath(of, name);
  const method = methodsByName.has(name) ? `write .${name}() to call it` : undefined;
  const each = of.kind === 'list' ? `of each item: | map(attribute='${name}')` : undefined;
  const parse = of.kind === 'string' && (of.values?.some(text => text.includes(':')) ?? true) ? PARSE_IT : undefined;
  // The condition may guard an optional key, and a value that overrides a role default may have more keys.
  const isOptional = walk.types.isOptional || isBranch(walk.types, view);
  const isOptionalKey =
    isOptional && alternatives(of).every(({ kind }) => kind === 'map') && !isResult(of) && !(near ?? method);
  // Results and facts can have more fields in Ansible than quorate knows, and so can Python's objects.
  const mayExist = near === undefined && (isResult(of) || name.startsWith('_'));
  const doubt = mayExist ? 'not-checked' : undefined;
  const isMinor = near === undefined && (isOptionalKey || isReplaceable(walk, node.of));
  const severity = isOptionalKey || isReplaceable(walk, node.of) ? 'warning' : 'error';
  report.add(severity, 'unknown-attribute', at, `${describe(of)} has no \`${name}\``, near ?? method ?? each ?? parse, {
    doubt,
    isMinor,
  });
  return anything;
}

/** Returns the type at a dotted path such as `size.total`, as given in a filter's `attribute` argument. */
export function pathType({ report }: Walk, of: Type, path: string, at: Place, { tolerant, defined }: View): Type {
  let type = of;
  for (const name of path.split('.')) {
    const found = propertyType(type, name);
    if (!found) {
      if (tolerant) return anything;
      const hint = nearMiss(name, propertyNames(type));
      report.add('error', 'unknown-attribute', at, `${describe(type)} has no \`${name}\``, hint);
      return anything;
    }
    if (!tolerant) reportIfMaybeUndefined(report, type, name, at, undefined, defined);
    type = found;
  }
  return type;
}

/**
 * Warns if a task's result may lack the property. `path` is the result's variable path, if it has one that a condition
 * can test.
 */
function reportIfMaybeUndefined(
  report: Walk['report'],
  of: Type,
  name: string,
  at: Place,
  path: string | undefined,
  defined: ReadonlySet<string>,
): void {
  const doubt = alternatives(of).flatMap(one => (one.kind === 'map' && one.doubt ? [one.doubt] : []))[0];
  if (!doubt || commonResultFields.has(name) || isTested(path, doubt, defined)) return;
  report.maybeUndefined(at, maybeUndefinedField(path, name, doubt), doubt);
}

/**
 * True if an enclosing condition guards the use by testing the task's outcome, a field of its result, or whether the
 * name is defined.
 */
function isTested(path: string | undefined, doubt: MaybeUndefined, defined: ReadonlySet<string>): boolean {
  const { because, unless = [] } = doubt;
  if (doubt.yieldsToAnyCondition && defined.size > 0) return true;
  if (because === 'skipped' && unless.every(({ identity }) => defined.has(identity))) return true;
  if (path === undefined) return false;
  return (isSettledByDefined(doubt) && defined.has(path)) || [...defined].some(one => one.startsWith(`${path}.`));
}

/** True if the value can be overridden from outside, so that a comparison with it can have any outcome. */
export function isReplaceable(walk: Walk, node: Node): boolean {
  if (isMember(node) || (node.kind === 'filter' && /^d(?:efault)?$/.test(node.name.text)))
    return isReplaceable(walk, node.of);
  return node.kind === 'name' && walk.types.isReplaceable?.(node.name) === true;
}
