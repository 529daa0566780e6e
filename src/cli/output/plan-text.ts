import type { PlannedChange } from '../../core/guard.ts';
import { quorumLine, renderMembership } from './membership.ts';
import type { PlannedStep, PlanReport } from './plan.ts';
import { type PlannedChangesOptions, renderPlannedChanges } from './planned-changes.ts';
import { runTimeText } from './run-time.ts';
import { simulationLines } from './simulation.ts';
import { wrap } from './text/columns.ts';
import {
  changeLine,
  countOf,
  errorLines,
  oneLine,
  shownStatus,
  statusStyle,
  titleOf,
  verdictStyle,
  visible,
} from './text/format.ts';
import { type Paint, unpainted } from './text/paint.ts';

const WORD = 14;

/**
 * Renders a plan for people: the cluster, the tasks, the planned changes and their consequences. Ends with a newline.
 */
export function renderPlan(report: PlanReport, options: PlannedChangesOptions = {}): string {
  const { paint = unpainted, columns = 120 } = options;
  const { playbook, inputs, members, steps, warnings } = report;
  const shown = steps.filter(step => step.status !== 'skipped');
  const changes = plannedChangesOf(steps);
  const skipped = steps.length - shown.length;
  const sections = [
    [
      `${paint('bold', playbook)}  ${paint('cyan', 'plan: changes nothing')}`,
      ...Object.entries(inputs).map(([name, value]) => paint('dim', `  ${name} = ${oneLine(JSON.stringify(value))}`)),
    ],
    members ? [renderMembership(members, paint).trimEnd()] : [],
    [
      paint('bold', 'The steps'),
      ...shown.flatMap(step => stepLines(step, paint, columns)),
      ...(skipped > 0 ? [paint('dim', `${countOf(skipped, 'step')} not needed`)] : []),
    ],
    changes.length > 0 ? [paint('bold', 'Planned changes'), renderPlannedChanges(changes, options).trimEnd()] : [],
    costs(steps, 'noReturn', 'No way back from', paint, columns),
    costs(steps, 'interruption', 'Writes stop', paint, columns),
    warnings.map(warning => paint('yellow', `warning: ${oneLine(warning)}`)),
    ending(report, paint),
    report.simulation ? simulationLines(report.simulation, paint, columns) : [],
  ];
  const texts = sections.filter(lines => lines.length > 0).map(lines => lines.join('\n'));
  return `${texts.join('\n\n')}\n`;
}

function plannedChangesOf(steps: readonly PlannedStep[]): readonly PlannedChange[] {
  return steps.flatMap(({ where, verdicts }) =>
    verdicts.map(verdict => ({
      task: where.task,
      name: where.name,
      within: where.item === undefined ? where.within : [...where.within, where.item],
      host: where.host,
      verdict,
    })),
  );
}

function stepLines(step: PlannedStep, paint: Paint, columns: number): string[] {
  const { where, changes, text, error, verdicts } = step;
  const report = error ? errorLines(error) : { message: [] };
  const below = [
    ...changes.map(changeLine),
    ...(text === undefined ? [] : visible(text).trimEnd().split('\n')),
    ...report.message.map(line => paint('red', line)),
    ...(report.hint === undefined ? [] : [`→ ${report.hint}`]),
    ...verdicts.flatMap(({ kind, reason, after }) => [
      paint(verdictStyle[kind], `${kind}: ${oneLine(reason)}`),
      ...(after ? [`${kind === 'interrupts' ? 'meanwhile' : 'then'} ${quorumLine(after)}`] : []),
    ]),
  ];
  const room = Math.max(30, columns - WORD - 2);
  return [
    `${paint(statusStyle[shownStatus(where.name, step)], wordOf(step).padEnd(WORD))}${titleOf(where)}`,
    ...below.flatMap(line => wrap(line, room)).map(line => `${' '.repeat(WORD + 2)}${line}`),
  ];
}

function wordOf(step: PlannedStep): string {
  const { status, changes } = step;
  switch (status) {
    case 'changed':
      return 'would change';
    case 'unknown':
      return changes.length > 0 ? 'would do' : 'then';
    default:
      return shownStatus(step.where.name, step);
  }
}

function costs(
  steps: readonly PlannedStep[],
  what: 'noReturn' | 'interruption',
  title: string,
  paint: Paint,
  columns: number,
): string[] {
  const lines = steps.flatMap(({ where, verdicts }) =>
    verdicts.flatMap(verdict => {
      const consequence = verdict[what];
      return consequence === undefined ? [] : [`${titleOf(where)}: ${consequence}`];
    }),
  );
  const wrapped = lines.flatMap(line =>
    wrap(line, Math.max(30, columns - 4)).map((l, i) => `${i === 0 ? '  ' : '    '}${l}`),
  );
  return lines.length === 0 ? [] : [paint('bold', title), ...wrapped];
}

function ending({ outcome, error, yes, steps, runTime }: PlanReport, paint: Paint): string[] {
  if (outcome !== 'done') {
    const report = error ? errorLines(error) : { message: [`it would end as ${outcome}`] };
    const allow = yes.allow.map(name => `--allow ${name}`).join(' ');
    return [
      ...report.message.map((line, i) => paint('red', i === 0 ? line : `  ${line}`)),
      ...(report.hint === undefined ? [] : [`→ ${report.hint}`]),
      ...(outcome === 'refused' && allow !== '' ? [`it would take: ${allow}`] : []),
    ];
  }
  const changes = steps.filter(({ status, changes }) => status === 'changed' || changes.length > 0).length;
  if (changes === 0) return ['nothing to change'];
  const allow = yes.allow.map(name => ` and --allow ${name}`).join('');
  const asked = yes.changes ? `; run asks for confirmation (or takes --yes)${allow}` : '';
  const time = runTime ? [`the run will take ${runTimeText(runTime)}`] : [];
  return [`${countOf(changes, 'step')} would change something${asked}`, ...time];
}
