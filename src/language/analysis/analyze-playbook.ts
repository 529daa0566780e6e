import { posix } from 'node:path';
import { type Diagnostic, hasErrors, type Outcome } from '../../core/diagnostic.ts';
import { Failure } from '../../core/failure.ts';
import type { Inventory } from '../../core/inventory.ts';
import type { Module } from '../../core/module.ts';
import type { Source, Span } from '../../core/source.ts';
import { EVERY_NAME } from '../../core/template.ts';
import type { Validators } from '../../core/validate.ts';
import type { Value } from '../../core/value.ts';
import { varsBeside } from '../inventory/vars-beside.ts';
import { type Located, startOf } from '../syntax/document.ts';
import {
  FileLoader,
  type FileSource,
  type Files,
  includedPath,
  isTasksFile,
  type VarsFolders,
} from '../syntax/files.ts';
import { Findings } from '../syntax/findings.ts';
import { type ParsedTree, playbookIn } from '../syntax/parsed-files.ts';
import type { PlaybookImport, PlaybookItem } from '../syntax/tree.ts';
import { hidesNames } from '../syntax/vault.ts';
import type { TypedTemplate } from '../templates/template.ts';
import { Analysis, ENTRY_WEIGHT, FACTS_MODULE } from './analysis.ts';
import { analyzePlay, type ImportContext, type PlaybookState, type PlayDefaults } from './analyze-play.ts';
import type { CheckedPlay } from './checked-play.ts';
import { anyNames } from './expressions/checked.ts';
import { IncludeWalker, type Visitor } from './include-walker.ts';
import { type Inputs, scopeOf } from './inputs.ts';
import { type IsOutside, type KindOf, mayBeCreated, whyNoFile } from './local-files.ts';
import { type Awaitable, whenReady } from './modules/awaitable.ts';
import { type Finders, loadCustomModules } from './modules/custom-modules.ts';
import { type GatheringPolicy, withFactsTask } from './modules/facts-task.ts';
import { noResults } from './names/task-results.ts';
import { warnOfUnused } from './names/unused-names.ts';
import type { TaskSequences } from './occurrences/task-order.ts';

/** A playbook that is checked as far as possible without hosts and inputs. */
export interface Playbook {
  readonly source: Source;
  readonly plays: readonly CheckedPlay[];
  /** Returns the playbook's tasks in execution order. */
  sequences(): TaskSequences;
}

/** The outcome of an analysis, with what lint needs even if there are errors. */
export interface AnalysisResult<T> extends Outcome<T> {
  /** True if the playbook declares params. */
  readonly isStrict?: boolean;
  /** Returns the tasks that could be read, in execution order. */
  readonly sequences?: () => TaskSequences;
  /** The locations of file and role names whose tasks are only known during the run. */
  readonly unfollowed?: readonly Span[];
}

export interface ReadOptions extends FileSource, Finders {
  /** A file cache shared between playbooks. By default, each file is read again. */
  readonly files?: Files;
  /** Returns the kind of entry at a local path. If omitted, the local files that a playbook names are not checked. */
  readonly kindOf?: KindOf;
  /** Returns true for paths that must not be read. By default, every file can be read. */
  readonly isOutside?: IsOutside;
  /** Limits the time of synchronous work that could take forever. By default, there is no limit. */
  readonly limited?: <T>(work: () => T) => T;
  readonly modules: ReadonlyMap<string, Module>;
  readonly validators: Validators;
  /**
   * The inventory, whose host variables count as defined. Without `inputs`, so do the variables in `group_vars` and
   * `host_vars` beside the playbook.
   */
  readonly inventory?: Inventory;
  /** True if an inventory was given but is unusable. It is then assumed that it may define any variable. */
  readonly isInventoryBroken?: boolean;
  /** Gives access to the `group_vars` and `host_vars` folders. If omitted, they are not read. */
  readonly varsFolders?: VarsFolders;
  /** Defaults for play keywords, taken from command-line options and Ansible's settings. */
  readonly playDefaults?: PlayDefaults;
  /** The paths of playbooks that run after this one. */
  readonly following?: readonly string[];
  /** Ansible's setting `gathering`: when plays gather facts. */
  readonly gathering?: GatheringPolicy;
  /** Ansible's setting `error_on_missing_handler`. If false, tasks may notify handlers that do not exist. */
  readonly needsHandlers?: boolean;
  /**
   * Returns the names of the variables in a folder's `group_vars` and `host_vars`. By default, the files are read each
   * time.
   */
  readonly namesBeside?: ((folder: string) => readonly string[]) | undefined;
  /**
   * The values passed with `-e`, if the playbook is going to be run or planned. They allow file names that depend on
   * params to be resolved.
   */
  readonly inputs?: Inputs;
}

