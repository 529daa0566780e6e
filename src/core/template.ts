import type { Span } from './source.ts';
import { mergedMaps, type Value, type ValueMap } from './value.ts';

/**
 * Resolves the names in an expression. `undefined` means that the name is undefined, which is an error unless tested
 * for.
 */
export interface Scope {
  get(name: string): Value | undefined;
  /** Lists the variable names, for callers that search among them. */
  names?(): Iterable<string>;
  /** True while the value of this variable is being evaluated. */
  isEvaluating?(name: string): boolean;
  /** Gives lookups access to the local machine. If it is absent, lookups find nothing. */
  readonly machine?: Machine | undefined;
  /** True if `machine`, or its absence, also applies to templates that were bound to one when they were read. */
  readonly overridesMachine?: boolean | undefined;
  /**
   * Called with each value that a filter, method or slice derives from another, because values derived from a secret
   * are secret.
   */
  readonly derived?: DerivationListener | undefined;
}

/** Returns a scope that resolves names with `get`, and keeps the machine, the listener and the names of `outer`. */
export function scopeWithin(outer: Scope, get: Scope['get']): Scope {
  return { get, machine: outer.machine, derived: outer.derived, names: () => outer.names?.() ?? [] };
}

export type DerivationListener = (from: Value, to: Value) => void;

/**
 * Gives lookups, filters and tests access to the machine that runs quorate. Paths are relative to the working
 * directory. Lint does not provide it, so expressions read no files and run no commands there.
 */
export interface Machine {
  /** Ansible's setting `ansible_managed`. */
  readonly managedText?: string | undefined;
  /** Ansible's setting `hash_behaviour = merge`. */
  readonly mergesMaps?: boolean;
  /** An environment variable; undefined if it is not set. With `isFromData`, the name may be part of a secret. */
  env(name: string, isFromData?: boolean): string | undefined;
  /** Reads the first of the paths that is a file, or returns undefined if none is. Throws Failure `invalid-value`. */
  text(paths: readonly string[]): string | undefined;
  /** Describes the file at a path, or returns undefined if there is none. */
  look(path: string): FoundFile | undefined;
  /** Returns the sorted paths that match a glob pattern, such as `conf.d/*.yml`. */
  glob(pattern: string): readonly string[];
  /** Runs a command in a shell, in `folder` if given, and returns its output. Throws Failure `evaluation-failed`. */
  run(command: string, folder?: string): string;
  /** Returns the text at a URL. Throws Failure `evaluation-failed`. */
  fetch(url: string, headers: Readonly<Record<string, string>>): string;
  /** Returns the current time in milliseconds since 1970. */
  now(): number;
  /**
   * The seed for random values that have none of their own. It is unique to a run, and stays the same across resumes.
   */
  readonly seed: string;
  /** Decrypts an Ansible Vault string. Returns undefined if no password fits. */
  openVault(text: string): string | undefined;
  /** Returns true for a string that `openVault` has decrypted. */
  wasEncrypted(text: string): boolean;
  /** Random bytes that nobody can guess, for salts and passwords. */
  secretBytes(count: number): Uint8Array;
  /** Writes a file that only its owner can read. Throws Failure. */
  save(path: string, text: string): void;
  /** Runs a filter, test or lookup of Ansible's that quorate does not have. Throws Failure `evaluation-failed`. */
  plugin(call: PluginCall): Value;
}

export interface PluginCall {
  readonly kind: 'filter' | 'test' | 'lookup';
  readonly name: string;
  /** The positional arguments. For a filter or a test, the first one is its input. */
  readonly positional: readonly Value[];
  readonly named: ReadonlyMap<string, Value>;
  /** Variables that the plugin can see. */
  readonly variables: ValueMap;
  /** The file that names the plugin. */
  readonly from: string;
}

export interface FoundFile {
  /** The absolute path. */
  readonly path: string;
  /** The file type after following links. Undefined for a dangling link. */
  readonly kind: 'file' | 'directory' | 'other' | undefined;
  readonly isLink: boolean;
  readonly isMount: boolean;
  /** The permissions in octal, after following links. */
  readonly mode?: string | undefined;
  /** The path with all links resolved. */
  readonly realPath: string;
}

/** A wildcard for an expression that could use any variable, because it computes the name at run time. */
export const EVERY_NAME = '*';

/** A template's use of a name, for the checks before the run. */
export interface NameUse {
  readonly name: string;
  readonly span: Span;
  /** True if the template handles an undefined name (`is defined`, `default(…)`). */
  readonly tolerant: boolean;
}

/**
 * A compiled playbook value: a literal, an expression, a string that contains expressions, or a list or map of these.
 */
export interface Template {
  readonly span: Span;
  /** True if the template contains no expression, so that `render` needs no scope. */
  readonly literal: boolean;
  /** A string as the playbook has it, with its expressions and without YAML's quotes. */
  readonly written?: string;
  /** Lists the variable names that the template uses, for checks of the whole plan. */
  uses(): readonly NameUse[];
  /** Returns the native value. Throws `Failure` with code `evaluation-failed` or `undefined-name`, and the span. */
  render(scope: Scope): Value;
  /** The items, if the value is a list. */
  readonly items?: readonly Template[];
  /** The entries, if the value is a map. */
  readonly entries?: readonly (readonly [string, Template])[];
  /** Renders the value with `part` in place of each expression. Absent if the whole value is a single expression. */
  outline?(part: (expression: Template) => Value): Value;
}

/** Returns the value of a template, or undefined if it contains expressions. */
export function literalValue(template: Template | undefined): Value | undefined {
  return template?.literal ? template.render({ get: () => undefined }) : undefined;
}

/** Like `literalValue`, but converts the value to a string. */
export function literalText(template: Template | undefined): string | undefined {
  return template?.literal ? String(literalValue(template)) : undefined;
}

export const isLiteralFalse = (template: Template | undefined): boolean => literalValue(template) === false;

/** The value of a variable that is set twice at one level, with Ansible's `hash_behaviour = merge`. */
export function mergedTemplate<T extends Template>(lower: Template, higher: T): T {
  return { ...higher, literal: false, render: (scope: Scope) => mergedMaps(lower.render(scope), higher.render(scope)) };
}

/** Returns a template whose value quorate computes itself. `span` is the place that errors name. */
export const computedTemplate = (span: Span, render: Template['render']): Template => ({
  span,
  literal: false,
  uses: () => [],
  render,
});
