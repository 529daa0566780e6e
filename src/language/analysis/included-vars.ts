import { hasErrors } from '../../core/diagnostic.ts';
import type { IncludedVars } from '../../core/plan.ts';
import type { Span } from '../../core/source.ts';
import { literalValue, type Scope } from '../../core/template.ts';
import { OMIT } from '../../core/value.ts';
import { warnOfBooleanWords } from '../inventory/vars-file.ts';
import { parseVars, type Vars, type VarsPlace } from '../syntax/parse-values.ts';
import { parseYaml } from '../syntax/yaml.ts';
import { mapTemplate, type TypedTemplate } from '../templates/template.ts';
import { anything } from '../types/types.ts';
import type { Analysis } from './analysis.ts';
import { foldersBeside, mayBeCreated, pathsOf } from './local-files.ts';
import type { Layer, VariableDefinition } from './names/layers.ts';
import type { Names } from './names/names.ts';
import { canBeMissing, findText, namesIn } from './rendered-template.ts';
import { choiceOfFiles, FILE_SELECTION_PARAMS, type FileChoice, filesInFolder } from './vars-folder.ts';
import { analyzeAtRunTime } from './when-reached.ts';

/** A task that loads variables from a file. */
export interface IncludeVarsTask {
  /** The parameter that names the file. */
  readonly name: TypedTemplate;
  /** The variable that receives all values as a map. If undefined, each becomes its own variable. */
  readonly under: TypedTemplate | undefined;
  readonly folders: readonly string[];
  /** The task parameters that select which files to load. They are set only if the task names a folder. */
  readonly choosing: ReadonlyMap<string, TypedTemplate> | undefined;
}

/** How the files of a task are found and parsed. */
interface Reading {
  readonly folders: readonly string[];
  readonly span: Span;
  readonly place: VarsPlace;
}

const NO_NAMES: Scope = { get: () => undefined };

/**
 * Analyzes the variable files that a task may load. If the candidates are known before the run, they are checked with
 * the playbook and later tasks see their names. Otherwise they are read when the task runs.
 */
export function analyzeIncludedVars(analysis: Analysis, including: IncludeVarsTask, names: Names): IncludedVars {
  const { name, folders, choosing } = including;
  const type = names.check(name);
  const files = name.literal ? writtenName(name) : namesIn(type);
  if (
    files === undefined ||
    optionsOf(including).some(option => option && !option.literal) ||
    (!choosing && canBeMissing(analysis, names, files, foldersBeside(folders, 'vars'), name.span))
  ) {
    analysis.readsLater = true;
    return readLater(analysis, including);
  }
  const found = new Map<string, Vars>();
  for (const file of files) {
    if (isMadeLater(analysis, file, folders, name.span)) {
      return readLater(analysis, including, late => {
        for (const path of pathsOf(late, foldersBeside(folders, 'vars'))) analysis.files.forget?.(path);
      });
    }
    const vars = read(analysis, including, file, NO_NAMES);
    if (vars) found.set(file, vars);
    else analysis.lacksNames = true;
  }
  const layer = layerOf([...found.values()]);
  names.include(layer);
  return { from: file => found.get(file) ?? new Map(), names: [...layer.keys()] };
}

function read(analysis: Analysis, including: IncludeVarsTask, file: string, scope: Scope): Vars | undefined {
  const { name, under, folders, choosing } = including;
  const { span } = name;
  const single = under?.render(scope) ?? OMIT;
  const reading: Reading = { folders, span, place: single === OMIT ? 'file' : 'named-file' };
  const vars = choosing
    ? varsInFolder(analysis, file, choiceOfFiles(analysis, choosing, scope), reading)
    : varsIn(analysis, file, reading);
  return vars && single !== OMIT ? new Map([[String(single), mapTemplate([...vars], span)]]) : vars;
}

/**
 * Handles an `include_vars` whose files are known only at run time. The analysis must then assume that any variable may
 * be defined. The run reads each file once for each set of options.
 */
function readLater(
  analysis: Analysis,
  including: IncludeVarsTask,
  beforeReading?: (file: string) => void,
): IncludedVars {
  analysis.lacksNames = true;
  const known = new Map<string, Vars>();
  const names = new Set<string>();
  const from = (file: string, scope: Scope): Vars => {
    const key = JSON.stringify([file, ...optionsOf(including).map(option => option?.render(scope))]);
    const before = known.get(key);
    if (before) return before;
    beforeReading?.(file);
    const vars: Vars = analyzeAtRunTime(analysis, own => read(own, including, file, scope)) ?? new Map();
    known.set(key, vars);
    for (const name of vars.keys()) names.add(name);
    return vars;
  };
  return { from, names };
}

const optionsOf = ({ under, choosing }: IncludeVarsTask) => [
  under,
  ...FILE_SELECTION_PARAMS.map(option => choosing?.get(option)),
];

/** True for a file that is not there yet, and that an earlier task may write. */
function isMadeLater({ files }: Analysis, name: string, folders: readonly string[], span: Span): boolean {
  const paths = pathsOf(name, foldersBeside(folders, 'vars'));
  return paths.every(path => files.text(path) === undefined) && mayBeCreated({ name, span }, files);
}

/** Returns the literal file name. The module's schema reports values that are not strings. */
function writtenName(name: TypedTemplate): readonly string[] {
  const value = literalValue(name);
  return typeof value === 'string' ? [value] : [];
}

/** Reads the variables from the files in a folder. If several files define a variable, the last one wins. */
function varsInFolder(analysis: Analysis, folder: string, choice: FileChoice, reading: Reading): Vars | undefined {
  const { folders, span } = reading;
  const paths = pathsOf(folder, foldersBeside(folders, 'vars'));
  const found = paths.find(path => (analysis.files.namesIn?.(path) ?? []).length > 0);
  if (found === undefined) {
    analysis.missing(span, paths, `there is no folder ${folder} with files`, {
      hint: `quorate looked for ${paths.join(', ')}`,
      absent: { kind: 'file', name: folder, content: 'variables' },
    });
    return undefined;
  }
  const files = filesInFolder(analysis.files, found, choice);
  return new Map(files.flatMap(file => [...(varsIn(analysis, file, { ...reading, folders: [''] }) ?? [])]));
}

function varsIn(analysis: Analysis, file: string, { folders, span, place }: Reading): Vars | undefined {
  const source = findText(analysis, file, foldersBeside(folders, 'vars'), { span, what: 'file of vars', isYaml: true });
  if (!source) return undefined;
  const { value, diagnostics } = parseYaml(source);
  analysis.report(...diagnostics);
  if (!value) return hasErrors(diagnostics) ? undefined : new Map();
  warnOfBooleanWords(value, analysis);
  return parseVars(analysis, value, 'a file of vars', place);
}

/** Builds a layer from the candidate files. With several candidates, the variables' types are unknown. */
function layerOf(files: readonly ReadonlyMap<string, TypedTemplate>[]): Layer {
  const [only] = files;
  if (files.length === 1 && only) return only;
  return new Map(files.flatMap(vars => [...vars.keys()].map((name): [string, VariableDefinition] => [name, anything])));
}
