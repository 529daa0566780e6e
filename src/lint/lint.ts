import { posix } from 'node:path';
import { memoize } from '../core/cache/memoize.ts';
import { type Diagnostic, severityRank } from '../core/diagnostic.ts';
import type { Source } from '../core/source.ts';
import {
  type AnalysisResult,
  analyzePlaybook,
  namesBesideIn,
  type ReadOptions,
} from '../language/analysis/analyze-playbook.ts';
import { anyNames } from '../language/analysis/expressions/checked.ts';
import { type Awaitable, whenReady } from '../language/analysis/modules/awaitable.ts';
import { analyzeStandaloneFile, rolePartAt, type StandaloneKind } from '../language/analysis/standalone-file.ts';
import { checkAnsibleName } from '../language/inventory/ansible-names.ts';
import { readInventory } from '../language/inventory/inventory.ts';
import { isIni } from '../language/inventory/parse-inventory.ts';
import { varsBeside } from '../language/inventory/vars-beside.ts';
import { readVarsFile } from '../language/inventory/vars-file.ts';
import type { Node } from '../language/syntax/document.ts';
import { FileLoader, type Files, isTasksFile } from '../language/syntax/files.ts';
import { Findings, outsideFileWarning } from '../language/syntax/findings.ts';
import { parseTemplate } from '../language/syntax/parse-values.ts';
import { withoutKnownPlugins } from '../language/syntax/project-plugins.ts';
import { isGalaxyRequirements, isInventory, isMapOfVars, isOfMolecule } from './is-playbook.ts';
import type { LintOptions } from './options.ts';
import { planText } from './plan-text.ts';
import type { FileUsage } from './severity/doubts.ts';
import { withEvidence } from './severity/evident.ts';
import { judge } from './severity/judge.ts';
import { trackFiles } from './track-files.ts';

/** Checks playbooks and inventories without hosts and inputs. */
export async function lint(paths: readonly string[], options: LintOptions): Promise<readonly Diagnostic[]> {
  const linter = new Linter(options);
  await linter.check(paths);
  return linter.findings;
}

/** The findings for a file, and the files that were checked with it. */
interface CheckedFile {
  readonly findings: readonly Diagnostic[];
  readonly entered: ReadonlySet<string>;
}

/**
 * Collects the findings about a set of files.
 *
 * A tasks file is checked as part of the playbooks that include it. If none of the checked playbooks does, it is
 * checked by itself, and names that it does not define count as defined. The same applies to files of variables.
 */
class Linter {
  readonly #options: LintOptions;
  readonly #files: FileLoader;
  readonly #checked = new Map<string, CheckedFile>();
  /** Non-playbook files, which are checked alone if no playbook includes them. */
  readonly #included = new Map<string, StandaloneKind | undefined>();

  constructor(options: LintOptions) {
    this.#files = new FileLoader({ ...options, machine: undefined });
    this.#options = options;
  }

  /** The findings about all checked files, each once. */
  get findings(): readonly Diagnostic[] {
    const all = new Map<string, Diagnostic>();
    for (const { findings } of this.#checked.values()) {
      for (const finding of findings) {
        const { code, span, message } = finding;
        const key = `${code} ${span?.source.name}:${span?.start} ${message}`;
        const other = all.get(key);
        if (!other || (other.isMinor && other.severity === 'warning') || severityRank(finding) > severityRank(other))
          all.set(key, finding);
      }
    }
    return [...all.values()];
  }

