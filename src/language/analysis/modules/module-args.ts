import { Failure } from '../../../core/failure.ts';
import type { Module } from '../../../core/module.ts';
import { parameterName } from '../../../core/parameters/convert.ts';
import type { Span } from '../../../core/source.ts';
import { literalValue } from '../../../core/template.ts';
import { isMap, Unknown } from '../../../core/value.ts';
import { at, keysOf } from '../../schemas/schema-walk.ts';
import { describe, holdsExpression, type MapNode, type Node, scalarAt } from '../../syntax/document.ts';
import { parseFreeForm, parsePairs } from '../../syntax/free-form.ts';
import { taskKeywords } from '../../syntax/keywords.ts';
import { parseMap, parseScalar, parseTemplate } from '../../syntax/parse-values.ts';
import { listTemplate, mapTemplate, type TypedTemplate } from '../../templates/template.ts';
import { createTemplate, invalidTemplate } from '../../templates/typed-template.ts';
import { isConvertible } from '../../types/conversions.ts';
import { anyMap, describe as describeType, type Type, typeOfValue } from '../../types/types.ts';
import type { Analysis } from '../analysis.ts';
import { handledExpressions } from '../handled-failures.ts';
import type { Names } from '../names/names.ts';
import { analyzeRendered, withPreservedMode } from '../rendered-template.ts';
import { BARE_EXPRESSION, type CompiledArgs, compileArgs, type Hole } from './compile-args.ts';
import { withDefaults } from './module-defaults.ts';
import {
  doubtOfCall,
  doubtOfParameter,
  mayBeNewerChoice,
  mayBeNewerParameter,
  parametersFineInAnsible,
} from './parameter-doubts.ts';

/** A module's parameters, both as one template and individually by name. */
export interface ModuleArgs {
  readonly template: TypedTemplate;
  readonly parts: ReadonlyMap<string, TypedTemplate>;
}

/** The module call as written in a task. */
export interface ModuleCall {
  readonly module: Module;
  readonly key: Span;
  readonly node: Node;
  /** The task's `args`. */
  readonly more: Node | undefined;
  /** Defaults for the parameters that the task omits. */
  readonly defaults: MapNode | undefined;
  /** The folders that are searched for the task's local files. */
  readonly folders: readonly string[];
}

/**
 * Caches compiled parameters, so that a task in a shared file or role is compiled and validated only once, however
 * often it is reached.
 */
const compiledCalls = new WeakMap<Node, CompiledArgs>();

/**
 * Compiles a module's parameters and checks them against its schema: literals by value, expressions by type if known.
 */
export function analyzeArgs(analysis: Analysis, call: ModuleCall, names: Names): ModuleArgs {
  const { module, key, node, defaults, more } = call;
  const isPlain = !more && !defaults;
  const computed = isPlain ? computedArgs(analysis, module, node, names) : undefined;
  if (computed) return { template: computed, parts: new Map() };
  const known = isPlain ? compiledCalls.get(node) : undefined;
  if (known?.module === module) return checkArgs(analysis, call, known, names);
  const own = asMap(analysis, module, key, node);
  if (more && holdsExpression(more)) return withComputedArgs(analysis, { ...call, more }, own, names);
  const added = more && parseMap(analysis, more, '`args`', 'a map of parameters');
  const [inTask, inArgs, byDefault] = [own, added, defaults].map(one => one && withParameterNames(module, one));
  const map = inTask && withDefaults(withDefaults(inTask, inArgs), byDefault);
  if (!map) return { template: invalidTemplate(node.span), parts: new Map() };
  if (namesFacts(module) && map.entries.some(({ key }) => key.includes('{{')))
    return { template: computedFacts(analysis, map, names), parts: new Map() };
  const args = compileArgs(analysis, module, key, map);
  if (isPlain) compiledCalls.set(node, args);
  return checkArgs(analysis, call, args, names);
}

