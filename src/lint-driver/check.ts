import { basename, resolve } from 'node:path';
import type { Diagnostic, Outcome } from '../core/diagnostic.ts';
import { digest } from '../core/digest.ts';
import type { Source } from '../core/source.ts';
import type { Io } from '../io/io.ts';
import { isShippedFile } from '../io/playbook-paths.ts';
import { startOf } from '../language/syntax/document.ts';
import { Findings } from '../language/syntax/findings.ts';
import { applyConfig, type Config } from '../lint/config.ts';
import { matchesAny } from '../lint/globs.ts';
import { applyIgnores } from '../lint/ignores.ts';
import { isPlaybookFile } from '../lint/is-playbook.ts';
import { lint } from '../lint/lint.ts';
import type { LintOptions } from '../lint/options.ts';
import { isQuotable, withoutForeignLines } from '../lint/other-files.ts';
import { type JudgedFinding, type LintReport, sortFindings } from '../lint/report.ts';
import { isDisproved } from '../lint/severity/noise.ts';
import { codeOfDoubt, withSeverity } from '../lint/severity/severity.ts';
import { hasTestName, looksLikeTests } from '../playbook-tests/is-test-file.ts';
import { CONFIG_NAMES } from '../project/config-file.ts';
import { missingFolders } from '../project/own-modules.ts';
import { inventoryOptions } from '../project/playbook.ts';
import { pathFrom } from './config.ts';
import { filesToLint } from './files.ts';
import { inventoryFrom } from './inventory.ts';
import { projectIn } from './project.ts';
import { lintReadOptions, type ModuleFolders } from './reading.ts';
import { LintTree } from './tree.ts';

export interface Settings {
  readonly config: Config;
  /** The absolute path of the folder that contains the configuration. */
  readonly folder: string;
  readonly modules: ModuleFolders;
  /** If true, doubtful findings are errors, and if false, warnings. See `LintOptions`. */
  readonly strict?: boolean | undefined;
  /** Files that exceeded a limit, with that limit. They are left out, so that the others can be checked. */
  readonly stopped?: ReadonlyMap<string, string>;
  /**
   * Set if the overall time limit was exceeded. Holds the number of checks that finished in time and a description of
   * the limit.
   */
  readonly cutOff?: { readonly checks: number; readonly limit: string } | undefined;
  /** The text of the inventory, or why it can't be read. */
  readonly inventory?: Outcome<readonly Source[]> | undefined;
  /** The inventory from the command line. */
  readonly givenInventory?: string | undefined;
  /** The paths from the command line; files around them may be read. */
  readonly named: readonly string[];
  readonly baseline?: string;
  /** Texts to use instead of the content of files, by absolute path. */
  readonly texts: Map<string, string>;
  /** If set, the result includes a digest of each playbook's plan (`Checked.plans`). */
  readonly withPlans?: true;
  /** The name for the text from stdin, if it is linted. */
  readonly input?: string;
}

export interface CheckResult extends Pick<LintReport, 'files' | 'passedOver' | 'judged' | 'onlyCounted'> {
  /** The absolute paths of all files that were read and are not excluded. */
  readonly read: ReadonlySet<string>;
  /** A digest of the plan of each playbook without errors, by path. */
  readonly plans?: ReadonlyMap<string, string>;
}

/** Callbacks that observe and limit the work. */
export interface Watch extends Pick<LintOptions, 'limited' | 'hasTime' | 'begin' | 'include'> {
  /** Called with the number of characters that are about to be processed, not counting shipped files. */
  readonly announce?: (characters: number) => void;
}

/** The size assumed for a file until its real size is known. */
const CHARACTERS_OF_FILE = 1000;

/**
 * Lints all files that the paths name, and applies ignore comments, the configuration and the baseline to the findings.
 */
