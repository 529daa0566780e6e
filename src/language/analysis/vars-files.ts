import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import { unlessFailure } from '../../core/limits/or-nothing.ts';
import { OutOfTime, withinTime } from '../../core/limits/time-limit.ts';
import type { LateVarsFile } from '../../core/plan.ts';
import { sourceText } from '../../core/source.ts';
import { mergedTemplate, type NameUse } from '../../core/template.ts';
import { type Json, unknownIn } from '../../core/value.ts';
import { warnOfBooleanWords } from '../inventory/vars-file.ts';
import type { Node } from '../syntax/document.ts';
import { type Files, includedPath } from '../syntax/files.ts';
import { Findings } from '../syntax/findings.ts';
import { mayLookUp, type Parser, parseTemplate, type Vars } from '../syntax/parse-values.ts';
import { varsIn } from '../syntax/parsed-files.ts';
import type { TypedTemplate } from '../templates/template.ts';
import { anything, stringType } from '../types/types.ts';
import type { Analysis } from './analysis.ts';
import type { Param } from './checked-play.ts';
import { type Context, checkTemplate } from './context.ts';
import { type Inputs, inputsOf, scopeOf } from './inputs.ts';
import type { Layer, VariableDefinition } from './names/layers.ts';
import { analyzeAtRunTime } from './when-reached.ts';

/** The params and inputs needed to resolve the file names in `vars_files`. */
interface Naming {
  readonly params: readonly Param[];
  /** The `-e` values. Lint has none, so a file name that depends on a param has several candidates or is unknown. */
  readonly inputs: Inputs | undefined;
}

/** The maximum number of file names that lint expands one template to. */
const MAX_NAMES = 100;

/** The variables from a play's `vars_files`. */
export interface FileVars {
  readonly vars: Vars;
  /** The files whose names depend on a host. */
  readonly late: readonly LateVarsFile[];
  /** The variables that the files define or may define. */
  readonly names: Layer;
  /** True if one of the files is unknown before the run, so that any variable may be defined. */
  readonly isOpen: boolean;
}

/** Reads the variables from a play's `vars_files`, and reports problems with the file names and the files. */
export function varsOfFiles(context: Context, from: string, node: Node | undefined, naming: Naming): FileVars {
  const { analysis } = context;
  const { files } = analysis;
  const vars = new Map<string, TypedTemplate>();
  const maybe = new Map<string, VariableDefinition>();
  const late: LateVarsFile[] = [];
  /** For each file that is read only during the run, the variables that later files override. */
  const replaced: Set<string>[] = [];
  let isOpen = false;
  for (const item of node ? itemsOf(node, analysis) : []) {
    if (!isNamed(item, context)) {
      isOpen = true;
      continue;
    }
    if (dependsOnHost(item, naming)) {
      const later = new Set<string>();
      replaced.push(later);
      analysis.readsLater = true;
      late.push(lateFile(analysis, item, from, later));
      isOpen = true;
      continue;
    }
    const named = namesOf(item, naming);
    const found = named.map(({ names, isSure }) => ({ isSure, paths: existing(files, from, names) }));
    const sure = found.every(({ isSure }) => isSure);
    const first = found.flatMap(({ paths }) => paths)[0];
    const isMissing = sure && first === undefined;
    if (isMissing) missing(analysis, item, from, named);
    // An unknown or missing file may define any variable, so do not report those as undefined too.
    isOpen ||= isMissing || named.some(one => one.isOpen);
    const onlyFirst = first === undefined ? [] : [first];
    const chosen = sure ? onlyFirst : found.flatMap(({ paths }) => paths);
    if (!sure) reportMissing(analysis, item, from, named, files);
    for (const path of chosen) {
      for (const [name, template] of varsOfFile(analysis, path)) {
        const earlier = analysis.machine?.mergesMaps ? vars.get(name) : undefined;
        if (sure) vars.set(name, earlier ? mergedTemplate(earlier, template) : template);
        for (const names of replaced) names.add(name);
        maybe.set(name, sure ? template : anything);
      }
    }
  }
  return { vars, late, names: maybe, isOpen };
}

const templatesOf = (item: Node, parser: Parser = new Findings()): readonly TypedTemplate[] =>
  (item.kind === 'list' ? item.items : [item]).map(text => parseTemplate(parser, text));

/** True if the file name in a `vars_files` item depends on anything other than params. */
function dependsOnHost(item: Node, { params }: Naming): boolean {
  const isParam = ({ name }: NameUse) => params.some(param => param.name === name);
  return templatesOf(item).some(template => !template.uses().every(isParam) || mayLookUp(sourceText(template.span)));
}

/**
 * Defers reading a `vars_files` item until the run. As in Ansible, it is skipped while its name is undefined, because
 * the facts that it needs may not be gathered yet.
 */
