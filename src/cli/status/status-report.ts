// Renders the report of `quorate status` as human-readable text.

import { type Caller, formatCommand, STATUS } from '../../core/commands/next-command.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { NO_QUORUM } from '../../diagnosis/impact.ts';
import { ifNeverBack, type Overview, type StatusReport, statusReport } from '../../diagnosis/report.ts';
import { timeOf } from '../../diagnosis/words.ts';
import { renderMembership } from '../output/membership.ts';
import { table } from '../output/text/columns.ts';
import { oneLine } from '../output/text/format.ts';
import { type Paint, unpainted } from '../output/text/paint.ts';

export { type StatusReport, statusReport };

const IMPACT_STYLES = { 'read-write': 'bold', 'read-only': 'red', down: 'red', unknown: 'yellow' } as const;

/**
 * Renders the impact, members, causes and plan, and then the next action. `details` adds each check and the known bugs.
 * The result ends with a newline.
 */
export function renderStatus(
  report: StatusReport,
  paint: Paint = unpainted,
  details = false,
  columns = Number.POSITIVE_INFINITY,
  caller: Caller = {},
): string {
  const { advice, causes, plan, fallback, notes, bcmVersion, otherClusters, exposedKeys } = report;
  const last = report.snapshotSchedule?.last;
  const lines = [
    ...(bcmVersion === undefined ? [] : [`BCM ${bcmVersion}`]),
    ...(causes.length === 0 ? [advice.reason] : causes.flatMap(cause => causeLines(cause, paint))),
    ...(details ? checkTable(report) : checkSummary(report)),
    ...[...(report.remarks ?? []), ...(details ? notes : [])].map(note => `${paint('cyan', 'note')}: ${oneLine(note)}`),
    ...(last && last.path === report.backup?.path
      ? [`last scheduled snapshot: ${timeOf(last.takenMs)}, ${last.path}`]
      : []),
    ...otherClusters.map(
      name => `another etcd cluster: ${formatCommand({ ...STATUS, site: { etcd_cluster: name } }, caller)}`,
    ),
    ...exposedKeys.map(
      folder =>
        `root on every node can read private keys of etcd that an earlier version left in ${folder}; to remove them: ${removeKeys(folder)}`,
    ),
    ...(plan.length > 1 ? [paint('bold', 'plan:'), ...stepLines(plan)] : []),
    ...(fallback ? [paint('bold', `${ifNeverBack(fallback.nodes)}:`), ...stepLines(fallback.plan, true)] : []),
    lastLine(advice, paint),
  ];
  return `${renderOverview(report, paint, columns)}${lines.join('\n')}\n`;
}

/**
 * Renders the next action. It is never a step of the fallback plan for permanently lost nodes, because a tired operator
 * will type whatever the last line says.
 */
function lastLine({ command, instead }: StatusReport['advice'], paint: Paint): string {
  if (command !== null) return `${paint('bold', 'type next:')} ${command}`;
  return instead === undefined ? 'nothing to do' : `${paint('bold', 'do next:')} ${oneLine(instead)}`;
}

/** Renders the impact and the member table, which are the first lines of the status report. */
export function renderOverview(overview: Overview, paint: Paint, columns = Number.POSITIVE_INFINITY): string {
  const { service, text } = overview.impact;
  return `${[paint(IMPACT_STYLES[service], oneLine(text)), ...memberLines(overview, paint, columns)].join('\n')}\n`;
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

function causeLines(
  { severity, text, evidence = [], hint }: StatusReport['causes'][number],
  paint: Paint,
): readonly string[] {
  return [
    `${paint(severity === 'error' ? 'red' : 'yellow', severity)}: ${oneLine(text)}`,
    ...evidence.map(line => `    ${line}`),
    ...(hint === undefined ? [] : [`  → ${hint}`]),
  ];
}

function stepLines(steps: StatusReport['plan'], withHints = false): readonly string[] {
  const shown = steps.map(({ action, command, hint }) => ({
    action,
    instruction: command ?? (withHints ? hint : undefined),
  }));
  // Two causes can have steps that read the same.
  const distinct = shown.filter(
    ({ action, instruction }, i) => action !== shown[i - 1]?.action || instruction !== shown[i - 1]?.instruction,
  );
  return distinct.flatMap(({ action, instruction }, i) => [
    `  ${i + 1}. ${oneLine(action)}`,
    ...(instruction === undefined ? [] : [`     ${oneLine(instruction)}`]),
  ]);
}

const checkTable = ({ checks }: StatusReport): readonly string[] =>
  table([['CHECK', 'OUTCOME', ''], ...checks.map(({ name, outcome, text }) => [name, outcome, oneLine(text)])]);

function checkSummary({ checks, causes }: StatusReport): readonly string[] {
  const namesOf = (some: StatusReport['checks']): string => some.map(({ name }) => name).join(', ');
  const passed = checks.filter(({ outcome }) => outcome === 'passed');
  const gaps = Map.groupBy(
    checks.filter(({ outcome }) => outcome === 'incomplete'),
    ({ text }) => oneLine(text),
  );
  return [
    ...(causes.length === 0 ? [`checked: ${namesOf(passed)}`] : []),
    ...[...gaps].map(([why, some]) => `not fully checked (${namesOf(some)}): ${why}`),
  ];
}

/** Returns a command that deletes the exposed private keys in a folder, without following symbolic links. */
function removeKeys(folder: string): string {
  const plain = folder.replaceAll(/[*?[\]\\]/g, '\\$&');
  return shellCommand(['find', folder, '-path', `${plain}/*/etc/*`, '-delete']);
}
