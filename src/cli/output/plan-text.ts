import { adviceIn } from '../../core/commands/advice.ts';
import { IDENTITY_ANNOUNCEMENT } from '../../core/event.ts';
import { countOf } from '../../core/units/count-of.ts';
import { type Detail, foldedInto, isChange, type Layout, needsAttention, shownInputs } from './detail.ts';
import { adviceLines } from './ending/advice-lines.ts';
import { quorumLine, renderMembers } from './membership.ts';
import type { PlanReport } from './plan.ts';
import { conditionSuffix, renderPlannedChanges } from './planned-changes.ts';
import { hasChanges, type PlannedStep } from './planned-step.ts';
import { runTimeText } from './run-time.ts';
import { simulationLines } from './simulation.ts';
import { paragraphs, wrap } from './text/columns.ts';
import {
  changeLine,
  errorLines,
  oneLine,
  shownStatus,
  shownVerdict,
  statusStyle,
  titleOf,
  verdictStyle,
  visible,
  warningText,
} from './text/format.ts';
import { type Paint, unpainted } from './text/paint.ts';

const WORD = 14;

/**
 * Renders a plan for people: the cluster, the tasks, the planned changes and their consequences. Ends with a newline.
 */
export function renderPlan(report: PlanReport, options: Detail & Partial<Omit<Layout, 'isBrief'>> = {}): string {
  const { paint = unpainted, columns = 120, brief } = options;
  const layout = { ...options, paint, columns, isBrief: brief !== undefined };
  const { playbook, inputs, members, steps, plannedChanges } = report;
  const writesIdentity = report.warnings.includes(IDENTITY_ANNOUNCEMENT);
  const inTable = report.notes?.map(({ text }) => text);
  const warnings = report.warnings.filter(warning => warning !== IDENTITY_ANNOUNCEMENT && !inTable?.includes(warning));
  const shown = steps.filter(step => step.status !== 'skipped');
  const skipped = brief ? 0 : steps.length - shown.length;
  const sections = [
    [
      `${paint('bold', brief?.playbook ?? playbook)}  ${paint('cyan', 'plan: changes nothing')}`,
      ...shownInputs(inputs, options).map(([name, value]) => paint('dim', `  ${name} = ${value}`)),
    ],
    members ? [renderMembers(members, layout).trimEnd()] : [],
    [
      paint('bold', 'The tasks'),
      ...byPhase(shown, options).flatMap(({ phase, steps }) =>
        phase === undefined ? steps.flatMap(step => stepLines(step, layout)) : phaseLines(phase, steps, layout),
      ),
      ...(skipped > 0 ? [paint('dim', `${countOf(skipped, 'task')} not needed`)] : []),
    ],
    plannedChanges.length > 0
      ? [
          paint('bold', 'Planned changes'),
          renderPlannedChanges(plannedChanges, {
            ...layout,
            writesIdentity,
            notes: report.notes,
            now: members?.quorumStatus,
          }).trimEnd(),
        ]
      : [],
    costs(report, 'noReturn', 'Cannot be undone', paint, columns),
    costs(report, 'interruption', 'Writes pause', paint, columns),
    warnings.map(warning => paint('yellow', warningText(warning))),
    ending(report, paint, columns),
    report.simulation ? simulationLines(report.simulation, paint, columns) : [],
  ];
  return `${paragraphs(...sections).join('\n')}\n`;
}

/** Groups consecutive steps that are folded into the same phase, or into none. */
function byPhase(steps: readonly PlannedStep[], detail: Detail) {
  const groups: { readonly phase: string | undefined; readonly steps: PlannedStep[] }[] = [];
  for (const step of steps) {
    const phase = foldedInto(step.where, detail);
    const last = groups.at(-1);
    if (last && last.phase === phase) last.steps.push(step);
    else groups.push({ phase, steps: [step] });
  }
  return groups;
}