function lateFile(analysis: Analysis, item: Node, from: string, replaced: ReadonlySet<string>): LateVarsFile {
  const templates = templatesOf(item, analysis);
  const known = new Map<string, Vars>();
  const read = (own: Analysis, names: readonly string[]): Vars => {
    const [path] = existing(own.files, from, names);
    if (path === undefined) missing(own, item, from, [{ names, isSure: true, isOpen: false }]);
    return new Map(path === undefined ? [] : [...varsOfFile(own, path)].filter(([name]) => !replaced.has(name)));
  };
  return scope => {
    const values = unlessFailure(() => templates.map(template => template.render(scope)));
    if (!values || unknownIn(values)) return new Map();
    const names = values.map(String);
    return known.getOrInsertComputed(names.join('\n'), () => analyzeAtRunTime(analysis, own => read(own, names)));
  };
}

function varsOfFile(analysis: Analysis, path: string): Vars {
  const file = varsIn(analysis.files, path);
  analysis.report(...(file?.diagnostics ?? []));
  if (file?.node) warnOfBooleanWords(file.node, analysis);
  return file?.tree ?? new Map();
}

/** Returns the candidate paths of a vars file. As in Ansible, `vars/` beside the playbook `from` is searched first. */
function pathsOf(from: string, name: string): readonly string[] {
  return posix.isAbsolute(name) ? [name] : [includedPath(from, posix.join('vars', name)), includedPath(from, name)];
}

function existing(files: Files, from: string, names: readonly string[]): readonly string[] {
  return names.flatMap(name => pathsOf(from, name).find(path => files.get(path) !== undefined) ?? []);
}

function missing(analysis: Analysis, item: Node, from: string, named: readonly Names[]): void {
  const names = named.flatMap(one => one.names);
  const paths = names.flatMap(name => pathsOf(from, name));
  if (names.length === 0) return;
  const hint = `quorate looked for ${paths.join(', ')}`;
  analysis.missing(item.span, paths, `there is no file ${names.join(', nor ')} that can be read`, {
    hint,
    absent: { kind: 'file', name: names[0] ?? '', content: 'variables' },
  });
}

/** In lint, reports each possible param value for which the file is missing. */
function reportMissing(analysis: Analysis, item: Node, from: string, named: readonly Names[], files: Files): void {
  const [only, ...others] = named;
  if (!only || others.length > 0 || only.isOpen) return;
  for (const name of only.names.filter(one => existing(files, from, [one]).length === 0)) {
    missing(analysis, item, from, [{ ...only, names: [name] }]);
  }
}

/** The file names that a template may render to. */
interface Names {
  readonly names: readonly string[];
  /** True if the name is certain, or cannot be rendered, which is reported elsewhere. */
  readonly isSure: boolean;
  /** True if names other than those listed are possible. */
  readonly isOpen: boolean;
}

function namesOf(item: Node, naming: Naming): readonly Names[] {
  return templatesOf(item).map(template => namesIn(template, naming));
}

/** The time limit for rendering a file name, far more than any non-pathological template needs. */
const NAME_MS = 1000;

function namesIn(template: TypedTemplate, { params, inputs }: Naming): Names {
  const open: Names = { names: [], isSure: false, isOpen: true };
  if (template.literal) return rendered(template, [new Map()]) ?? open;
  if (inputs) return rendered(template, [inputsOf({ params }, inputs).values]) ?? { ...open, isSure: true };
  let scopes: ReadonlyMap<string, Json>[] = [new Map()];
  for (const name of new Set(template.uses().map(use => use.name))) {
    const values = params.find(param => param.name === name)?.schema.enum;
    if (!Array.isArray(values) || scopes.length * values.length > MAX_NAMES) return open;
    scopes = scopes.flatMap(scope => values.map(value => new Map([...scope, [name, value]])));
  }
  return rendered(template, scopes) ?? open;
}

function rendered(template: TypedTemplate, scopes: readonly ReadonlyMap<string, Json>[]): Names | undefined {
  try {
    const render = () => scopes.map(scope => template.render(scopeOf(scope)));
    const values = template.literal ? render() : withinTime(NAME_MS, render);
    const names = values.filter(value => typeof value === 'string');
    // The type check reports values that are not strings.
    return names.length < values.length ? undefined : { names, isSure: names.length === 1, isOpen: false };
  } catch (error) {
    if (error instanceof Failure || error instanceof OutOfTime) return undefined;
    throw error;
  }
}

/**
 * Validates a `vars_files` item: a file name, or a list of names of which the first existing one is used. Names may
 * contain expressions.
 */
function isNamed(item: Node, context: Context): boolean {
  const { analysis } = context;
  const texts = item.kind === 'list' ? item.items : [item];
  const wrong = texts.find(text => text.kind !== 'scalar' || typeof text.value !== 'string' || text.value === '');
  if (wrong) {
    analysis.invalid(wrong, 'an item of `vars_files`', 'the name of a file, or a list of names');
    return false;
  }
  for (const template of templatesOf(item, analysis))
    checkTemplate(context, template, stringType, 'the name of a file');
  return true;
}

function itemsOf(node: Node, analysis: Analysis): readonly Node[] {
  if (node.kind === 'list') return node.items;
  if (node.kind === 'map') analysis.invalid(node, '`vars_files`', 'a list of names of files');
  return node.kind === 'scalar' && node.value !== null ? [node] : [];
}
