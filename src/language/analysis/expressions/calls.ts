import { EVERY_NAME } from '../../../core/template.ts';
import { bind } from '../../runtime/bind.ts';
import { isIgnoredOption, lookupNamed, lookupParameters } from '../../runtime/lookups/lookup-functions.ts';
import type { ArgumentTypes, ParameterSpec } from '../../runtime/signature.ts';
import { filterNamed, functionsByName, methodsByName, testNamed } from '../../runtime/vocabulary.ts';
import {
  type Arguments,
  type CallNode,
  type FilterNode,
  importedMacro,
  type MethodNode,
  type Node,
  type TestNode,
  type Word,
} from '../../syntax/expressions/syntax.ts';
import {
  anything,
  booleanType,
  describe,
  fits,
  listOf,
  stringType,
  type Type,
  typeOfValue,
  union,
} from '../../types/types.ts';
import { attributeOfItems, handlesUndefinedItems, itemFilterType, worksOnItems } from './item-filters.ts';
import { nameType } from './properties.ts';
import { conversionHint, conversionOf } from './type-rules.ts';
import { unknownFilter, unknownFunction, unknownLookup, unknownMethod, unknownTest } from './unknown-words.ts';
import { literalText, strict, tolerant, type View, type Walk } from './walk.ts';

export function filterType(walk: Walk, node: FilterNode, view: View): Type {
  const spec = filterNamed(node.name.text);
  const ofInput: View = handlesUndefinedItems(node) ? { ...view, toleratesItems: true } : view;
  const of = walk.type(node.of, spec?.takesUndefined ? tolerant(ofInput) : strict(ofInput));
  // In `a | default(b) | default(c)`, b may be undefined, because another default follows.
  const inArguments = spec?.takesUndefined && view.tolerant ? view : strict(view);
  const types = argumentTypes(walk, node.args, inArguments);
  if (!spec) {
    walk.report.unknownWord(node.name, unknownFilter(node.name.text));
    return anything;
  }
  const argument = checkArguments(walk, node.name, spec.parameters, node.args, types);
  walk.report.expect(spec.input, of, { start: node.name.start, end: node.end }, `\`${spec.name}\` wants`);
  if (worksOnItems(spec.name)) return itemFilterType(walk, node, spec, of, view);
  attributeOfItems(walk, node, spec, of, view);
  // A list or map that a filter such as `lower` turns into a string is parsed back later, so the type is unknown.
  if (conversionOf(of, spec.input) === 'converted') return anything;
  return spec.returns(of, argument);
}

export function testType(walk: Walk, node: TestNode, view: View): Type {
  const spec = testNamed(node.name.text);
  const of = walk.type(node.of, spec?.takesUndefined ? tolerant(view) : strict(view));
  const types = argumentTypes(walk, node.args, strict(view));
  if (!spec) {
    walk.report.unknownWord(node.name, unknownTest(node.name.text));
    return booleanType;
  }
  checkArguments(walk, node.name, spec.parameters, node.args, types);
  walk.report.expect(spec.input, of, { start: node.name.start, end: node.end }, `\`is ${spec.name}\` wants`);
  return booleanType;
}

export function methodType(walk: Walk, node: MethodNode, view: View): Type {
  const imported = importedMacro(node, name => walk.enclosing.macro(name) !== undefined);
  if (imported) return callType(walk, imported, view);
  const { name } = node;
  const spec = methodsByName.get(name.text);
  const of = walk.type(node.of, view);
  const types = argumentTypes(walk, node.args, strict(view));
  if (!spec) {
    const unknown = unknownMethod(name.text);
    // A likely typo has a hint, and remains an error even if the task may never run.
    walk.report.unknownWord(name, unknown, walk.types.isOptional && unknown.hint === undefined ? 'warning' : 'error');
    return anything;
  }
  const argument = checkArguments(walk, name, spec.parameters, node.args, types);
  if (!fits(of, spec.input)) {
    const message = `\`.${spec.name}()\` wants ${describe(spec.input)}, not ${describe(of)}`;
    walk.report.mismatch(name, message, conversionHint(of, spec.input));
  }
  return spec.returns(of, argument);
}

export function callType(walk: Walk, node: CallNode, view: View): Type {
  const { name, args } = node;
  const macro = walk.enclosing.macro(name.text);
  const spec = macro ?? functionsByName.get(name.text);
  // A macro can test whether its arguments are defined.
  const types = argumentTypes(walk, args, macro ? tolerant(view) : strict(view));
  if (!spec) {
    walk.report.unknownWord(name, unknownFunction(name.text));
    return anything;
  }
  if (macro?.mayTakeMore && args.positional.length + args.named.length > macro.parameters.length) {
    const hint = 'give the macro a parameter for each argument, or pass a list';
    walk.report.add('error', 'type-mismatch', name, 'a macro cannot take `varargs` or `kwargs`', hint, {
      doubt: 'unsupported',
    });
    return anything;
  }
  const argument = checkArguments(walk, name, spec.parameters, args, types);
  const isLookup = ['lookup', 'query', 'q'].includes(name.text);
  return (isLookup && lookupType(walk, node, view, types)) || spec.returns(argument);
}