/** Renders a phase with the names of its changes and the messages of its steps. */
function phaseLines(phase: string, steps: readonly PlannedStep[], layout: Layout & Detail): string[] {
  const indented = { ...layout, columns: layout.columns - 2 };
  const below = steps.flatMap(step => {
    if (step.error && needsAttention(step)) return stepLines(step, indented);
    // Show the files that quorate generates, so that the user can check them.
    if (isChange(step) && (step.where.module === 'etcd_unit' || layout.patch)) return stepLines(step, indented);
    if (isChange(step)) return [`${layout.paint('yellow', 'would change'.padEnd(WORD))}${titleOf(step.where)}`];
    return needsAttention(step) && step.text !== undefined ? visible(step.text).trimEnd().split('\n') : [];
  });
  return [oneLine(phase), ...below.map(line => `  ${line}`)];
}

function stepLines(step: PlannedStep, { paint, columns, allowed, patch }: Layout & Detail): string[] {
  const { where, changes, text, error, verdicts } = step;
  const report = error ? errorLines(error) : { message: [] };
  const below = [
    ...(text === undefined ? [] : visible(text).trimEnd().split('\n')),
    ...report.message.map(line => paint('red', line)),
    ...(report.hint === undefined ? [] : [`→ ${report.hint}`]),
    ...verdicts
      .map(verdict => ({ ...verdict, ...shownVerdict(verdict, allowed) }))
      .flatMap(({ kind, reason, after }) => [
        paint(verdictStyle[kind], `${kind}: ${oneLine(reason)}`),
        ...(after ? [`${kind === 'interrupts' ? 'meanwhile' : 'afterwards'}: ${quorumLine(after)}`] : []),
      ]),
  ];
  const room = Math.max(30, columns - WORD - 2);
  const changeLines = changes.flatMap(change => [...wrap(changeLine(change), room), ...(patch?.(change) ?? [])]);
  return [
    `${paint(statusStyle[shownStatus(where.name, step)], wordOf(step).padEnd(WORD))}${titleOf(where)}`,
    ...[...changeLines, ...below.flatMap(line => wrap(line, room))].map(line => `${' '.repeat(WORD + 2)}${line}`),
  ];
}

function wordOf(step: PlannedStep): string {
  const { status, changes } = step;
  switch (status) {
    case 'changed':
      return 'would change';
    case 'unknown':
      return changes.length > 0 ? 'would do' : 'not known yet';
    default:
      return shownStatus(step.where.name, step);
  }
}

function costs(
  { steps, plannedChanges }: PlanReport,
  what: 'noReturn' | 'interruption',
  title: string,
  paint: Paint,
  columns: number,
): string[] {
  const lines = steps.flatMap(({ where, verdicts }) => {
    const change = plannedChanges.find(({ task }) => task === where.task);
    if (!change) return [];
    const consequences = verdicts.flatMap(verdict => verdict[what] ?? []);
    return consequences.map(consequence => `${titleOf(where)}${conditionSuffix(change)}: ${consequence}`);
  });
  const wrapped = lines.flatMap(line =>
    wrap(line, Math.max(30, columns - 4)).map((l, i) => `${i === 0 ? '  ' : '    '}${l}`),
  );
  return lines.length === 0 ? [] : [paint('bold', title), ...wrapped];
}

function ending(
  { outcome, error, yes, steps, plannedChanges, runTime }: PlanReport,
  paint: Paint,
  columns: number,
): string[] {
  if (outcome !== 'done') {
    const report = error ? errorLines(error) : { message: [`the run would end as ${outcome}`] };
    const allow = yes.allow.map(name => `--allow ${name}`).join(' ');
    return [
      ...report.message.map((line, i) => paint('red', i === 0 ? line : `  ${line}`)),
      ...(error ? adviceLines(adviceIn(error), paint, columns) : []),
      ...(outcome === 'refused' && allow !== '' ? [`to accept the risk: ${allow}`] : []),
    ];
  }
  const changes = steps.filter(hasChanges).length;
  if (changes === 0) return ['nothing to change'];
  const allow = yes.allow.map(name => `, and needs --allow ${name}`).join('');
  const time = runTime ? [`the run will take ${runTimeText(runTime)}`] : [];
  if (!yes.changes) return [`${countOf(changes, 'task')} would change something`, ...time];
  return [`run asks to confirm ${countOf(plannedChanges.length, 'step')} (or takes --yes)${allow}`, ...time];
}
