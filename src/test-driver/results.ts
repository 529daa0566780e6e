// The results of tests, as text and as JUnit.
import { countOf } from '../core/units/count-of.ts';
import { visibleLine, visibleText } from '../core/visible.ts';
import {
  failureElement,
  type JunitCase,
  junitDocument,
  outputElement,
  skippedElement,
} from '../lint/formats/junit-xml.ts';
import { type Assumption, assumptionLines } from '../playbook-tests/assumptions.ts';
import type { Problem } from '../playbook-tests/problem.ts';
import type { TimelineRow } from '../playbook-tests/trial.ts';

export interface FailedTrial {
  /** Describes the fault that was injected in this repetition. */
  readonly disturbance?: string | undefined;
  readonly problems: readonly Problem[];
  readonly timeline: readonly TimelineRow[];
  /** The command that repeats exactly this trial. */
  readonly command?: string | undefined;
}

export interface TestResult {
  readonly file: string;
  readonly title: string;
  readonly trials: number;
  readonly durationMs: number;
  readonly failures: readonly FailedTrial[];
  readonly assumptions: readonly Assumption[];
  /** The reason why the test was not run. */
  readonly skipped?: string | undefined;
}

/** Builds the result of a test that has one trial and no timeline. */
export function resultOf(file: string, title: string, durationMs: number, problem: Problem | undefined): TestResult {
  const failures = problem ? [{ problems: [problem], timeline: [] }] : [];
  return { file, title, trials: 1, durationMs, failures, assumptions: [] };
}

const MAX_ROWS = 40;
/** How many assumptions of one kind the text names. JUnit has them all. */
const MAX_ASSUMPTIONS = 8;

const indented = (text: string, by: string): string => text.replace(/^(?=.)/gm, by);
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

function timelineText(timeline: readonly TimelineRow[]): string {
  const nodes = [...new Set(timeline.flatMap(({ states }) => [...states.keys()]))].sort();
  const startMs = timeline[0]?.atMs ?? 0;
  const rows = timeline.map(({ atMs, states, hasQuorum, step }) => [
    `${Math.round((atMs - startMs) / 1000)} s`,
    ...nodes.map(node => states.get(node) ?? '-'),
    hasQuorum ? 'yes' : 'NO',
    step,
  ]);
  const shown = rows.length > MAX_ROWS ? [...rows.slice(0, MAX_ROWS / 2), ['…'], ...rows.slice(-MAX_ROWS / 2)] : rows;
  const table = [['time', ...nodes, 'quorum', 'step'], ...shown];
  const widthOf = (column: number): number => Math.max(...table.map(row => row[column]?.length ?? 0));
  const lines = table.map(row => row.map((cell, column) => visibleLine(cell).padEnd(widthOf(column))).join('  '));
  return lines.map(line => line.trimEnd()).join('\n');
}

function failureText({ disturbance, problems, timeline, command }: FailedTrial): string {
  const reasons = problems.map(({ message, hint }) => {
    const [first = '', ...rest] = visibleText(message).split('\n');
    const advice = hint === undefined ? [] : [`  → ${indented(visibleText(hint), '    ').trimStart()}`];
    return [first, ...rest.map(line => indented(line, '  ')), ...advice].join('\n');
  });
  const parts = [
    [disturbance && `when ${visibleLine(disturbance)}:`, ...reasons].filter(Boolean).join('\n'),
    timeline.length > 0 && timelineText(timeline),
    command && `to repeat this test: ${command}`,
  ];
  return parts.filter(Boolean).join('\n\n');
}

export function resultText({ title, trials, durationMs, failures, assumptions, skipped }: TestResult): string {
  if (skipped !== undefined) return `  - ${visibleLine(title)}: skipped, because ${skipped}\n`;
  const effort = [trials > 1 && countOf(trials, 'trial'), seconds(durationMs)].filter(Boolean).join(', ');
  const head = `  ${failures.length > 0 ? '✘' : '✔'} ${visibleLine(title)}  ${effort}\n`;
  // An answer that was never asked for may be the reason why a test fails.
  const shown = assumptions.filter(({ kind }) => failures.length === 0 || kind === 'unused');
  const assumed = assumptionLines(shown, MAX_ASSUMPTIONS).map(line => `    ${visibleLine(line)}\n`);
  return head + assumed.join('') + failures.map(failure => `${indented(failureText(failure), '    ')}\n\n`).join('');
}

export function summaryText(results: readonly TestResult[]): string {
  const failed = results.filter(({ failures }) => failures.length > 0).length;
  const skipped = results.filter(result => result.skipped !== undefined).length;
  const parts = [
    `${results.length - failed - skipped} passed`,
    `${failed} failed`,
    skipped > 0 && `${skipped} skipped`,
  ];
  return `${countOf(results.length, 'test')}: ${parts.filter(Boolean).join(', ')}\n`;
}

export function resultsAsJunit(results: readonly TestResult[]): string {
  const cases = results.map(({ file, title, durationMs, failures, assumptions, skipped }): JunitCase => {
    const common = { suite: file, name: title, seconds: durationMs / 1000 };
    if (skipped !== undefined) return { ...common, outcome: 'skipped', content: skippedElement(skipped) };
    const [message] = failures[0]?.problems[0]?.message.split('\n') ?? [];
    if (message === undefined)
      return { ...common, outcome: 'passed', content: outputElement(assumptionLines(assumptions)) };
    const content = failureElement('test', message, failures.map(failureText).join('\n\n'));
    return { ...common, outcome: 'failure', content };
  });
  return junitDocument(
    'quorate test',
    Map.groupBy(cases, ({ suite }) => suite),
  );
}