  async check(paths: readonly string[]): Promise<void> {
    const { varsFolders } = this.#options;
    const options = {
      ...this.#options,
      namesBeside: varsFolders && memoize(namesBesideIn(varsFolders)),
      foundModules: new Map(),
    };
    await this.#each(paths, path => this.#record(path, files => this.#findingsOf(path, { ...options, files })));
    const checkAlone = (path: string) =>
      this.#record(path, files => {
        const kind = this.#included.get(path);
        if (!kind) return playbookFindings(path, { ...options, files });
        return whenReady(analyzeStandaloneFile(path, kind, { ...options, files }), analyzed =>
          judge(analyzed, path, standingOf(path, options), options),
        );
      });
    // Check a role's main file first, because it determines the conditions under which the role's other files are
    // included.
    const byPlaybooks = this.#enteredBy(path => !this.#included.has(path));
    await this.#each(this.#apartFrom(byPlaybooks).filter(isMainOfRole), checkAlone);
    const byRoles = this.#enteredBy(isMainOfRole);
    const others = this.#apartFrom(byRoles.union(byPlaybooks), path => !isMainOfRole(path));
    await this.#each(others, checkAlone);
  }

  /** Returns the files that were checked through an include from the matching files. */
  #enteredBy(isIncluding: (path: string) => boolean): ReadonlySet<string> {
    return new Set([...this.#checked].flatMap(([path, { entered }]) => (isIncluding(path) ? [...entered] : [])));
  }

  /**
   * Discards the standalone findings of files that were checked through an include, and returns the files that still
   * need a check.
   */
  #apartFrom(entered: ReadonlySet<string>, isMeant: (path: string) => boolean = () => true): readonly string[] {
    const paths = [...this.#included.keys()].filter(isMeant);
    const isEntered = (path: string): boolean => entered.has(posix.normalize(path));
    for (const path of paths.filter(isEntered)) this.#checked.delete(path);
    return paths.filter(path => !isEntered(path) && !this.#checked.has(path));
  }

  /** Checks several files under one timeout, because setting up a timeout costs as much as checking a small file. */
  async #each(paths: readonly string[], check: (path: string) => Awaitable<void>): Promise<void> {
    const { begin, isStopped, hasTime = () => false, limited = work => work() } = this.#options;
    let next = 0;
    const checkSome = (): Awaitable<void> => {
      do {
        const path = paths[next] ?? '';
        next += 1;
        begin?.(path);
        const waiting = isStopped?.(path) ? undefined : check(path);
        if (waiting instanceof Promise) return waiting;
      } while (next < paths.length && hasTime());
    };
    while (next < paths.length) await limited(checkSome);
  }

  #record(path: string, check: (files: Files) => Awaitable<readonly Diagnostic[] | undefined>): Awaitable<void> {
    const { files, entered } = trackFiles(this.#files, path, this.#options.include);
    return whenReady(check(files), findings => {
      if (findings) this.#checked.set(path, { findings, entered });
    });
  }

  /** Checks one file and returns its findings, or undefined if it is skipped or will be checked later. */
  #findingsOf(
    path: string,
    options: LintOptions & { readonly files: Files },
  ): Awaitable<readonly Diagnostic[] | undefined> {
    if (options.isFound?.(path) && isOfMolecule(path) && options.passOver?.({ path, text: '' })) return undefined;
    if (options.isOutside?.(path)) return judge({ diagnostics: [outsideFileWarning(path)] }, path, 'part', options);
    const { node, source, diagnostics = [] } = options.files.get(path) ?? {};
    const ofTests = source && options.checkTests?.(source);
    if (ofTests) return ofTests;
    if (source && options.passOver?.({ path, text: source.text, node })) return undefined;
    if (node && isGalaxyRequirements(path, node)) return diagnostics;
    const part = node && rolePartAt(path, node);
    if (!part && source && (isVarsFile(path) || (node && isMapOfVars(node)))) {
      return judge({ diagnostics: [...diagnostics, ...varsFindings(source, options)] }, path, 'part', options);
    }
    if (source && isEmptyRolePart(path, node, diagnostics)) return [];
    if (!part && source && (isIni(source) || (node && isInventory(node)))) {
      // A template can look like an inventory, so these findings are discarded if a playbook turns out to read the
      // file.
      this.#included.set(path, undefined);
      const found = [...(isIni(source) ? [] : diagnostics), ...inventoryFindings(source, options)];
      return judge({ diagnostics: found }, path, options.isFound?.(path) ? 'guess' : 'part', options);
    }
    if (node?.kind === 'list' && !part && !isTasksFile(node)) {
      return whenReady(playbookFindings(path, options), findings => {
        // Free the parsed playbook: its nodes take a hundred times the memory of its text, and it is rarely imported.
        this.#files.forget(path);
        return findings;
      });
    }
    this.#included.set(path, part ?? (node && isTasksFile(node) ? 'tasks' : undefined));
    return undefined;
  }
}