/**
 * Parses a playbook and every file that it includes, and checks keywords, modules, parameters, variable names and
 * types. Never throws, unless `readFile` does. The value is undefined if there are errors.
 */
export function analyzePlaybook(path: string, options: ReadOptions): Awaitable<AnalysisResult<Playbook>> {
  const { kindOf, following = [], limited = work => work() } = options;
  const files = options.files ?? new FileLoader(options);
  const file = limited(() => playbookIn(files, path));
  const missing = following.find(one => !playbookIn(files, one));
  if (!file || missing !== undefined) return { diagnostics: [noPlaybook(file ? (missing ?? path) : path, kindOf)] };
  const others = following.flatMap(one => playbookIn(files, one) ?? []);
  const collect = (visitor: Visitor) => {
    for (const one of [file, ...others])
      new IncludeWalker(files, visitor, options.inputs).playbook(one.tree ?? [], one.path);
  };
  return whenReady(startAnalysis(path, files, collect, options), analysis =>
    limited(() => analyzeAll(analysis, file, others, options)),
  );
}

function noPlaybook(path: string, kindOf: KindOf | undefined): Diagnostic {
  const isOther = kindOf?.(path) !== undefined;
  const message = isOther
    ? `${path} is no file, but a folder, a pipe or a device`
    : `there is no file ${path} that can be read`;
  return { code: 'file-not-found', severity: 'error', message };
}

/** The name of a playbook in a collection: NAMESPACE.COLLECTION.PLAYBOOK. */
const OF_COLLECTION = /^\w+\.\w+(?:\.(?!ya?ml$)\w+)+(?:\.ya?ml)?$/;

type PlaybookFile = ParsedTree<readonly PlaybookItem[]>;

function analyzeAll(
  analysis: Analysis,
  file: PlaybookFile,
  following: readonly PlaybookFile[],
  options: ReadOptions,
): AnalysisResult<Playbook> {
  const { kindOf, inputs } = options;
  const { path, source } = file;
  const hostVars = namesOfHosts(path, options);
  analysis.lacksNames = hostVars.has(EVERY_NAME);
  const isStrict = [file, ...following].some(one => declaresParams(analysis.files, one.tree ?? [], one.path));
  const plays = new PlaybookAnalyzer(analysis, {
    used: new Set(),
    registers: new Map(),
    unnotified: [],
    results: noResults,
    hostVars,
    usedByHosts: namesUsedBy(options.inventory),
    inputs,
    playDefaults: options.playDefaults ?? {},
    declaresParams: isStrict,
    declaredParams: new Set(),
    gathering: options.gathering ?? 'implicit',
  }).analyze(file, following);
  if (kindOf) checkLocalFiles(analysis, kindOf);
  const { diagnostics, order, unfollowed } = analysis;
  const sequences = (): TaskSequences => order.sequences;
  const analyzed = { diagnostics, isStrict, sequences, unfollowed };
  return hasErrors(diagnostics) ? analyzed : { ...analyzed, value: { source, plays, sequences } };
}

/**
 * Loads the custom modules that the steps use, and creates the analysis. This is its only asynchronous part. `collect`
 * must visit all steps.
 */
