import { posix } from 'node:path';
import { withDoubt } from '../../core/diagnostic.ts';
import { Failure } from '../../core/failure.ts';
import { INVALID_IN_YAML, whyUnreadable } from '../../core/limits/unreadable.ts';
import type { Module } from '../../core/module.ts';
import type { Span } from '../../core/source.ts';
import { literalValue } from '../../core/template.ts';
import { Unknown } from '../../core/value.ts';
import { entry, type MapNode, type Node } from '../syntax/document.ts';
import { type Markers, markerNames } from '../syntax/expressions/statements/markers.ts';
import { bindMachine, mayLookUp } from '../syntax/parse-values.ts';
import { createTemplate, type TypedTemplate } from '../templates/typed-template.ts';
import { stringType, stringValuesOf, type Type } from '../types/types.ts';
import type { Analysis } from './analysis.ts';
import { anyNames, runToCheck } from './expressions/checked.ts';
import { foldersBeside, pathsOf } from './local-files.ts';
import type { Names } from './names/names.ts';
import { chosenTemplate, compileTemplateFile } from './template-file.ts';
import { analyzeAtRunTime } from './when-reached.ts';

/** The maximum number of candidate template files that are checked for one task. */
const most = 50;

/** The parameters of a task whose module writes a rendered template. */
export interface Rendering {
  readonly module: Module;
  readonly rendered: NonNullable<Module['rendered']>;
  readonly map: MapNode;
  /** The parameter that names the template file. `type` is its inferred type. */
  readonly name: TypedTemplate;
  readonly type: Type;
  /** The path of the file that the task writes. */
  readonly dest: TypedTemplate | undefined;
  readonly folders: readonly string[];
}

/**
 * Compiles the template file that a task names. If the candidates are known before the run, they are read and checked
 * with the playbook.
 */
export function analyzeRendered(analysis: Analysis, rendering: Rendering, names: Names): TypedTemplate {
  const { map, rendered, name, type, folders, dest } = rendering;
  const given = entry(map, rendered.into);
  if (given) {
    analysis.error(
      'unknown-parameter',
      given.keySpan,
      `${rendering.module.name} has no parameter \`${rendered.into}\``,
      {
        hint: 'a content is written by `copy`',
      },
    );
  }
  const files = namesIn(type);
  const whiteSpace = {
    trimBlocks: switchOf(analysis, map, 'trim_blocks', true),
    lstripBlocks: switchOf(analysis, map, 'lstrip_blocks', false),
  };
  const markers = markersIn(map);
  const compile = (into: Analysis, file: string): TypedTemplate | undefined => {
    const what = { span: name.span, what: 'template' };
    const source = findText(into, file, foldersBeside(folders, 'templates'), what);
    if (!source) return undefined;
    const beside = [...foldersBeside(folders, 'templates'), posix.dirname(source.name)];
    const isThere = (other: string) => pathsOf(other, beside).some(path => into.files.text(path) !== undefined);
    const findOther = (other: string, isQuiet: boolean) =>
      isQuiet && !isThere(other) ? undefined : findText(into, other, beside, what);
    const { value, diagnostics } = compileTemplateFile(source, { whiteSpace, markers }, findOther, {
      name: file,
      dest,
    });
    into.report(...diagnostics);
    return value && mayLookUp(source.text) ? bindMachine(into, value) : value;
  };
  if (files === undefined || canBeMissing(analysis, names, files, foldersBeside(folders, 'templates'), name.span)) {
    analysis.readsLater = true;
    return lateTemplate(name, file => analyzeAtRunTime(analysis, own => checkedAlone(own, compile(own, file))));
  }
  const templates = new Map<string, TypedTemplate>();
  for (const file of files) {
    const template = analysis.inScope(() => {
      // Only one of the templates is rendered.
      analysis.mayBeSkipped ||= files.length > 1;
      const compiled = compile(analysis, file);
      if (compiled) names.check(compiled);
      return compiled;
    });
    if (template) templates.set(file, template);
  }
  const [only] = templates.values();
  return only && files.length === 1 ? only : chosenTemplate(name, templates);
}