export async function checkAll(
  io: Io,
  paths: readonly string[],
  settings: Settings,
  watch: Watch,
): Promise<CheckResult> {
  const { config, folder, modules, texts } = settings;
  const given = paths.filter(path => path !== '-');
  const named = new Set([...settings.named, settings.givenInventory ?? []].flat().map(path => resolve(io.cwd, path)));
  const isNamed = (file: string): boolean => named.has(resolve(io.cwd, file));
  const isExcluded = (file: string): boolean =>
    matchesAny(pathFrom(io, folder, file), config.exclude) && !isNamed(file);
  const there = await filesToLint(io, given, path => isConfig(path) || isExcluded(path));
  const files = [...new Set([...(settings.input === undefined ? [] : [settings.input]), ...there.files])];
  watch.announce?.(files.length * CHARACTERS_OF_FILE);
  const found = new Findings();
  const folders = [...modules.trusted, ...modules.named];
  found.report(...missingFolders(io, folders, '--modules or quorate.yml'), ...there.missing);
  const sources = new Map<string, Source>();
  const tree = new LintTree(io.cwd, settings.named);
  const reading = { ...lintReadOptions(io, tree, modules), ...watch };
  const inventory = settings.inventory && inventoryFrom(settings.inventory, reading);
  found.report(...(inventory?.diagnostics ?? []).map(finding => withSeverity(finding, settings.strict, false)));
  const passedOver = new Set<string>();
  const plans = new Map<string, string>();
  const project = projectIn(io, tree, path => {
    watch.include?.();
    return reading.readFile(path);
  });
  const stopped = new Map<string, string>();
  const roles = new Set(files.flatMap(namesOfRole));
  let checks = 0;
  const linted = await lint(files, {
    ...reading,
    ...inventoryOptions(inventory),
    project,
    strict: settings.strict,
    isFound: path => there.unnamed.has(path),
    isLintedRole: name => roles.has(name),
    isStopped: path => {
      checks += 1;
      const { cutOff } = settings;
      const limit = settings.stopped?.get(path) ?? (cutOff && checks > cutOff.checks ? cutOff.limit : undefined);
      if (limit !== undefined) stopped.set(path, limit);
      return limit !== undefined;
    },
    isOutside: path => !texts.has(resolve(io.cwd, path)) && reading.isOutside(path),
    readFile: path => {
      const read = texts.get(resolve(io.cwd, path)) ?? reading.readFile(path);
      if (read === undefined) return undefined;
      if (!isShippedFile(io, path)) watch.announce?.(read.length);
      sources.set(path, { name: path, text: read });
      return read;
    },
    ...(settings.withPlans
      ? { planned: (path: string, plan: string) => void plans.set(path, digest('sha256', plan).toString('hex')) }
      : {}),
    checkTests: source => {
      if (!hasTestName(source.name) || !looksLikeTests(source.text)) return undefined;
      return import('./read-tests.ts').then(({ lintTestFile }) => lintTestFile(io, source, reading));
    },
    passOver: file => {
      if (!there.unnamed.has(file.path) || isPlaybookFile(file, reading.modules.keys())) return false;
      passedOver.add(file.path);
      return true;
    },
  });
  found.report(...linted);
  for (const [name, limit] of stopped) {
    const text = texts.get(resolve(io.cwd, name)) ?? reading.readFile(name) ?? '';
    sources.set(name, { name, text });
    found.report(limitFinding({ name, text }, limit, settings.strict));
  }
  const checked = files.filter(file => !passedOver.has(file) && !stopped.has(file));
  if (checked.length + stopped.size + there.missing.length === 0) found.report(nothingIn(paths, passedOver.size));
  const read = new Set([...sources.keys()].filter(name => !isExcluded(name)).map(name => resolve(io.cwd, name)));
  const mayQuote = (file: string): boolean => isQuotable(file) || isNamed(file);
  const shown = onceEach(tree, withoutForeignLines(found.diagnostics, mayQuote));
  // Add the inventory's files to the sources, because they were read earlier.
  for (const { span } of shown) if (span && !sources.has(span.source.name)) sources.set(span.source.name, span.source);
  const commented = [...sources.values()].filter(({ name }) => mayQuote(name) && !name.endsWith('.j2'));
  // An error in an excluded file still counts: the playbook that includes it would not run.
  const counted = applyIgnores(shown, commented).filter(
    ({ finding: { severity, span } }) => severity === 'error' || !span || !isExcluded(span.source.name),
  );
  const judged = withSeverities(io, settings, counted);
  const { baseline } = settings;
  const all =
    baseline === undefined
      ? judged
      : await (await import('./baseline.ts')).markBaselineFindings(io, baseline, judged, read);
  // Minor warnings are dropped last, so that a comment or a baseline that accepts one is not reported as unused.
  const isNoise = (finding: Diagnostic): boolean => {
    const isAskedFor = [finding.code, codeOfDoubt(finding)].some(code => code && config.rules.get(code)?.severity);
    if (finding.severity === 'error' || isAskedFor) return false;
    // Keep minor findings that --fix can correct.
    if (settings.withPlans && finding.fix) return false;
    return finding.isMinor === true || (!inventory && isDisproved(finding, project));
  };
  const { left = [], noise = [] } = Object.groupBy(all, ({ finding, suppressed }) =>
    suppressed || !isNoise(finding) ? 'left' : 'noise',
  );
  const onlyCounted = noise.filter(({ finding }) => finding.doubt === 'not-checked').length;
  return { files: checked, passedOver: [...passedOver], judged: sortFindings(left), onlyCounted, read, plans };
}

