// Renders the report of `quorate status` as human-readable text.

import { isDeepStrictEqual } from 'node:util';
import { introduce } from '../../core/commands/choice.ts';
import { costOf } from '../../core/commands/costs.ts';
import { type Caller, formatCommand, STATUS } from '../../core/commands/next-command.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { NO_QUORUM } from '../../diagnosis/impact.ts';
import { ifNeverBack, type Overview, type StatusReport, statusReport } from '../../diagnosis/report.ts';
import { timeOf } from '../../diagnosis/words.ts';
import { renderMembership } from '../output/membership.ts';
import { fitLines, table } from '../output/text/columns.ts';
import { oneLine } from '../output/text/format.ts';
import { type Paint, unpainted } from '../output/text/paint.ts';

export { type StatusReport, statusReport };

const IMPACT_STYLES = { 'read-write': 'bold', 'read-only': 'red', down: 'red', unknown: 'yellow' } as const;

/** Without `details`, a finding shows no more lines of evidence than this. */
const MAX_EVIDENCE = 3;

const USUAL_COLUMNS = 80;

type Hinted = Pick<StatusReport['plan'][number], 'hint' | 'hintParts'>;

/** A line of the report. One with a command is never broken, so that it can be pasted. */
type Line = string | { readonly command: string };

/** Joins the lines, and wraps them to the width of the terminal. A terminal that does not know its width reports 0. */
function layOut(lines: readonly Line[], columns: number): string {
  return lines
    .map(line => `${typeof line === 'string' ? fitLines(line, columns || USUAL_COLUMNS) : line.command}\n`)
    .join('');
}

/**
 * Renders the impact, members, causes and plan, and then the next action. `details` adds each check, all evidence and
 * notes, and the known bugs. The result ends with a newline.
 */
export function renderStatus(
  report: StatusReport,
  paint: Paint = unpainted,
  details = false,
  columns = Number.POSITIVE_INFINITY,
  caller: Caller = {},
): string {
  const { fallback, notes, remarks = [], relevantRemarks = [], otherClusters } = report;
  const isShown = ({ canWait }: { readonly canWait?: true }): boolean => details || !canWait;
  const plan = report.plan.filter(isShown);
  const lines = [
    ...(details ? detailLines(report) : checkSummary(report)),
    ...(details ? [...remarks, ...notes] : relevantRemarks).map(note => `${paint('cyan', 'note')}: ${oneLine(note)}`),
    ...otherClusters.map(
      name => `another etcd cluster: ${formatCommand({ ...STATUS, site: { etcd_cluster: name } }, caller)}`,
    ),
    ...(plan.length > 1 ? [paint('bold', 'plan:'), ...stepLines(plan)] : []),
    ...(fallback
      ? [paint('bold', `${ifNeverBack(fallback.nodes)}:`), ...stepLines(fallback.plan.filter(isShown), true)]
      : []),
    ...costLine(report, paint),
    ...lastLines(report, paint),
  ];
  return renderVerdict(report, paint, details, columns) + layOut(lines, columns);
}

/** Renders the beginning of the report: the overview, and the causes with their hints. */
export function renderVerdict(
  report: StatusReport,
  paint: Paint,
  details = false,
  columns = Number.POSITIVE_INFINITY,
): string {
  const causes = withoutRepeats(
    report.causes.filter(({ canWait }) => details || !canWait),
    report,
  );
  const lines =
    causes.length === 0 ? [report.advice.reason] : causes.flatMap(cause => causeLines(cause, paint, details));
  return renderOverview(report, paint, columns) + layOut(lines, columns);
}

/** Names the cost of the next command, unless the steps of the plan already have. */
function costLine({ advice: { run }, plan }: StatusReport, paint: Paint): readonly Line[] {
  const isListed = plan.filter(({ canWait }) => !canWait).length > 1;
  const cost = run && !isListed ? costOf(run) : undefined;
  return cost === undefined ? [] : [paint('yellow', `the next command ${oneLine(cost)}`)];
}

/**
 * Renders the next action as one command or one sentence. It is never a step of the fallback plan for permanently lost
 * nodes, because a tired operator will type whatever the last line says.
 */
function lastLines(
  { advice: { command, instead }, plan: [step], causes }: StatusReport,
  paint: Paint,
): readonly Line[] {
  if (command !== null) return [{ command: `${paint('bold', 'type next:')} ${command}` }];
  if (instead === undefined) return ['nothing to do'];
  const doNext = (text: string): Line => `${paint('bold', 'do next:')} ${oneLine(text)}`;
  if (!step || step.command !== undefined) return [doNext('remove the cause of that failure, as described above')];
  const asDescribed = doNext(`${step.action}, as described above`);
  if (causes.some(({ hint }) => hint !== undefined && hint === step.hint)) return [asDescribed];
  return step.hintParts ? [...hintLines(step, '  → '), asDescribed] : [doNext(instead)];
}

/** Renders the impact and the member table, which are the first lines of the status report. */
export function renderOverview(overview: Overview, paint: Paint, columns = Number.POSITIVE_INFINITY): string {
  const { service, text } = overview.impact;
  return layOut([paint(IMPACT_STYLES[service], oneLine(text)), ...memberLines(overview, paint, columns)], columns);
}