/** Returns the task's `mode`, in which `preserve` stands for the mode of the template file. */
export function withPreservedMode(
  { machine }: Analysis,
  mode: TypedTemplate,
  { name, folders }: Pick<Rendering, 'name' | 'folders'>,
): TypedTemplate {
  if (mode.literal && literalValue(mode) !== 'preserve') return mode;
  return createTemplate({
    span: mode.span,
    render: scope => {
      const wanted = mode.render(scope);
      if (wanted !== 'preserve') return wanted;
      const file = name.render(scope);
      if (file instanceof Unknown) return file;
      const found = pathsOf(String(file), foldersBeside(folders, 'templates')).map(path => machine?.look(path));
      const preserved = found.find(one => one?.kind === 'file')?.mode;
      if (preserved !== undefined) return preserved;
      throw new Failure('file-not-found', `the mode of the template ${file} cannot be read`, { span: mode.span });
    },
    check: types => mode.check(types),
  });
}

/** Returns a template that compiles and renders a file whose name is known only when the task runs. */
function lateTemplate(name: TypedTemplate, compile: (file: string) => TypedTemplate | undefined): TypedTemplate {
  const compiled = new Map<string, TypedTemplate | undefined>();
  return createTemplate({
    span: name.span,
    render: scope => {
      const file = name.render(scope);
      if (file instanceof Unknown) return file;
      const path = String(file);
      if (!compiled.has(path)) compiled.set(path, compile(path));
      return compiled.get(path)?.render(scope) ?? '';
    },
    check: () => runToCheck(stringType),
  });
}

/** Checks a template without its variable scope, reporting only errors that do not depend on variables. */
function checkedAlone(analysis: Analysis, template: TypedTemplate | undefined): TypedTemplate | undefined {
  analysis.report(...(template?.check(anyNames).diagnostics ?? []));
  return template;
}

/** Returns the file names that a type allows, or undefined if they are unknown or too many. */
export function namesIn(type: Type): readonly string[] | undefined {
  const values = stringValuesOf(type);
  return values && values.length <= most ? values : undefined;
}

/** Warns and returns true if one of the files is missing, and its task may never run or may fail. */
export function canBeMissing(
  analysis: Analysis,
  names: Names,
  files: readonly string[],
  folders: readonly string[],
  span: Span,
): boolean {
  if (!names.isOptional && !analysis.isFailureHandled) return false;
  const missing = files.find(file => pathsOf(file, folders).every(path => analysis.files.text(path) === undefined));
  if (missing === undefined) return false;
  analysis.warning('file-not-found', span, `there is no file ${missing} that can be read`, {
    hint: 'the task fails if the missing file is needed',
    doubt: analysis.isFailureHandled ? undefined : 'not-checked',
    absent: { kind: 'file', name: missing },
  });
  return true;
}

/** Reads the first file of that name in the search folders. */
export function findText(
  analysis: Analysis,
  file: string,
  folders: readonly string[],
  { span, what, isYaml = false }: { readonly span: Span; readonly what: string; readonly isYaml?: boolean },
) {
  const paths = pathsOf(file, folders);
  for (const path of paths) {
    const text = analysis.files.text(path);
    if (text === undefined) continue;
    const source = { name: path, text, namedAt: span };
    const fault = whyUnreadable(source);
    if (!fault) return source;
    // Ansible reads files of any size, and templates with any character.
    analysis.report(isYaml && INVALID_IN_YAML.test(text) ? fault : withDoubt(fault, 'unsupported'));
    return undefined;
  }
  const hint = `quorate looked for ${paths.join(', ')}`;
  analysis.missing(span, paths, `there is no ${what} ${file} that can be read`, {
    hint,
    absent: { kind: 'file', name: file },
  });
  return undefined;
}

/** Reads the Jinja delimiters. They must be literals, because they affect how the template is parsed. */
function markersIn(map: MapNode): Markers {
  const given = markerNames.flatMap(name => {
    const node = entry(map, name)?.value;
    return node?.kind === 'scalar' && typeof node.value === 'string' ? [[name, node.value] as const] : [];
  });
  return Object.fromEntries(given);
}

/** Reads a whitespace option. It must be a literal, because it affects how the template is parsed. */
function switchOf(analysis: Analysis, map: MapNode, key: string, usual: boolean): boolean {
  const node: Node | undefined = entry(map, key)?.value;
  if (!node) return usual;
  if (node.kind === 'scalar' && typeof node.value === 'boolean') return node.value;
  // The module's schema reports other non-boolean values.
  if (node.kind === 'scalar' && typeof node.value === 'string' && node.value.includes('{{')) {
    analysis.error('invalid-value', node.span, `\`${key}\` must be known before the run`, {
      hint: 'write true or false',
      doubt: 'unsupported',
    });
  }
  return usual;
}