function limitFinding(source: Source, limit: string, strict: boolean | undefined): Diagnostic {
  const finding: Diagnostic = {
    code: 'lint-limit',
    severity: 'error',
    doubt: 'not-checked',
    message: `lint was stopped at ${source.name}: ${limit}`,
    span: startOf(source),
    hint: 'the file was left out, so that the others could be checked',
  };
  // Detect `params` with a regular expression, because the file may be too large even for the parser.
  return withSeverity(finding, strict, /^[ -]{1,9}(?:common_)?params:/m.test(source.text));
}

/**
 * Given a role's `tasks/main.yml`, returns the names that can refer to the role, such as `web` and `apps/web`. Returns
 * none for any other file.
 */
function namesOfRole(file: string): readonly string[] {
  if (!/\/tasks\/main\.ya?ml$/.test(file)) return [];
  const folders = file.split('/').slice(0, -2);
  return folders.map((_, start) => folders.slice(start).join('/'));
}

const isConfig = (path: string): boolean => CONFIG_NAMES.includes(basename(path));

function nothingIn(paths: readonly string[], passedOver: number): Diagnostic {
  const message = `there is no playbook in ${paths.join(', ')}`;
  if (passedOver === 0) return { code: 'file-not-found', severity: 'error', message };
  const hint = 'a file that you name is always checked';
  return { code: 'file-not-found', severity: 'warning', message, hint };
}

/** Removes duplicate findings. A file can be reached by several paths, such as `a.yml`, `./a.yml` and a link. */
function onceEach(tree: LintTree, findings: readonly Diagnostic[]): readonly Diagnostic[] {
  const keyOf = ({ code, message, span }: Diagnostic): string =>
    JSON.stringify([code, message, span && tree.realPath(span.source.name), span?.start]);
  return [...Map.groupBy(findings, keyOf).values()].flatMap(
    alike => alike.find(({ severity }) => severity === 'error') ?? alike.slice(0, 1),
  );
}

/** Applies the severities of the configuration. */
function withSeverities(
  io: Io,
  { config, folder }: Settings,
  judged: readonly JudgedFinding[],
): readonly JudgedFinding[] {
  return judged.flatMap(one => {
    const { span } = one.finding;
    const finding = applyConfig(config, one.finding, span ? pathFrom(io, folder, span.source.name) : '');
    return finding ? [{ ...one, finding }] : [];
  });
}
