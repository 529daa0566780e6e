import { resolve } from 'node:path';
import { type Diagnostic, hasErrors } from '../../core/diagnostic.ts';
import { withEscapes } from '../../core/visible.ts';
import { exit, type Io } from '../../io/io.ts';
import { packageVersion } from '../../io/package.ts';
import { printDiagnostics, refuse } from '../../io/print-diagnostics.ts';
import { BASELINE, noConfig } from '../../lint/config.ts';
import { excessWarningsText, exemptWarningsText, summaryText } from '../../lint/formats/words.ts';
import { withoutRepeats } from '../../lint/repeats.ts';
import { countsOf, type LintReport, sortFindings } from '../../lint/report.ts';
import { asReported } from '../../lint/severity/severity.ts';
import type { CheckResult, Settings } from '../../lint-driver/check.ts';
import { loadConfig } from '../../lint-driver/config.ts';
import { inventoryText } from '../../lint-driver/inventory.ts';
import { check } from '../../lint-driver/limits.ts';
import { repositoryPath } from '../../lint-driver/repository.ts';
import { LintTree } from '../../lint-driver/tree.ts';

export interface LintCommandOptions {
  readonly format: 'human' | 'line' | 'json' | 'sarif' | 'junit' | 'github' | 'gitlab';
  readonly inventory?: string;
  readonly modules?: readonly string[];
  readonly config?: string;
  readonly output?: string;
  /** If false, the report omits findings that are ignored or in the baseline. */
  readonly suppressed: boolean;
  readonly maxWarnings?: number;
  readonly strict?: boolean;
  readonly baseline?: string;
  readonly writeBaseline?: true;
  readonly fix?: true;
  readonly diff?: true;
  readonly stdinFilename: string;
}

/** Implements `quorate lint`: reports the findings of all files, without contacting any host. */
export async function lintCommand(io: Io, given: readonly string[], options: LintCommandOptions): Promise<number> {
  const paths = given.length > 0 ? given : ['.'];
  if (options.fix && paths.includes('-'))
    return refuse(io, '--fix changes files, but - is standard input', 'name the file');
  const named = paths.map(path => (path === '-' ? options.stdinFilename : path));
  const tree = new LintTree(io.cwd, named);
  for (const file of [options.config, options.inventory, options.baseline, options.output]) {
    if (file === undefined || tree.accepts(file)) continue;
    return refuse(io, `${file} is a link to a file outside the linted folder`, 'name the target of the link instead');
  }
  const { value, diagnostics } = await loadConfig(io, options.config, tree);
  if (hasErrors(diagnostics)) return show(io, options, onlyThese(diagnostics));
  await printDiagnostics(io, diagnostics);
  const { config, folder } = value ?? { config: noConfig, folder: io.cwd };
  const inventory = await inventoryText(io, options.inventory, { config, folder }, tree);
  const baseline = options.baseline ?? config.baseline;
  if (baseline !== undefined && options.baseline === undefined && !tree.holds(baseline, folder))
    return refuse(
      io,
      `${baseline}, the baseline in quorate.yml, is outside the linted folder`,
      'name the file with --baseline',
    );
  const maxWarnings = options.maxWarnings ?? config.maxWarnings;
  const settings: Settings = {
    config,
    folder,
    modules: { trusted: options.modules ?? [], named: config.modules },
    ...(await inputOf(io, paths, options.stdinFilename)),
    named,
    strict: options.strict ?? config.strict,
    givenInventory: options.inventory,
    inventory,
    ...(baseline === undefined || options.writeBaseline ? {} : { baseline }),
  };
  if (options.writeBaseline) return writeBaseline(io, options, baseline ?? BASELINE, await check(io, paths, settings));
  if (!options.fix) return show(io, options, await check(io, paths, settings), maxWarnings);
  const { fixAll } = await import('../../lint-driver/fix.ts');
  const { checked, output, why } = await fixAll(io, paths, settings, options.diff === true);
  if (why !== undefined) return refuse(io, why, 'check its permissions and its folder');
  (options.format === 'human' || options.output !== undefined ? io.out : io.err).write(withEscapes(output));
  return show(io, options, checked, maxWarnings);
}

