import { type ArgumentSpecs, hasSecretArguments } from '../../../core/commands/secret-arguments.ts';
import type { Task } from '../../../core/plan.ts';
import type { Span } from '../../../core/source.ts';
import { computedTemplate, type Scope, type Template } from '../../../core/template.ts';
import type { Value } from '../../../core/value.ts';
import { nearMiss } from '../../hints/did-you-mean.ts';
import { optionKeys } from '../../schemas/argument-specs-schema.ts';
import { optionTypes, schemaOfOption } from '../../schemas/role-option.ts';
import { childOf, entriesIn, entry, isEmpty, type Node } from '../../syntax/document.ts';
import { parseMap } from '../../syntax/parse-values.ts';
import { type Role, specPaths } from '../../syntax/role.ts';
import type { RoleUse } from '../../syntax/role-use.ts';
import { mapToJson, toJson } from '../../syntax/to-json.ts';
import { isConvertible } from '../../types/conversions.ts';
import { fromSchema } from '../../types/schema-types.ts';
import { describe, fits, nullType, stringType, union } from '../../types/types.ts';
import type { Analysis } from '../analysis.ts';
import type { Context, RoleInvocation } from '../context.ts';

/** The module that validates a role's actual argument values when the role starts. */
const MODULE = 'validate_argument_spec';

/**
 * Checks a role's arguments against its `meta/argument_specs.yml`, as far as they are known before the run. Returns a
 * task that checks the rest, which runs first regardless of the selected tags.
 */
export function argumentsTask(context: Context, role: Role, entrance: RoleInvocation): readonly Task[] {
  const { analysis, names } = context;
  const { use } = role;
  const { id, node, passedVars, params = new Map(), blockVars, vars } = entrance;
  checkShapeOfSpecs(analysis, role);
  const specNode = findSpec(analysis, role);
  const spec = specNode && parseMap(analysis, specNode, `\`${entryPointOf(use)}\``, 'a map');
  const options = childOf(spec, 'options');
  const map = options && parseMap(analysis, options, '`options`', 'a map of arguments');
  if (!map) return [];
  for (const option of map.entries) checkOption(analysis, option.value, option.key);
  for (const { key, value } of map.entries) {
    const template = [passedVars, params, blockVars, vars].find(given => given?.has(key))?.get(key);
    const isSecret = hasSecretArguments({ [key]: toJson(value) });
    if (isSecret && template) analysis.hide(template.span);
    const related = [{ span: value.span, message: 'declared here' }];
    const type = names.get(key);
    if (type === undefined) {
      if (!isRequired(value)) continue;
      // Like any other variable, a missing required argument may come from an inventory.
      const isSure = names.undefinedNameIs === 'error' && !analysis.mayBeSkipped;
      const more = {
        related,
        hint: names.hint,
        doubt: isSure ? undefined : 'unproven',
        absent: { kind: 'variable', name: key },
      } as const;
      analysis[names.undefinedNameIs]('missing-parameter', headOf(node), `the role ${use.name} needs \`${key}\``, more);
      continue;
    }
    const declared = fromSchema(schemaOfOption(toJson(value)));
    const wanted = isRequired(value) ? declared : union(declared, nullType);
    // Ansible converts any value to a string, and parses a string as a map.
    const isRead =
      (declared.kind === 'string' && !declared.values) || (declared.kind === 'map' && fits(type, stringType));
    const isWord = declared.kind === 'string' && type.kind === 'boolean';
    if (!isRead && !isWord && !isConvertible(type, wanted)) {
      const message = `\`${key}\` of the role ${use.name} must be ${describe(wanted)}${isSecret ? '' : `; this is ${describe(type)}`}`;
      analysis.error('type-mismatch', template?.span ?? node.span, message, {
        related,
        doubt: names.isReplaceable(key) && !template ? 'unproven' : analysis.doubtOfTask,
      });
    }
  }
  const known = map.entries.map(({ key }) => key);
  for (const [name, { span }] of [...params, ...(blockVars ?? [])]) {
    if (known.includes(name)) continue;
    const hint = nearMiss(name, known) ?? `it takes ${known.join(', ')}`;
    // This is only a warning, because Ansible validates only the arguments that the role declares.
    analysis.warning('unknown-parameter', span, `the role ${use.name} declares no \`${name}\``, { hint });
  }
  const module = analysis.modules.get(MODULE);
  if (!module) return [];
  const text = `Validating arguments against arg spec '${entryPointOf(use)}'`;
  const span = headOf(node);
  return [
    {
      kind: 'task',
      id: `${id}.a`,
      span,
      name: { span, literal: true, uses: () => [], render: () => text },
      when: [],
      vars: new Map(),
      tags: [...context.tags, 'always'],
      module,
      args: argumentsAt(span, toJson(map), known),
      until: [],
      noLog: context.inherited.noLog ?? false,
      notify: [],
      allow: [],
      folders: [],
    },
  ];
}