function playbookFindings(path: string, options: LintOptions): Awaitable<readonly Diagnostic[]> {
  return whenReady(analyzePlaybook(path, options), analyzed => {
    const { value } = analyzed;
    const { planned, limited = work => work() } = options;
    if (value && planned) {
      const plan = limited(() => planText(value.plays));
      planned(path, plan);
    }
    const diagnostics = withEvidence(analyzed.diagnostics, value?.plays ?? []);
    return judge(withUnfollowed({ ...analyzed, diagnostics }, path, options), path, 'playbook', options);
  });
}

/**
 * Warns about tasks that were not checked because their file or role has a computed name. There is no warning if a
 * whole folder is linted, because the candidate files are then checked by themselves.
 */
function withUnfollowed<T>(analyzed: AnalysisResult<T>, path: string, { isFound }: LintOptions): AnalysisResult<T> {
  if (isFound?.(path) !== false) return analyzed;
  const found = new Findings();
  for (const span of analyzed.unfollowed ?? []) {
    found.warning('not-checked', span, 'the name is computed during the run, so what it includes is not checked', {
      hint: 'lint the whole folder, to check each file by itself',
      doubt: 'not-checked',
    });
  }
  return { ...analyzed, diagnostics: [...analyzed.diagnostics, ...found.diagnostics] };
}

const isMainOfRole = (path: string): boolean => /(?:^|\/)tasks\/main\.ya?ml$/.test(path);

function standingOf(path: string, { isFound }: LintOptions): FileUsage {
  if (isMainOfRole(path)) return 'role';
  const isInItsFolder = /(?:^|\/)(?:tasks|handlers|defaults|vars|meta)\//.test(path);
  return isInItsFolder || !isFound?.(path) ? 'part' : 'guess';
}

function inventoryFindings(
  source: Source,
  { varsFolders, validators, limited = work => work() }: ReadOptions,
): readonly Diagnostic[] {
  // Findings about the vars files themselves are reported when those are linted.
  const given = varsFolders ? varsBeside(posix.dirname(source.name), 'inventory', varsFolders, new Findings()) : [];
  return limited(() => readInventory(source, validators.inventory, given)).diagnostics;
}

/** True for an empty role file, such as `ansible-galaxy init` creates. */
function isEmptyRolePart(path: string, node: Node | undefined, diagnostics: readonly Diagnostic[]): boolean {
  const isEmpty = node ? node.kind === 'scalar' && node.value === null : diagnostics.length === 0;
  return isEmpty && /(?:^|\/)(?:tasks|handlers|defaults|meta)\/[^/]+$/.test(path);
}

/** True for files in folders that hold only variables. */
function isVarsFile(path: string): boolean {
  const folders = posix.dirname(path).split('/');
  return folders.some(folder => ['group_vars', 'host_vars', 'vars'].includes(folder));
}

function varsFindings(source: Source, { knowsPlugin }: ReadOptions): readonly Diagnostic[] {
  const found = new Findings();
  for (const entry of readVarsFile(source, found)) {
    checkAnsibleName(entry, found);
    const { diagnostics } = parseTemplate(found, entry.value).check(anyNames);
    found.report(...withoutKnownPlugins(diagnostics, knowsPlugin));
  }
  return found.diagnostics;
}
