// The part of checking a module's parameters that does not depend on where their task is reached from.

import type { Diagnostic } from '../../../core/diagnostic.ts';
import { Undefined } from '../../../core/failure.ts';
import type { Module, ModuleFinding } from '../../../core/module.ts';
import { ignoredParameters, octalDigits } from '../../../core/parameters/convert.ts';
import { type Span, sourceText } from '../../../core/source.ts';
import type { Scope } from '../../../core/template.ts';
import { paramsValidator } from '../../../core/validate.ts';
import { isRecord, type Json, mapIn, type Value } from '../../../core/value.ts';
import { explain, nodeAt, type SchemaViolation } from '../../schemas/schema-errors.ts';
import { alternativesOf, at, childSchemas, type Schema } from '../../schemas/schema-walk.ts';
import { entry, type MapNode, type Node, type ScalarNode } from '../../syntax/document.ts';
import type { Findings } from '../../syntax/findings.ts';
import {
  numberKeysOf,
  parseBooleanWord,
  parseScalar,
  reportMapAsCondition,
  SeparateParser,
  templateOrPlaceholder,
} from '../../syntax/parse-values.ts';
import {
  compileCondition,
  compileExpression,
  listTemplate,
  literalTemplate,
  mapTemplate,
  type TypedTemplate,
} from '../../templates/template.ts';
import { fromSchema } from '../../types/schema-types.ts';
import { type Type, union } from '../../types/types.ts';
import type { Analysis } from '../analysis.ts';
import type { NamedFile } from '../local-files.ts';

/** Schema key for a parameter whose expression may be undefined. Its value is the fallback. */
const UNDEFINED = 'x-quorate-undefined';

/** Schema key that names another parameter, which receives this parameter's source text. */
const WRITTEN_TO = 'x-quorate-written-to';

/** Schema key that marks a parameter as an expression without braces, or a list of such expressions. */
export const BARE_EXPRESSION = 'x-quorate-expression';

interface Built {
  readonly template: TypedTemplate;
  readonly json: Json;
  /** The template of each entry, if the value is a map. */
  readonly parts?: ReadonlyMap<string, TypedTemplate>;
}

type Path = readonly string[];

/** A value that is known only when the task runs. */
export interface Hole {
  readonly span: Span;
  readonly template: TypedTemplate;
  readonly path: Path;
  /** The type that the module's schema asks for. */
  readonly wanted?: Type | undefined;
  /** The text that replaces the value if it is undefined. */
  readonly shownAs?: string;
  /** True for a condition, which is evaluated only if those before it are true. */
  readonly isCondition?: boolean;
}

export interface CompiledArgs {
  readonly module: Module;
  readonly map: MapNode;
  readonly template: TypedTemplate;
  readonly parts: ReadonlyMap<string, TypedTemplate>;
  readonly holes: readonly Hole[];
  /** The diagnostics from parsing the parameters. */
  readonly diagnostics: readonly Diagnostic[];
  readonly violations: readonly SchemaViolation[];
  readonly ownFindings: readonly (ModuleFinding & { readonly span: Span })[];
  readonly localFiles: readonly Pick<NamedFile, 'span' | 'name'>[];
}

/** Compiles the parameters and validates the literal ones. `key` is the source location of the module's name. */
export function compileArgs(
  { machine, validators }: Pick<Analysis, 'machine' | 'validators'>,
  module: Module,
  key: Span,
  map: MapNode,
): CompiledArgs {
  const compiler = new ArgsCompiler(machine);
  const { template, json, parts = new Map() } = compiler.build(map, at(module.params, []), []);
  const { holes, diagnostics } = compiler;
  const paths = holes.map(({ path }) => path);
  const errors = paramsValidator(module, validators)(copyOf(json));
  const violations = explain(map, module.params, errors, paths, { what: module.name, part: 'parameter', root: key });
  const isValid = errors.every(error => paths.some(path => path.every((part, i) => error.path[i] === part)));
  const ownFindings = isValid
    ? ownFindingsOf(module, json, paths).map(one => ({ ...one, span: spanAt(map, one) ?? key }))
    : [];
  const localFiles = isValid ? localFilesOf(module, map, json, paths) : [];
  return { module, map, template, parts, holes, diagnostics, violations, ownFindings, localFiles };
}

class ArgsCompiler extends SeparateParser {
  readonly holes: Hole[] = [];

  build(node: Node, schemas: readonly Schema[], path: readonly string[], bare = false): Built {
    const expression = bare || schemas.some(s => s[BARE_EXPRESSION] === true);
    if (node.kind === 'scalar') return this.leaf(node, schemas, path, expression);
    const isCondition = expression && schemas.flatMap(alternativesOf).some(({ type }) => type === 'boolean');
    const inside = (value: Node, key: string): Built =>
      this.build(value, childSchemas(schemas, key).filter(isRecord), [...path, key], expression);
    if (node.kind === 'list') {
      const items = node.items.map((item, i) => inside(item, String(i)));
      const templates = items.map(item => item.template);
      const template = isCondition ? conditionsTemplate(templates, node.span) : listTemplate(templates, node.span);
      return { template, json: items.map(item => item.json) };
    }
    if (isCondition) {
      reportMapAsCondition(this, node, `\`${path[0]}\``);
      return { template: literalTemplate(true, node.span), json: true };
    }
    const entries = node.entries.map(e => [e.key, inside(e.value, e.key)] as const);
    const written = node.entries.flatMap(({ key, value }): readonly (readonly [string, Built])[] => {
      const into = childSchemas(schemas, key).find(isRecord)?.[WRITTEN_TO];
      if (typeof into !== 'string') return [];
      const text = value.kind === 'list' ? value.items.map(writtenText) : writtenText(value);
      return [[into, { template: literalTemplate(text, value.span), json: text }]];
    });
    const parts = [...entries, ...written].map(([key, built]) => [key, built.template] as const);
    return {
      template: mapTemplate(parts, node.span, numberKeysOf(node)),
      json: Object.fromEntries([...entries, ...written].map(([key, built]) => [key, built.json])),
      parts: new Map(parts),
    };
  }