export function startAnalysis(
  path: string,
  files: Files,
  collect: (visitor: Visitor) => void,
  options: ReadOptions,
): Awaitable<Analysis> {
  const { modules, validators, isOutside, inventory, isInventoryBroken } = options;
  const { limited = work => work() } = options;
  const customModules = loadCustomModules(path, modules, options, visitor => limited(() => collect(visitor)));
  let hosts: 'broken' | 'known' | 'unknown' = 'unknown';
  if (isInventoryBroken) hosts = 'broken';
  else if (inventory) hosts = 'known';
  return whenReady(
    customModules,
    found =>
      new Analysis({
        path,
        files,
        modules,
        validators,
        customModules: found,
        isOutside,
        hosts,
        needsHandlers: options.needsHandlers,
      }),
  );
}

/** Returns the names of the variables that at least one host has. */
function namesOfHosts(path: string, options: ReadOptions): ReadonlySet<string> {
  const { inventory, inputs, varsFolders, namesBeside } = options;
  const known = [...(inventory?.hosts.values() ?? [])].flatMap(host => Object.keys(host.vars));
  // In a run, the inventory already contains the variables from `group_vars` and `host_vars`.
  if (!varsFolders || (inventory && inputs)) return new Set(known);
  return new Set([...known, ...(namesBeside ?? namesBesideIn(varsFolders))(posix.dirname(path))]);
}

/** Returns the names that the templates in host variables refer to. */
function namesUsedBy(inventory: Inventory | undefined): readonly string[] {
  const templates = new Set(
    [...(inventory?.hosts.values() ?? [])].flatMap(host => [...(host.templates?.values() ?? [])]),
  );
  return [...templates].flatMap(template => template.uses().map(({ name }) => name));
}

/**
 * Returns a function that lists the variables in a folder's `group_vars` and `host_vars`. Problems in those files are
 * reported elsewhere.
 */
export function namesBesideIn(varsFolders: VarsFolders): (folder: string) => readonly string[] {
  return folder => {
    const found = new Findings();
    const names = varsBeside(folder, 'playbook', varsFolders, found).flatMap(({ vars }) => [...vars.keys()]);
    return found.diagnostics.some(hidesNames) ? [...names, EVERY_NAME] : names;
  };
}

function declaresParams(files: Files, items: readonly PlaybookItem[], path: string): boolean {
  let found = false;
  const play: Visitor['play'] = ({ values }) => {
    found ||= (values.params ?? values.common_params) !== undefined;
  };
  new IncludeWalker(files, { play }).playbook(items, path);
  return found;
}

function checkLocalFiles(analysis: Analysis, kindOf: KindOf): void {
  for (const file of analysis.localFiles) {
    const why = whyNoFile(file, kindOf);
    if (!why) continue;
    const mayBeMissing = file.isOptional || mayBeCreated(file, analysis.files);
    const report = mayBeMissing ? analysis.warning : analysis.error;
    report.call(analysis, 'file-not-found', file.span, why.message, {
      hint: why.hint,
      variant: 'sent-file',
      doubt: mayBeMissing || file.mayBeSkipped ? 'not-checked' : undefined,
      absent: { kind: 'file', name: file.name, content: 'data' },
    });
  }
}

/** Analyzes the plays of a playbook, expanding each `import_playbook` in place. */
class PlaybookAnalyzer {
  readonly #analysis: Analysis;
  readonly #state: PlaybookState;
  readonly #plays: CheckedPlay[] = [];

  constructor(analysis: Analysis, state: PlaybookState) {
    this.#analysis = analysis;
    this.#state = state;
  }