/** Builds the validation task's parameters: the role's argument spec and the arguments defined on entry. */
function argumentsAt(span: Span, argument_spec: Value, known: readonly string[]): Template {
  const render = (scope: Scope): Value => {
    const there = known.flatMap((name): [string, Value][] => {
      const value = scope.get(name);
      return value === undefined ? [] : [[name, value]];
    });
    return { argument_spec, provided_arguments: Object.fromEntries(there) };
  };
  return computedTemplate(span, render);
}

/** Returns a role's argument specs, but only if one of the arguments is a secret. */
export function secretSpecsOf(analysis: Analysis, role: Role): ArgumentSpecs | undefined {
  const options = childOf(findSpec(analysis, role), 'options');
  const specs = options?.kind === 'map' ? mapToJson(options) : {};
  return hasSecretArguments(specs) ? specs : undefined;
}

/** Reports specs whose shape gives them no effect. These are only warnings, because the role runs without its specs. */
function checkShapeOfSpecs(analysis: Analysis, role: Role): void {
  for (const path of specPaths(role.dir)) {
    const { node, diagnostics = [] } = analysis.files.get(path) ?? {};
    analysis.report(...diagnostics);
    if (!node || isEmpty(node) || childOf(node, 'argument_specs')) continue;
    analysis.warning('invalid-value', headOf(node), 'this file lacks the key `argument_specs`, so it has no effect', {
      hint: 'begin the file with `argument_specs:`, and put `main:` below it',
    });
  }
  const specs = findSpecs(analysis, role);
  if (!specs || isEmpty(specs) || specs.kind === 'map') return;
  const message = '`argument_specs` is not a map, so no argument of the role is checked';
  analysis.warning('invalid-value', specs.span, message, {
    hint: 'put `main:` below it without a dash, and `options:` below that',
  });
}

/** Finds a role's argument spec for the entry point in use, which is `main` or the file that `tasks_from` names. */
function findSpec(analysis: Analysis, role: Role): Node | undefined {
  return childOf(findSpecs(analysis, role), entryPointOf(role.use));
}

/** Finds the value of a role's `argument_specs`, in a file of its own or else in `meta/main.yml`. */
function findSpecs({ files }: Analysis, { dir, meta }: Role): Node | undefined {
  const inOwnFile = specPaths(dir).flatMap(path => childOf(files.get(path)?.node, 'argument_specs') ?? []);
  return inOwnFile[0] ?? meta?.tree?.argumentSpecs;
}

function entryPointOf({ from }: RoleUse): string {
  return (from.tasks ?? 'main').replace(/\.ya?ml$/, '');
}

function checkOption(analysis: Analysis, node: Node, name: string): void {
  const map = parseMap(analysis, node, `\`${name}\``, 'a map');
  if (!map) return;
  for (const { key, keySpan } of map.entries.filter(one => !optionKeys.includes(one.key))) {
    const hint = nearMiss(key, optionKeys);
    analysis.error('unknown-keyword', keySpan, `\`${key}\` is not a keyword of an argument of a role`, {
      hint,
      // Ansible ignores the key, even if it is misspelt.
      doubt: hint === undefined ? 'unsupported' : 'unproven',
    });
  }
  for (const keyword of ['type', 'elements']) {
    const type = entry(map, keyword)?.value;
    if (type && (type.kind !== 'scalar' || !optionTypes.includes(String(type.value)))) {
      analysis.invalid(type, `\`${keyword}\` of ${name}`, `one of ${optionTypes.join(', ')}`);
    }
  }
  for (const { key, value } of entriesIn(childOf(map, 'options'))) checkOption(analysis, value, `${name}.${key}`);
}

function isRequired(option: Node): boolean {
  const required = childOf(option, 'required');
  return required?.kind === 'scalar' && required.value === true;
}

/** Returns the source location of a role reference. */
function headOf(node: Node): Span {
  return node.kind === 'map' ? (node.entries[0]?.keySpan ?? node.span) : node.span;
}