/** Compiles a call whose `args` are an expression. As in Ansible, the task's own parameters take precedence. */
function withComputedArgs(
  analysis: Analysis,
  call: ModuleCall & { readonly more: Node },
  own: MapNode | undefined,
  names: Names,
): ModuleArgs {
  const { module, key, node, more, defaults } = call;
  const map = own && withParameterNames(module, own);
  const needed = neededBeforeRun(module).filter(name => !map?.entries.some(one => one.key === name));
  const source = module.rendered?.from;
  if (
    !map ||
    namesFacts(module) ||
    (module.kind === 'control' && module.readsVars) ||
    (source && needed.includes(source))
  ) {
    analysis.unusable(more, '`args`', 'a map of parameters', true);
    return { template: invalidTemplate(node.span), parts: new Map() };
  }
  const computed = parseTemplate(analysis, more);
  const type = names.check(computed);
  if (!isConvertible(type, anyMap))
    analysis.error('type-mismatch', more.span, `\`args\` must be a map; this is ${describeType(type)}`, {
      doubt: analysis.doubtOfTask,
    });
  const checked = (written: MapNode): CompiledArgs => asPartial(compileArgs(analysis, module, key, written));
  const written = checkArgs(analysis, call, checked(map), names);
  const byDefault = defaults && checked(withParameterNames(module, defaults)).template;
  const all = listTemplate([computed, written.template, ...(byDefault ? [byDefault] : [])], node.span);
  const template = createTemplate({
    span: node.span,
    render: scope => {
      const given = computed.render(scope);
      if (given instanceof Unknown) return given;
      if (!isMap(given)) throw new Failure('type-mismatch', '`args` must be a map of parameters', { span: more.span });
      const added = Object.entries(given).map(([name, value]) => [parameterName(module, name), value] as const);
      const [early] = added.find(([name]) => needed.includes(name)) ?? [];
      if (early !== undefined)
        throw new Failure('unsupported', `\`${early}\` of ${module.name} cannot come from an expression in \`args\``, {
          span: more.span,
          note: 'write it below the name of the module',
        });
      const maps = [byDefault?.render(scope) ?? {}, Object.fromEntries(added), written.template.render(scope)];
      return maps.find(one => !isMap(one)) ?? Object.assign({}, ...maps);
    },
    check: types => ({ ...all.check(types), type: anyMap }),
  });
  return { template, parts: written.parts };
}

/** Drops the findings about missing parameters, which an expression may supply. */
function asPartial(args: CompiledArgs): CompiledArgs {
  return {
    ...args,
    violations: args.violations.filter(({ kind }) => kind !== 'missing'),
    ownFindings: args.ownFindings.filter(({ at }) => at.length > 0),
  };
}

/** Returns the parameters that are compiled with the playbook: bare expressions, and the name of a template. */
function neededBeforeRun(module: Module): readonly string[] {
  const bare = keysOf(at(module.params, [])).filter(name =>
    at(module.params, [name]).some(one => one[BARE_EXPRESSION] === true),
  );
  return module.rendered ? [...bare, module.rendered.from] : bare;
}

/** Checks compiled parameters at one of the places from which their task is reached. */
function checkArgs(
  analysis: Analysis,
  { module, node, folders }: ModuleCall,
  args: CompiledArgs,
  names: Names,
): ModuleArgs {
  const { template, parts, map } = args;
  analysis.report(...args.diagnostics);
  const conditions = args.holes.flatMap(hole => (hole.isCondition ? hole.template : []));
  if (conditions.length > 0) names.checkAssertions(conditions);
  const types = args.holes.map(hole => (hole.isCondition ? undefined : checkHole(analysis, module, hole, names)));
  reportLiterals(analysis, args);
  for (const file of args.localFiles) {
    const isOptional = names.isOptional || analysis.isFailureHandled;
    analysis.localFiles.push({ ...file, folders, isOptional, mayBeSkipped: analysis.mayBeSkipped });
  }
  const name = module.rendered && parts.get(module.rendered.from);
  if (!module.rendered || !name) return { template, parts };
  const type =
    types[args.holes.findIndex(hole => hole.template === name)] ??
    typeOfValue(name.literal ? (literalValue(name) ?? null) : '');
  const text = analyzeRendered(
    analysis,
    { module, rendered: module.rendered, map, name, type, folders, dest: parts.get('dest') },
    names,
  );
  const all = new Map([...parts, [module.rendered.into, text]]);
  const mode = parts.get('mode');
  if (mode) all.set('mode', withPreservedMode(analysis, mode, { name, folders }));
  return { template: mapTemplate([...all], node.span), parts: all };
}

/**
 * Compiles parameters given as one expression, as in `user: "{{ item }}"`. Returns undefined if the module needs some
 * before the run, or if the value cannot be a map.
 */
