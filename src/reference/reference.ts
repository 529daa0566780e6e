import type { Module } from '../core/module.ts';
import type { TSchema } from '../core/schema.ts';
import { sourceText } from '../core/source.ts';
import { literalValue } from '../core/template.ts';
import type { Playbook } from '../language/analysis/analyze-playbook.ts';
import type { Param } from '../language/analysis/checked-play.ts';
import { plainJson } from '../language/runtime/numbers.ts';

/** The parts of a JSON Schema that the reference uses. */
export interface SchemaSummary {
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly items?: SchemaSummary;
  readonly properties?: Readonly<Record<string, SchemaSummary>>;
  readonly required?: readonly string[];
  readonly anyOf?: readonly SchemaSummary[];
  readonly const?: unknown;
  readonly $ref?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly pattern?: string;
  readonly format?: string;
  /** A parameter's aliases and, if it is ignored, the reason (`core/parameters/convert.ts`). */
  readonly 'x-quorate-aliases'?: readonly string[];
  readonly 'x-quorate-ignored'?: string;
  /** True for a parameter that quorate sets itself, and playbook authors do not. */
  readonly 'x-quorate-made'?: boolean;
}

/** Describes a type in words: "list of text", "one of learner, voter, absent". */
export function describeType(schema: SchemaSummary): string {
  if (schema.$ref === '#/$defs/expression') return 'an expression';
  // `#/$defs/includedRole` becomes "included role".
  if (schema.$ref !== undefined) return schema.$ref.replace(/^.*\//, '').replace(/[A-Z]/g, ' $&').toLowerCase();
  if (schema.const !== undefined) return JSON.stringify(schema.const);
  if (schema.enum) return `one of ${schema.enum.map(String).join(', ')}`;
  if (schema.anyOf) return schema.anyOf.map(describeType).join(' or ');
  if (schema.type === undefined) return 'any value';
  if (typeof schema.type !== 'string') return schema.type.join(' or ');
  if (schema.type === 'array') return `list of ${schema.items ? describeType(schema.items) : 'any value'}`;
  return schema.format === 'node' ? 'node' : schema.type;
}

/** Returns a table row for each property; properties of nested objects follow as `overlays[].name`. */
function* rows(schema: SchemaSummary, prefix: string): Generator<readonly [string, string, string, string]> {
  for (const [name, entry] of Object.entries(schema.properties ?? {})) {
    if (entry['x-quorate-made']) continue;
    const required = schema.required?.includes(name) && entry.default === undefined;
    const defaultValue = entry.default === undefined ? '' : `\`${JSON.stringify(entry.default)}\``;
    const fallback = required ? '**required**' : defaultValue;
    yield [`\`${prefix}${name}\``, describeType(entry), fallback, meaningOf(entry)];
    yield* rows(entry, `${prefix}${name}.`);
    if (entry.items) yield* rows(entry.items, `${prefix}${name}[].`);
  }
}

function meaningOf({ description = '', ...about }: SchemaSummary): string {
  const aliases = about['x-quorate-aliases']?.map(alias => `\`${alias}\``).join(', ');
  const ignored = about['x-quorate-ignored'];
  return [
    description,
    ...(ignored === undefined ? [] : [`No effect: ${ignored}.`]),
    ...(aliases === undefined ? [] : [`Also called ${aliases}.`]),
  ].join(' ');
}

function table(head: readonly string[], lines: Iterable<readonly string[]>): string {
  const cellText = (cell: string) => cell.replaceAll('|', '\\|').replaceAll('\n', ' ');
  return [head, head.map(() => '---'), ...lines].map(cells => `| ${cells.map(cellText).join(' | ')} |`).join('\n');
}

/** Renders the properties of an object as a Markdown table. */
export const propertiesTable = (schema: SchemaSummary): string =>
  table(['name', 'type', 'default', 'meaning'], rows(schema, ''));

const kinds = {
  observe: 'It only reads, so it also runs in check mode.',
  converge: 'It is idempotent: it changes only what differs.',
  act: 'It makes a change each time it runs; check mode skips it.',
  control: 'It controls the run and contacts no host.',
} as const satisfies Record<Module['kind'], string>;

/** Renders the reference of a module as Markdown: description, parameters, result, examples. */
export function moduleReference(module: Module): string {
  const params: TSchema & SchemaSummary = module.params;
  const returns: TSchema & SchemaSummary = module.returns;
  // Ansible's modules describe their effect themselves.
  const effect = module.kind === 'act' && module.isOfAnsible ? '' : kinds[module.kind];
  const internal = module.isInternal ? 'It is an internal step of the shipped playbooks.' : '';
  const parts = [`## ${module.name}`, module.summary, internal, effect, module.description.trim()];
  const inputs = [...rows(params, '')];
  if (inputs.length > 0) parts.push('**Parameters**', table(['name', 'type', 'default', 'meaning'], inputs));
  const results = [...rows(returns, '')].map(([name, type, , meaning]) => [name, type, meaning] as const);
  if (results.length > 0) parts.push('**Result**', table(['name', 'type', 'meaning'], results));
  for (const { title, yaml } of module.examples) parts.push(`**${title}**`, `\`\`\`yaml\n${yaml.trim()}\n\`\`\``);
  return `${parts.filter(part => part !== '').join('\n\n')}\n`;
}

/** Renders the inputs of a playbook as a Markdown table; empty if it has none. */
export function inputsReference({ plays }: Playbook): string {
  const inputs = new Map(plays.flatMap(play => play.params).map(param => [param.name, param]));
  if (inputs.size === 0) return '';
  const lines = [...inputs.values()].map(param => [
    `\`${param.name}\``,
    `${describeType(param.schema)}${param.secret ? ', secret' : ''}`,
    defaultInWords(param),
    param.description ?? '',
  ]);
  return `**Inputs** (\`-e name=value\`)\n\n${table(['name', 'type', 'default', 'meaning'], lines)}\n`;
}

/** Formats an input's default value. A default that depends on other inputs is shown as its source text. */
function defaultInWords({ default: fallback }: Param): string {
  if (!fallback) return '**required**';
  const literal = literalValue(fallback);
  if (literal === undefined) return `\`${sourceText(fallback.span)}\``;
  const value = plainJson(literal);
  return value === null ? '' : `\`${JSON.stringify(value)}\``;
}