  private leaf(node: ScalarNode, schemas: readonly Schema[], path: readonly string[], bare: boolean): Built {
    const { value, span } = node;
    const wanted = schemas.flatMap(alternativesOf);
    if (node.word !== undefined && wanted.some(s => s.type === 'boolean')) parseBooleanWord(this, node);
    if (schemas.some(s => s['x-quorate-mode'] === true)) warnOfDecimalMode(this, node);
    if (typeof value !== 'string') return { template: parseScalar(this, node), json: value };
    if (bare) {
      const conditions = schemas.length === 0 || wanted.some(s => s.type === 'boolean');
      const compile = conditions ? compileCondition : compileExpression;
      const outcome = compile(value, node.locate);
      // Outside a condition, as in `debug: var="{{ name }}"`, braces compute the name of a variable on purpose.
      const diagnostics = outcome.diagnostics.map(one => ({
        ...one,
        isMinor: !conditions && one.severity === 'warning',
      }));
      const template = templateOrPlaceholder(this, node, { ...outcome, diagnostics });
      const instead = schemas.map(schema => schema[UNDEFINED]).find(text => typeof text === 'string');
      // Expressions in braces are evaluated first and must be defined.
      if (instead === undefined || value.includes('{{'))
        return this.hole({ span, template, path, isCondition: conditions });
      return this.hole({ span, template: ifUndefined(template, instead), path, shownAs: instead });
    }
    if (wanted.length > 0 && wanted.every(s => s.type === 'boolean')) {
      const word = parseBooleanWord(this, node);
      if (word !== undefined) return { template: literalTemplate(word, node.span), json: word };
    }
    const template = parseScalar(this, node);
    if (template.literal) return { template, json: value };
    const type = schemas.length > 0 ? union(...schemas.map(fromSchema)) : undefined;
    return this.hole({ span, template, path, wanted: type });
  }

  private hole(hole: Hole): Built {
    this.holes.push(hole);
    return { template: hole.template, json: '' };
  }
}

const writtenText = (node: Node): string => (node.kind === 'scalar' ? String(node.value) : '');

/** Combines conditions into a list. Those after a false one count as false, because they may rely on it. */
function conditionsTemplate(conditions: readonly TypedTemplate[], span: Span): TypedTemplate {
  const render = (scope: Scope): Value => {
    const values: Value[] = [];
    for (const condition of conditions) values.push(values.at(-1) === false ? false : condition.render(scope));
    return values;
  };
  return { ...listTemplate(conditions, span), render };
}

/** Warns about a file mode such as `mode: 644`, which Ansible reads as a decimal number although octal is intended. */
function warnOfDecimalMode(findings: Findings, { value, span }: ScalarNode): void {
  const written = sourceText(span);
  if (typeof value !== 'number' || !/^[1-7]\d+$/.test(written) || Number(octalDigits(value)) !== value) return;
  const [meant, decimal] = [octalDigits(value), `0${value.toString(8)}`];
  findings.warning('invalid-value', span, `${written} means the mode ${meant} here, and ${decimal} in Ansible`, {
    hint: `write '${meant}'`,
    variant: 'decimal-mode',
    fix: { span, replacement: `'${meant}'` },
  });
}

/** Wraps a template so that it renders to `text` if its value is undefined. */
function ifUndefined(template: TypedTemplate, text: string): TypedTemplate {
  const render = (scope: Scope): Value => {
    try {
      return template.render(scope);
    } catch (error) {
      if (error instanceof Undefined) return text;
      throw error;
    }
  };
  return { ...template, literal: false, render };
}

/** Runs the module's own lint checks on the literal parameters. */
function ownFindingsOf(module: Module, json: Json, holes: readonly Path[]): readonly ModuleFinding[] {
  const literal = literalOf(json, holes);
  const findings = [...(module.lint?.(literal) ?? []), ...ignoredParameters(module, literal)];
  // Skip findings about the whole call if an expression may supply what seems to be missing.
  return findings.filter(finding => finding.at.length > 0 || holes.length === 0);
}

function spanAt(map: MapNode, { at: path }: ModuleFinding): Span | undefined {
  if (path.length === 0) return undefined;
  return path.length === 1 ? entry(map, String(path[0]))?.keySpan : nodeAt(map, path).span;
}

function localFilesOf(module: Module, map: MapNode, json: Json, holes: readonly Path[]): CompiledArgs['localFiles'] {
  if (!module.localFiles) return [];
  const unknown = Object.fromEntries(holes.map(([name = '']) => [name, null]));
  return Object.entries(module.localFiles({ ...literalOf(json, holes), ...unknown })).flatMap(([path, name]) => {
    const [first = '', ...rest] = path.split('/');
    const value = entry(map, first)?.value;
    return value ? { span: nodeAt(value, rest).span, name } : [];
  });
}

/** Makes a deep copy, because the validator mutates its input. `structuredClone` takes ten times as long. */
function copyOf(value: Json): Json {
  if (Array.isArray(value)) return value.map(copyOf);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, copyOf(item)]));
}

/** Returns the parameters that contain no expressions. */
function literalOf(json: Json, holes: readonly Path[]): Readonly<Record<string, Json>> {
  return Object.fromEntries(Object.entries(mapIn(json)).filter(([key]) => !holes.some(hole => hole[0] === key)));
}