/** Reads the text from stdin if `-` is among the paths. */
async function inputOf(io: Io, paths: readonly string[], name: string): Promise<Pick<Settings, 'input' | 'texts'>> {
  if (!paths.includes('-')) return { texts: new Map() };
  const { text } = await import('node:stream/consumers');
  return { input: name, texts: new Map([[resolve(io.cwd, name), await text(io.input)]]) };
}

const onlyThese = (diagnostics: readonly Diagnostic[]): CheckResult => ({
  files: [],
  passedOver: [],
  judged: diagnostics.map(finding => ({ finding })),
  read: new Set(),
});

function eachCauseOnce(judged: CheckResult['judged']): CheckResult['judged'] {
  const open = judged.flatMap(({ finding, suppressed }) => (suppressed ? [] : [finding]));
  const suppressed = judged.filter(one => one.suppressed);
  const exempt = new Set(judged.flatMap(({ finding, isExempt }) => (isExempt ? finding.code : [])));
  const shown = withoutRepeats(open).map(finding => ({
    finding,
    isExempt: finding.severity === 'warning' && exempt.has(finding.code),
  }));
  return sortFindings([...shown, ...suppressed]);
}

/** Prints the findings and returns the exit code: 3 if there is an error, or more warnings than allowed. */
async function show(io: Io, options: LintCommandOptions, checked: CheckResult, maxWarnings?: number): Promise<number> {
  const { format, output } = options;
  const all = sortFindings(checked.judged.map(one => ({ ...one, finding: asReported(one.finding) })));
  const judged = eachCauseOnce(all);
  const counts = { ...countsOf(judged), notChecked: countsOf(all, checked.onlyCounted).notChecked };
  const excess = excessWarningsText(counts, maxWarnings);
  if (format === 'human' || output !== undefined) {
    const open = judged.flatMap(({ finding, suppressed }) => (suppressed ? [] : [finding]));
    await printDiagnostics(io, open);
    io.out.write(`${summaryText(checked.files.length, checked.passedOver.length, counts)}\n`);
  }
  if (format !== 'human') {
    const report = (await formatter(format))({
      ...checked,
      // Machine-readable reports include every occurrence of a finding, because their consumers annotate lines and
      // compare fingerprints.
      judged: all.filter(({ suppressed }) => options.suppressed || !suppressed),
      excess,
      version: await packageVersion(io),
      repositoryPath: name => repositoryPath(io, name),
    });
    if (output === undefined) io.out.write(report, format === 'github' ? 'workflow-commands' : undefined);
    else {
      const { writeReport } = await import('../../io/replace-file.ts');
      const why = await writeReport(io, output, report);
      if (why !== undefined)
        return refuse(io, `${output} cannot be written: ${why}`, 'name another file with --output');
    }
  }
  for (const text of [exemptWarningsText(counts, maxWarnings), excess])
    if (text !== undefined) io.err.write(`quorate: ${text}\n`);
  return counts.errors > 0 || excess !== undefined ? exit.invalid : exit.done;
}

async function formatter(
  format: Exclude<LintCommandOptions['format'], 'human'>,
): Promise<(report: LintReport) => string> {
  switch (format) {
    case 'line':
      return (await import('../../lint/formats/line.ts')).asLines;
    case 'json':
      return (await import('../../lint/formats/json.ts')).asJson;
    case 'sarif':
      return (await import('../../lint/formats/sarif.ts')).asSarif;
    case 'gitlab':
      return (await import('../../lint/formats/gitlab.ts')).asGitlab;
    case 'junit':
      return (await import('../../lint/formats/junit.ts')).asJunit;
    case 'github':
      return (await import('../../lint/formats/github.ts')).asGithub;
  }
}

async function writeBaseline(io: Io, options: LintCommandOptions, path: string, checked: CheckResult): Promise<number> {
  const { saveBaseline } = await import('../../lint-driver/baseline.ts');
  const { why, count, left } = await saveBaseline(io, path, checked);
  if (why !== undefined) return refuse(io, `${path} cannot be written: ${why}`, 'name another file with --baseline');
  io.err.write(`${count} ${count === 1 ? 'finding is' : 'findings are'} known from now on: ${path}\n`);
  return show(io, options, { ...checked, judged: left });
}