/** Returns the result type of a lookup, if it is known. */
function lookupType(walk: Walk, { name, args }: CallNode, view: View, given: TypesOfNodes): Type | undefined {
  const { report } = walk;
  const [plugin, ...terms] = args.positional;
  const called = literalText(plugin);
  const lookup = called === undefined ? undefined : lookupNamed(called);
  if (plugin && called !== undefined && !lookup) {
    report.unknownWord({ ...plugin, text: called }, unknownLookup(called));
    // An unknown lookup may be a plugin, which can return anything, including a map.
    return anything;
  }
  if (lookup) {
    const parameters = lookupParameters(lookup);
    const named = args.named.filter(option => !isIgnoredOption(lookup, option.name.text));
    checkBinding(walk, { ...name, text: lookup.name }, parameters, { ...args, positional: terms, named });
    for (const { name: idle } of args.named.filter(option => !named.includes(option))) {
      const hint = `it has ${(lookup.options ?? []).map(option => option.name).join(', ') || 'no options of its own'}`;
      const message = `\`${lookup.name}\` has no argument \`${idle.text}\`, so this has no effect`;
      report.add(walk.types.isStrict ? 'error' : 'warning', 'type-mismatch', idle, message, hint);
    }
  }
  const fallback = args.named.find(argument => argument.name.text === 'default')?.value;
  const errors = args.named.find(argument => argument.name.text === 'errors')?.value;
  const around = fallback || (errors && literalText(errors) !== 'strict') ? tolerant(view) : view;
  if (terms.length === 0) report.lookup(called, undefined, name, around.tolerant);
  const types = terms.map(term => {
    const text = literalText(term);
    report.lookup(called, text, term, around.tolerant);
    if (lookup?.name !== 'vars') return stringType;
    if (text !== undefined) return nameType(walk, text, term, around);
    report.use(EVERY_NAME, term, true);
    return anything;
  });
  if (lookup === undefined || !['env', 'file', 'pipe', 'vars'].includes(lookup.name)) return undefined;
  const ofFallback = fallback ? [given.get(fallback) ?? anything] : [];
  const all = types.length === 0 ? anything : union(...types, ...ofFallback);
  return name.text === 'lookup' ? all : listOf(all);
}

type TypesOfNodes = ReadonlyMap<Node, Type>;

function argumentTypes(walk: Walk, args: Arguments, view: View): TypesOfNodes {
  const { positional, named, spread, spreadNamed } = args;
  const nodes = [...positional, ...named.map(({ value }) => value), spread, spreadNamed];
  return new Map(nodes.flatMap(node => (node ? [[node, walk.type(node, view)]] : [])));
}

/** Checks the arguments of a call against its parameters. Returns the argument types, keyed by parameter name. */
function checkArguments(
  walk: Walk,
  name: Word,
  parameters: readonly ParameterSpec[],
  args: Arguments,
  types: TypesOfNodes,
): ArgumentTypes {
  const { byName, rest, restNamed } = checkBinding(walk, name, parameters, args);
  const checked = new Map<string, Type>();
  for (const parameter of parameters) {
    const one = byName.get(parameter.name);
    const single = one ? [one] : [];
    const values = parameter.takes ? [...rest, ...restNamed.values()] : single;
    for (const value of values) {
      const what = `\`${parameter.name}\` of \`${name.text}\` must be`;
      walk.report.expect(parameter.type, types.get(value) ?? anything, value, what);
    }
    if (parameter.takes || one)
      checked.set(parameter.name, union(...values.map(value => types.get(value) ?? anything)));
  }
  return key => {
    const usual = parameters.find(parameter => parameter.name === key)?.default;
    return checked.get(key) ?? (usual === undefined ? anything : typeOfValue(usual));
  };
}

/** Binds the arguments to the parameters, and reports any mismatch. */
function checkBinding({ report }: Walk, name: Word, parameters: readonly ParameterSpec[], args: Arguments) {
  const named = args.named.map(argument => [argument.name.text, argument.value] as const);
  const binding = bind(name.text, parameters, { positional: args.positional, named });
  const { problem } = binding;
  // Spread arguments can only be matched to parameters when the expression is evaluated.
  if (!problem || args.spread || args.spreadNamed) return binding;
  const word = args.named.find(argument => argument.value === problem.at)?.name;
  // A collection's own version of a filter can have more arguments than quorate's.
  const isOfCollection = word !== undefined && !problem.hint && name.text.startsWith('community.');
  const doubt = isOfCollection ? 'unsupported' : undefined;
  report.add('error', 'type-mismatch', word ?? problem.at ?? name, problem.message, problem.hint, { doubt });
  return binding;
}