  analyze(file: PlaybookFile, following: readonly PlaybookFile[]): readonly CheckedPlay[] {
    for (const one of [file, ...following]) {
      const first = this.#plays.length;
      this.#playbook(one, [one.path], { vars: new Map(), when: [], tags: [] });
      const play = this.#plays[first];
      if (play && first > 0) this.#plays[first] = { ...play, beginsPlaybook: true };
    }
    // Skip the warnings about unused names after errors, because the broken part may use them.
    if (!hasErrors(this.#analysis.diagnostics)) warnOfUnused(this.#analysis, file.source, this.#plays, this.#state);
    return this.#withFacts();
  }

  /**
   * Adds fact gathering to the plays if a fact is used anywhere, so that `hostvars` includes the facts of other hosts.
   */
  #withFacts(): readonly CheckedPlay[] {
    const analysis = this.#analysis;
    const module = analysis.modules.get(FACTS_MODULE);
    const { used, declaresParams, usedByHosts, gathering } = this.#state;
    const isNeeded =
      (analysis.readsLater && !declaresParams) ||
      [...used, ...usedByHosts].some(name => analysis.factType(name) !== undefined);
    return module && isNeeded
      ? this.#plays.map(play =>
          (play.gathersFacts ?? gathering !== 'explicit') ? withFactsTask(play, module, gathering) : play,
        )
      : this.#plays;
  }

  /** Analyzes one playbook file. `path` is the chain of imports, ending with this file. */
  #playbook(
    { source, node, tree = [], diagnostics }: ParsedTree<readonly PlaybookItem[]>,
    path: readonly string[],
    imported: ImportContext,
  ): void {
    const analysis = this.#analysis;
    if (node && isTasksFile(node)) {
      analysis.error('empty-playbook', startOf(source), `${source.name} has tasks and no plays`, {
        hint: 'a play has `hosts:` and `tasks:`; let a play enter this file with `include_tasks`',
      });
      return;
    }
    analysis.report(...diagnostics);
    if (tree.length === 0 && !hasErrors(diagnostics)) {
      analysis.error('empty-playbook', node?.span ?? startOf(source), `${source.name} has no plays`);
    }
    for (const item of tree) {
      if (!analysis.countStep(item.map.span, ENTRY_WEIGHT)) return;
      if (item.kind === 'import') this.#import(item, path, imported);
      else {
        const id = `p${this.#plays.length}`;
        this.#plays.push(analyzePlay(analysis, item, { path: source.name, id, imported }, this.#state));
      }
    }
  }

  #import(item: PlaybookImport, path: readonly string[], outer: ImportContext): void {
    const { values } = item;
    const analysis = this.#analysis;
    const file = item.file ?? this.#nameOf(item.lateFile);
    if (!file) return;
    const found = includedPath(path.at(-1) ?? '', file.value);
    if (path.includes(found)) {
      const cycle = [...path.slice(path.indexOf(found)), found].join(' → ');
      analysis.error('include-loop', file.span, `${found} imports itself: ${cycle}`);
      return;
    }
    const parsed = playbookIn(analysis.files, found);
    if (!parsed) {
      const templates = [...(values.vars?.values() ?? []), ...(values.when ?? [])];
      analysis.report(...templates.flatMap(template => template.check(anyNames).diagnostics));
      const message = `there is no file ${found} that can be read`;
      if (OF_COLLECTION.test(file.value))
        analysis.unsupported('file-not-found', file.span, message, 'name a playbook of a collection by its path');
      else analysis.missing(file.span, [found], message, { absent: { kind: 'file', name: file.value } });
      return;
    }
    this.#playbook(parsed, [...path, found], {
      // As in Ansible, the variables of the import take precedence over those of an import inside it.
      vars: new Map([...(values.vars ?? []), ...outer.vars]),
      when: [...outer.when, ...(values.when ?? [])],
      tags: [...outer.tags, ...(values.tags ?? [])],
    });
  }

  /** Renders the templated name of an imported playbook. It depends on the `-e` values, so lint cannot resolve it. */
  #nameOf(template: TypedTemplate | undefined): Located<string> | undefined {
    const { inputs } = this.#state;
    const analysis = this.#analysis;
    if (!template || !inputs) {
      if (template) analysis.unfollowed.push(template.span);
      // Later plays may use variables that the unresolved playbook registers.
      analysis.lacksNames = true;
      return undefined;
    }
    try {
      const values = new Map<string, Value>([
        ...Object.entries(inputs.values),
        ['playbook_dir', posix.dirname(template.span.source.name)],
      ]);
      return { value: String(template.render(scopeOf(values))), span: template.span };
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      analysis.error(error.code, template.span, error.message, { hint: error.hint });
      return undefined;
    }
  }
}
