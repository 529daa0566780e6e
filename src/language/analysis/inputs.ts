import type { Diagnostic } from '../../core/diagnostic.ts';
import { Failure } from '../../core/failure.ts';
import type { Inventory } from '../../core/inventory.ts';
import type { Source, Span } from '../../core/source.ts';
import { literalValue, type Scope } from '../../core/template.ts';
import type { Json, Value } from '../../core/value.ts';
import { didYouMean } from '../hints/did-you-mean.ts';
import { howToWrite, type NodeOptions, nodesOf, type TypedValue } from '../inventory/node-inputs.ts';
import { plainJson } from '../runtime/numbers.ts';
import { faultOf, fromText, namesNodes } from '../schemas/param-schema.ts';
import type { CheckedPlay, Param } from './checked-play.ts';

/** The values passed with `-e`, as command-line strings, JSON or a file. `source` is the text that the user typed. */
export interface Inputs {
  readonly source: Source;
  readonly values: Readonly<Record<string, Json>>;
  /**
   * The YAML source of inputs whose meaning `values` cannot fully represent, such as `no`, `8.0` or expressions. Only
   * playbooks without params use it.
   */
  readonly written?: Readonly<Record<string, string>>;
  /** The values of `-e` that name a file, with their `@`. */
  readonly files?: readonly string[];
  /** For each input that comes from one of these files, that file. */
  readonly fileOf?: Readonly<Record<string, string>>;
  /** True if the inputs come from a journal. A node that has since left the inventory must not prevent the resume. */
  readonly isRecorded?: true;
}

/** Creates a scope that holds only these values. */
export function scopeOf(values: ReadonlyMap<string, Value>): Scope {
  return { get: name => values.get(name) };
}

/**
 * Masks the values of secret params in the inputs' source text, and those of unknown names, which may be misspelled
 * secrets.
 */
export function withoutSecrets(plays: readonly CheckedPlay[], inputs: Inputs): Inputs {
  let masked: string | undefined;
  const source = {
    ...inputs.source,
    // Only a diagnostic reads it, and masking takes seconds for a file with thousands of values.
    get text(): string {
      masked ??= maskedText(plays, inputs);
      return masked;
    },
  };
  return { ...inputs, source };
}

function maskedText(plays: readonly CheckedPlay[], inputs: Inputs): string {
  const params = plays.flatMap(play => play.params);
  const plain = new Set(params.filter(p => !p.secret).map(p => p.name));
  let { text } = inputs.source;
  for (const [name, value] of Object.entries(inputs.values)) {
    if (plain.has(name) && !params.some(p => p.secret && p.name === name)) continue;
    for (const written of [String(value), JSON.stringify(value)]) {
      const given = new RegExp(
        `(?<![\\w.-])(${RegExp.escape(name)}["']?\\s*[=:]\\s*["']?)${RegExp.escape(written)}`,
        'g',
      );
      text = text.replace(given, (_all, before: string) => `${before}***`);
    }
  }
  return text;
}

/** Reports the inputs that no play declares. They are errors only if at least one play declares params. */
export function undeclaredInputs(plays: readonly CheckedPlay[], inputs: Inputs): readonly Diagnostic[] {
  const params = plays.flatMap(play => play.params);
  if (params.every(({ prompt }) => prompt !== undefined)) return [];
  const declared = new Set(params.map(param => param.name));
  return Object.keys(inputs.values)
    .filter(name => !declared.has(name))
    .map((name): Diagnostic => {
      const isVar = plays.some(play => play.vars.has(name) || play.fileVars.has(name));
      const known = declared.size > 0 ? `it takes ${[...declared].join(', ')}` : 'it takes no inputs';
      return {
        code: 'unknown-input',
        severity: 'error',
        message: `the playbook has no input \`${name}\``,
        span: spanOf(inputs, name),
        hint: isVar
          ? `it is one of the play's vars: to give it with -e, declare it in \`params:\``
          : (didYouMean(name, declared) ?? known),
      };
    });
}

/** Normalizes valid node inputs to their inventory names, so that the journal records which nodes were meant. */
export function withNodeNames(plays: readonly CheckedPlay[], inputs: Inputs, inventory: Inventory | undefined): Inputs {
  const params = plays.flatMap(play => play.params);
  const values = Object.entries(inputs.values).map(([name, given]) => {
    const param = params.find(one => one.name === name);
    if (!param || !namesNodes(param.schema)) return [name, given];
    const typed = typedValue(param, given, { inventory, isRecorded: inputs.isRecorded });
    if (!('value' in typed)) return [name, given];
    return [name, typeof given === 'string' ? [typed.value].flat().join(',') : typed.value];
  });
  return { ...inputs, values: Object.fromEntries(values) };
}

/**
 * Resolves a play's params from inputs and defaults, with diagnostics. Strings are parsed by param type, and nodes are
 * looked up in the inventory.
 */
