import { hasErrors } from '../../core/diagnostic.ts';
import type { IncludedVars } from '../../core/plan.ts';
import type { Span } from '../../core/source.ts';
import { warnOfWords } from '../inventory/vars-file.ts';
import { parseVars, type Vars } from '../syntax/parse-values.ts';
import { parseYaml } from '../syntax/yaml.ts';
import { mapTemplate, type TypedTemplate } from '../templates/template.ts';
import { anything } from '../types/types.ts';
import type { Analysis } from './analysis.ts';
import { foldersBeside, mayBeMade, pathsOf } from './local-files.ts';
import type { Layer, Named } from './names/layers.ts';
import type { Names } from './names/names.ts';
import { canBeMissing, findText, namesIn } from './rendered-template.ts';
import { type FileChoice, filesInFolder } from './vars-folder.ts';
import { whenReached } from './when-reached.ts';

/** A task that gives names the values of a file. */
export interface Including {
  /** The parameter that names the file. */
  readonly name: TypedTemplate;
  /** The one name that is to have them all; undefined: each has its own. */
  readonly under: TypedTemplate | undefined;
  readonly folders: readonly string[];
  /** For a folder: which of its files are read. */
  readonly choice?: FileChoice;
}

/**
 * The vars of the files that a task may name, by that name. The files are part of the playbook: they are read and checked with it, so
 * if it is known before the run which it is, or one of a few. Later tasks see their names.
 */
export function analyzeIncludedVars(
  analysis: Analysis,
  { name, under, folders, choice }: Including,
  names: Names,
): IncludedVars {
  const type = names.check(name);
  const single = under && oneName(analysis, under);
  const read = (into: Analysis, file: string): Vars | undefined => {
    const vars = choice
      ? varsInFolder(into, file, { folders, choice, span: name.span })
      : varsIn(into, file, folders, name.span);
    return vars && single !== undefined ? new Map([[single, mapTemplate([...vars], name.span)]]) : vars;
  };
  const files = name.literal ? writtenName(name) : namesIn(type);
  if (
    files === undefined ||
    (!choice && canBeMissing(analysis, names, files, foldersBeside(folders, 'vars'), name.span))
  ) {
    // Any name may be in it.
    analysis.lacksNames = true;
    analysis.readsLater = true;
    return new LateVars(file => whenReached(analysis, own => read(own, file)) ?? new Map());
  }
  const found = new Map<string, Vars>();
  for (const file of files) {
    if (isMadeLater(analysis, file, folders, name.span)) {
      analysis.lacksNames = true;
      return new LateVars(late => {
        for (const path of pathsOf(late, foldersBeside(folders, 'vars'))) analysis.files.forget?.(path);
        return whenReached(analysis, own => read(own, late)) ?? new Map();
      });
    }
    const vars = read(analysis, file);
    if (vars) found.set(file, vars);
    else analysis.lacksNames = true;
  }
  names.include(layerOf([...found.values()]));
  return found;
}

/** True for a file that is not there yet, and that an earlier task may write. */
function isMadeLater({ files }: Analysis, name: string, folders: readonly string[], span: Span): boolean {
  const paths = pathsOf(name, foldersBeside(folders, 'vars'));
  return paths.every(path => files.text(path) === undefined) && mayBeMade({ name, span }, files);
}

/** The variables of files whose names are only known when the task runs. */
class LateVars extends Map<string, Vars> {
  readonly #read: (file: string) => Vars;

  constructor(read: (file: string) => Vars) {
    super();
    this.#read = read;
  }

  override get(file: string): Vars {
    const vars = super.get(file) ?? this.#read(file);
    this.set(file, vars);
    return vars;
  }
}

/** What is no text is found by the module's schema. */
function writtenName(name: TypedTemplate): readonly string[] {
  const value = name.render({ get: () => undefined });
  return typeof value === 'string' ? [value] : [];
}

function oneName(analysis: Analysis, under: TypedTemplate): string | undefined {
  if (under.literal) return String(under.render({ get: () => undefined }));
  analysis.error('invalid-value', under.span, '`name` must be written out', {
    hint: 'its name is checked before the run',
  });
  return undefined;
}

/** The variables of the files in a folder; of equal names, those of the last file count. */
function varsInFolder(
  analysis: Analysis,
  folder: string,
  { folders, choice, span }: { readonly folders: readonly string[]; readonly choice: FileChoice; readonly span: Span },
): Vars | undefined {
  const paths = pathsOf(folder, foldersBeside(folders, 'vars'));
  const found = paths.find(path => (analysis.files.namesIn?.(path) ?? []).length > 0);
  if (found === undefined) {
    analysis.missing(
      span,
      paths,
      `there is no folder ${folder} with files`,
      `it was looked for as ${paths.join(', ')}`,
    );
    return undefined;
  }
  const files = filesInFolder(analysis.files, found, choice);
  return new Map(files.flatMap(file => [...(varsIn(analysis, file, [''], span) ?? [])]));
}

function varsIn(analysis: Analysis, file: string, folders: readonly string[], span: Span): Vars | undefined {
  const source = findText(analysis, file, foldersBeside(folders, 'vars'), { span, what: 'file of vars' });
  if (!source) return undefined;
  const { value, diagnostics } = parseYaml(source);
  analysis.report(...diagnostics);
  if (!value) return hasErrors(diagnostics) ? undefined : new Map();
  warnOfWords(value, analysis);
  return parseVars(analysis, value, 'a file of vars');
}

/** Of several files, which it is and so what it has is not known. */
function layerOf(files: readonly ReadonlyMap<string, TypedTemplate>[]): Layer {
  const [only] = files;
  if (files.length === 1 && only) return only;
  return new Map(files.flatMap(vars => [...vars.keys()].map((name): [string, Named] => [name, anything])));
}