function memberLines(overview: Overview, paint: Paint, columns: number): readonly string[] {
  const { clusterId, members, quorumStatus, impact } = overview;
  if (clusterId === undefined || !quorumStatus) return [];
  const lags = new Map(members.flatMap(({ id, lag }) => (lag === undefined ? [] : [[id, lag] as const])));
  // Show the node name of each member, because findings and commands refer to nodes.
  const named = members.map(({ name, node = name, ...member }) => ({
    ...member,
    name: name && node !== name ? `${node} (${name})` : name,
  }));
  // Members that are cut off from each other may all answer, and yet have no quorum.
  const spareVoters = impact.text === NO_QUORUM.text ? -1 : quorumStatus.spareVoters;
  const view = { clusterId, members: named, quorumStatus: { ...quorumStatus, spareVoters } };
  return [renderMembership(view, paint, lags, columns, impact.service !== 'unknown').trimEnd()];
}

/**
 * Findings that one step removes together have that step's hint, which is shown only with the first of them. A command
 * that the plan lists is not offered beside it.
 */
function withoutRepeats(causes: StatusReport['causes'], { plan }: StatusReport): StatusReport['causes'] {
  const listed = plan.length > 1 ? plan.map(({ command }) => command) : [];
  return causes.map(({ hint, hintParts, ...cause }, at) => {
    if (hint === causes[at - 1]?.hint) return cause;
    const parts = hintParts?.filter(({ commands }) => !commands.some(command => listed.includes(command)));
    return withoutUndefined({ ...cause, hint, hintParts: parts });
  });
}

function causeLines(cause: StatusReport['causes'][number], paint: Paint, details: boolean): readonly Line[] {
  const { kind, severity, text, sinceMs, evidence = [] } = cause;
  const tag = `[${kind}, ${sinceMs === undefined ? 'new' : `since ${timeOf(sinceMs)}`}]`;
  return [
    `${paint(severity === 'error' ? 'red' : 'yellow', severity)}: ${oneLine(text)} ${paint('dim', tag)}`,
    ...(details ? evidence : evidence.slice(0, MAX_EVIDENCE)).map(line => `    ${line}`),
    ...hintLines(cause, '  → '),
  ];
}

/** Renders a hint after `lead`. A command ends its line, and gets one of its own unless it fits after its purpose. */
function hintLines({ hint, hintParts = [{ text: hint ?? '', commands: [] }] }: Hinted, lead: string): readonly Line[] {
  if (hint === undefined) return [];
  const offers = hintParts.filter(({ commands }) => commands.length > 0);
  const note = hintParts.filter(part => !offers.includes(part)).map(({ text }) => text);
  if (offers.length === 0) return note.map(text => lead + oneLine(text));
  return offers.flatMap(({ text, commands }, index): readonly Line[] => {
    // The first purpose continues the note.
    const words = `${lead}${oneLine([...(index === 0 ? note : []), text].join('. '))}:`;
    const command = oneLine(commands.join('; '));
    const isShort = `${words} ${command}`.length <= USUAL_COLUMNS;
    return isShort
      ? [{ command: `${words} ${command}` }]
      : [words, { command: `${' '.repeat(lead.length + 2)}${command}` }];
  });
}

function stepLines(steps: StatusReport['plan'], withHints = false): readonly Line[] {
  const shown = steps.map(({ action, command, run, ...hint }) => ({
    title: oneLine(introduce({ purpose: action, cost: run && costOf(run) })),
    below:
      command === undefined ? hintLines(withHints ? hint : {}, '     ') : [{ command: `     ${oneLine(command)}` }],
  }));
  // Two causes can have steps that read the same.
  const distinct = shown.filter((step, i) => !isDeepStrictEqual(step, shown[i - 1]));
  return distinct.flatMap(({ title, below }, i) => [`  ${i + 1}. ${title}`, ...below]);
}

const detailLines = (report: StatusReport): readonly string[] => [
  ...table([
    ['CHECK', 'OUTCOME', ''],
    ...report.checks.map(({ name, outcome, text }) => [name, outcome, oneLine(text)]),
  ]),
  ...(report.bcmVersion === undefined ? [] : [`BCM ${report.bcmVersion}`]),
  ...lastScheduled(report),
];

function lastScheduled({ snapshotSchedule, backup }: StatusReport): readonly string[] {
  const last = snapshotSchedule?.last;
  return last && last.path === backup?.path ? [`last scheduled snapshot: ${timeOf(last.takenMs)}, ${last.path}`] : [];
}

/** Beside an error, most gaps follow from it, so they are only counted. */
function checkSummary(report: StatusReport): readonly string[] {
  const { checks, causes, remarks = [], relevantRemarks = [] } = report;
  const namesOf = (some: StatusReport['checks']): string => some.map(({ name }) => name).join(', ');
  const incomplete = checks.filter(({ outcome }) => outcome === 'incomplete');
  const hasError = causes.some(({ severity }) => severity === 'error');
  const gaps = hasError ? [] : [...Map.groupBy(incomplete, ({ text }) => oneLine(text))];
  const rest = [
    [causes.filter(({ canWait }) => canWait).length, 'warning'],
    [hasError ? incomplete.length : 0, 'incomplete check'],
    [remarks.length - relevantRemarks.length, 'note'],
  ] as const;
  const counts = rest.filter(([count]) => count > 0).map(([count, noun]) => `${count} ${noun}${count > 1 ? 's' : ''}`);
  const passed = checks.filter(({ outcome }) => outcome === 'passed');
  return [
    ...(causes.length === 0 ? [`checked: ${namesOf(passed)}`, ...lastScheduled(report)] : []),
    ...gaps.map(([why, some]) => `not fully checked (${namesOf(some)}): ${why}`),
    ...(counts.length > 0 ? [`--details shows ${counts.join(' and ')}`] : []),
  ];
}