export function inputsOf(
  play: Pick<CheckedPlay, 'params'>,
  inputs: Inputs,
  inventory?: Inventory,
): { values: ReadonlyMap<string, Json>; diagnostics: readonly Diagnostic[] } {
  const values = new Map<string, Json>();
  const diagnostics: Diagnostic[] = [];
  for (const param of play.params) {
    const given = Object.hasOwn(inputs.values, param.name) ? inputs.values[param.name] : undefined;
    const result =
      given === undefined ? fromDefault(param, values, inventory) : fromInput(param, given, inputs, inventory);
    if ('value' in result) values.set(param.name, result.value);
    else if (result.diagnostic) diagnostics.push(result.diagnostic);
  }
  return { values, diagnostics };
}

type Result = { readonly value: Json } | { readonly diagnostic?: Diagnostic };

/** Converts an input to the param's type, or returns why it is invalid. */
export function typedValue(param: Param, given: Json, options: NodeOptions): TypedValue {
  if (given === null && literalValue(param.default) === null) return { value: null };
  const read = readValue(param, given, options);
  const fault = 'value' in read ? faultOf(param.schema, read.value) : undefined;
  return fault === undefined ? read : { fault };
}

function readValue(param: Param, given: Json, options: NodeOptions): TypedValue {
  const texts = [given].flat();
  if (namesNodes(param.schema) && texts.every(text => typeof text === 'string')) return nodesOf(param, texts, options);
  return { value: typeof given === 'string' && !param.prompt ? fromText(param.schema, given) : given };
}

function fromInput(param: Param, given: Json, inputs: Inputs, inventory: Inventory | undefined): Result {
  const typed = typedValue(param, given, { inventory, isRecorded: inputs.isRecorded });
  if ('value' in typed) return typed;
  const about = param.description === undefined ? undefined : `${param.name}: ${param.description}`;
  const spelling = param.secret ? undefined : typed.hint;
  const hint = spelling ?? about;
  return {
    diagnostic: {
      code: typed.isUnknownNode ? 'unknown-node' : 'invalid-input',
      severity: 'error',
      message: `the input \`${param.name}\` ${told(param, typed.fault)}`,
      span: spanOf(inputs, param.name),
      related: showsSecret(param) || spelling ? undefined : [{ span: param.span, message: 'declared here' }],
      hint,
    },
  };
}

/** Returns the error text, or a generic one for a secret, whose value must never be shown. */
function told(param: Param, fault: string): string {
  return param.secret ? 'does not match its schema' : fault;
}

/** True if quoting the param's declaration could reveal a secret default on the same line. */
function showsSecret(param: Param): boolean {
  return param.secret && param.default !== undefined && literalValue(param.default) !== null;
}

/** True for an input that the play takes from `common_params`. */
export const isCommon = (param: Param): boolean =>
  param.default?.span.source.name.endsWith('common/params.yml') === true;

function fromDefault(param: Param, earlier: ReadonlyMap<string, Json>, inventory: Inventory | undefined): Result {
  if (!param.default) {
    const about = param.description === undefined ? '' : ` (${param.description})`;
    return {
      diagnostic: {
        code: 'missing-input',
        severity: 'error',
        message: `the input \`${param.name}\` was not given${about}`,
        span: param.span,
        hint: namesNodes(param.schema)
          ? `give it with -e, ${howToWrite(param, inventory)}`
          : `give it with -e ${param.name}=…`,
      },
    };
  }
  const ofSite = { ...inventory?.clusters?.[0]?.directories, ...inventory?.siteDefaults?.values };
  const preset = isCommon(param) ? new Map(Object.entries(ofSite)).get(param.name) : undefined;
  if (preset !== undefined) return { value: preset };
  // The default depends on a missing input, which is already reported.
  if (param.default.uses().some(use => !use.tolerant && !earlier.has(use.name))) return {};
  try {
    const value = plainJson(param.default.render(scopeOf(earlier)));
    const fault = value === null ? undefined : faultOf(param.schema, value);
    if (!fault) return { value };
    return {
      diagnostic: {
        code: 'invalid-input',
        severity: 'error',
        message: `the default of \`${param.name}\` ${told(param, fault)}`,
        span: param.default.span,
      },
    };
  } catch (e) {
    if (!(e instanceof Failure)) throw e;
    return { diagnostic: { code: e.code, severity: 'error', message: e.message, span: e.span ?? param.default.span } };
  }
}

/** Locates an input in the text that the user typed. */
function spanOf({ source }: Inputs, name: string): Span {
  const at = source.text.search(new RegExp(`(?<![\\w.-])${RegExp.escape(name)}(?=["']?\\s*[=:])`));
  return at < 0 ? { source, start: 0, end: source.text.length } : { source, start: at, end: at + name.length };
}