function computedArgs(analysis: Analysis, module: Module, node: Node, names: Names): TypedTemplate | undefined {
  const isKnownBefore = module.kind === 'control' && !module.addsHosts;
  const isPossible = module.freeForm === undefined && module.rendered === undefined && !isKnownBefore;
  if (!isPossible || node.kind !== 'scalar' || typeof node.value !== 'string') return undefined;
  if (!/^\s*\{\{/.test(node.value) || !node.value.trimEnd().endsWith('}}')) return undefined;
  const template = parseScalar(analysis, node);
  return isConvertible(names.check(template), anyMap) ? template : undefined;
}

const namesFacts = (module: Module): boolean => module.kind === 'control' && module.namesFacts === true;

/**
 * Compiles facts whose names are known only at run time, as in `set_fact: { "{{ item }}_port": 2379 }`. After such a
 * task, any variable may be defined.
 */
function computedFacts(analysis: Analysis, { span, entries }: MapNode, names: Names): TypedTemplate {
  analysis.lacksNames = true;
  const parts = entries.map(({ key, keySpan, value }): readonly [TypedTemplate, TypedTemplate] => [
    parseScalar(analysis, scalarAt(keySpan, key)),
    parseTemplate(analysis, value),
  ]);
  const all = listTemplate(parts.flat(), span);
  names.check(all);
  return createTemplate({
    span,
    render: scope =>
      Object.fromEntries(parts.map(([name, value]) => [String(name.render(scope)), value.render(scope)])),
    check: types => ({ ...all.check(types), type: anyMap }),
  });
}

/** Replaces parameter aliases with their canonical names. */
function withParameterNames(module: Module, map: MapNode): MapNode {
  return { ...map, entries: map.entries.map(one => ({ ...one, key: parameterName(module, one.key) })) };
}

function asMap(analysis: Analysis, module: Module, key: Span, node: Node): MapNode | undefined {
  if (node.kind === 'map') return node;
  if (node.kind === 'scalar' && node.value === null) return { kind: 'map', span: key, entries: [] };
  if (node.kind === 'scalar' && module.freeForm === 'cmd') {
    return { kind: 'map', span: node.span, entries: parseFreeForm(node, { key: module.freeForm, keySpan: key }) };
  }
  const text = node.kind === 'scalar' && typeof node.value === 'string' ? node.value : '';
  const first = /^\s*(\w+)=/.exec(text)?.[1];
  const startsWithPair = first !== undefined && keysOf(at(module.params, [])).includes(first);
  const pairs =
    node.kind === 'scalar' && (startsWithPair || !module.freeForm) ? parsePairs(node, namesFacts(module)) : undefined;
  if (pairs) return { kind: 'map', span: node.span, entries: pairs };
  // A string that starts with `name=`, such as `msg=hello all`, is not free-form, because Ansible would parse its first
  // word as a parameter.
  if (node.kind === 'scalar' && module.freeForm && !startsWithPair) {
    const value = typeof node.value === 'string' ? { ...node, value: node.value.trimEnd() } : node;
    return { kind: 'map', span: node.span, entries: [{ key: module.freeForm, keySpan: key, value }] };
  }
  analysis.error('invalid-value', node.span, `${module.name} takes a map of parameters, not ${describe(node)}`, {
    module: module.name,
    hint: first === undefined ? undefined : 'write each as `name: value` on a line of its own',
    doubt:
      holdsExpression(node) || (node.kind === 'scalar' && node.value === '')
        ? 'unsupported'
        : doubtOfCall(analysis, module),
  });
  return undefined;
}

/** Checks an expression with the names that this task sees, and returns its type. */
function checkHole(
  analysis: Analysis,
  module: Module,
  { span, template, path, wanted, shownAs }: Hole,
  names: Names,
): Type {
  if (shownAs !== undefined)
    return analysis.handling(handledExpressions(`it is shown as ${shownAs}`), () => names.check(template));
  const guessesBefore = names.variables.guesses;
  const type = names.check(template);
  if (!wanted || isConvertible(type, wanted)) return type;
  const message = `\`${path.join('.')}\` of ${module.name} must be ${describeType(wanted)}; this is ${describeType(type)}`;
  analysis.error('type-mismatch', span, message, {
    hint: conversion(wanted.kind),
    module: module.name,
    doubt: names.variables.guesses > guessesBefore ? 'unproven' : doubtOfCall(analysis, module),
  });
  return type;
}

function conversion(wanted: string): string | undefined {
  const filter = { integer: 'int', number: 'float', string: 'string', boolean: 'bool' }[wanted];
  return filter && `convert it with \`| ${filter}\``;
}

const CODES = { unknown: 'unknown-parameter', missing: 'missing-parameter', invalid: 'invalid-value' } as const;

/** Reports the mistakes in literal parameters. Whether they are proven depends on how the task is reached. */
function reportLiterals(analysis: Analysis, { module, violations, ownFindings }: CompiledArgs): void {
  for (const violation of violations) {
    const { kind, span, message, variant, key = '' } = violation;
    // `name` is more often a wrong guess at a parameter than a misplaced keyword.
    const isKeyword =
      kind === 'unknown' && key !== 'name' && (Object.hasOwn(taskKeywords, key) || /^with_/.test(`${key}`));
    const hint = isKeyword
      ? `\`${key}\` is a keyword of the task: indent it only as far as \`${module.name}\``
      : violation.hint;
    const fix = isKeyword ? undefined : violation.fix;
    const doubt = doubtOfParameter(analysis, module, violation);
    const isMinor = mayBeNewerChoice(module, violation);
    analysis.error(CODES[kind], span, message, { hint, variant, fix, module: module.name, doubt, isMinor });
  }
  for (const finding of ownFindings) {
    const { severity, span, message, hint, at } = finding;
    analysis[severity]('invalid-value', span, message, {
      hint,
      variant: finding.undocumentedIn === undefined ? undefined : 'undocumented-parameter',
      module: module.name,
      isMinor: parametersFineInAnsible(module.name).includes(String(at[0])) || mayBeNewerParameter(module, finding),
      doubt: severity === 'error' ? doubtOfCall(analysis, module) : undefined,
    });
  }
}
