// Prints an ending. The outcome, the cause, the cluster and the choices always fit on the screen, and the details get
// the lines that are left.

import type { ErrorReport, UndoSummary, Where } from '../../../core/event.ts';
import type { MembershipView, ServiceRisk } from '../../../core/guard.ts';
import { describeService, WITHOUT_QUORUM } from '../../../core/survey/service.ts';
import type { Layout } from '../detail.ts';
import { memberNames } from '../membership.ts';
import { cut, labelledRows, paragraphs, width, wrap } from '../text/columns.ts';
import { errorLines, formatDuration, oneLine, titleOf, withTitle } from '../text/format.ts';
import { hostList } from '../text/host-ranges.ts';
import type { Paint } from '../text/paint.ts';
import { adviceLines, choiceLines } from './advice-lines.ts';
import type { Details, Ending } from './ending.ts';

type Row = readonly [label: string, text: string];

const OUTCOMES: Readonly<Record<Ending['outcome'], string>> = {
  failed: 'FAILED',
  unreachable: 'UNREACHABLE',
  refused: 'REFUSED',
  locked: 'LOCKED by another run',
  defect: 'BUG in quorate',
  interrupted: 'Interrupted',
  declined: 'Not confirmed',
};

/** The most entries of one kind of detail. */
const MAX_ENTRIES = 5;
/** The lines that the cause keeps, however many choices there are. */
const MIN_CAUSE_LINES = 2;

/** Returns the lines of an ending. Without `rows`, as in a log, neither its length nor its width has a limit. */
export function renderEnding(ending: Ending, given: Layout): readonly string[] {
  const layout = given.rows === undefined ? { ...given, columns: Number.POSITIVE_INFINITY } : given;
  const { paint, columns, rows = Number.POSITIVE_INFINITY } = layout;
  const { advice, showAll } = ending;
  const choices = adviceLines(advice, paint, columns);
  if (ending.isUneventful) {
    const changes = ending.changes.replace(/^./, letter => letter.toUpperCase());
    return paragraphs([`${paint('yellow', `${OUTCOMES[ending.outcome]}.`)} ${changes}.`], choices);
  }
  const wholeCause = causeLines(ending, layout);
  const compose = (cause: readonly string[], details: readonly Row[], more: readonly string[] = []) =>
    paragraphs(
      [...wrap(headline(ending, paint), columns), ...cause, ...undoLines(ending.undo, ending.cause?.error, layout)],
      clusterLines(ending, details, layout),
      [...choices, ...more],
    );
  // The shell's prompt takes the last line.
  const spareLines = (lines: readonly string[]): number => rows - 1 - heightOf(lines, columns);

  const missing = -spareLines(compose(wholeCause, []));
  if (missing > 0) {
    const kept = Math.max(MIN_CAUSE_LINES, wholeCause.length - missing - 1);
    const isCut = kept + 1 < wholeCause.length;
    const cause = isCut ? [...wholeCause.slice(0, kept), paint('dim', '… scroll up for the rest')] : wholeCause;
    const lines = compose(cause, []);
    // The whole message goes above the ending, where it scrolls out of sight.
    return [...(isCut ? [...wholeCause, ''] : []), ...(spareLines(lines) < 0 ? lines.filter(Boolean) : lines)];
  }
  const pointer = showAll ? choiceLines(showAll, paint, columns) : [];
  const more = spareLines(compose(wholeCause, [], pointer)) >= 0 ? pointer : [];
  let shown: readonly Row[] = [];
  for (const details of ending.details) {
    const sizes = Array.from({ length: MAX_ENTRIES }, (_, fewer) => MAX_ENTRIES - fewer);
    const candidates = sizes.map(size => [...shown, ...detailRows(details, size, columns)]);
    shown = candidates.find(candidate => spareLines(compose(wholeCause, candidate, more)) >= 0) ?? shown;
  }
  return compose(wholeCause, shown, more);
}

/** Counts the rows of the screen, on which a long command takes several. */
const heightOf = (lines: readonly string[], columns: number): number =>
  lines.reduce((sum, line) => sum + Math.max(1, Math.ceil(width(line) / columns)), 0);

function headline({ outcome, durationMs, step, changes }: Ending, paint: Paint): string {
  const word = paint(outcome === 'interrupted' || outcome === 'declined' ? 'yellow' : 'red', OUTCOMES[outcome]);
  return `${word} after ${formatDuration(durationMs)}${step === undefined ? '' : `, at ${step}`}: ${changes}`;
}

function causeLines({ cause }: Ending, { paint, columns, isBrief }: Layout): readonly string[] {
  if (!cause) return [];
  // The place in a shipped playbook is of no use to its user.
  const { place: _, ...withoutPlace } = cause.error;
  const [first = '', ...rest] = errorLines(isBrief ? withoutPlace : cause.error).message;
  const [where] = cause.executions;
  const lines = [
    ...wrap(where ? withTitle(titleOf(onAllHosts(where, cause.executions)), first) : first, columns),
    ...rest.flatMap(line => wrap(line, columns - 2)).map(line => `  ${line}`),
  ];
  return lines.map(line => paint('red', line));
}

/** Lets one execution stand for those of the same task on other hosts. */
function onAllHosts(where: Where, all: readonly Where[]): Where {
  const hosts = hostList([...new Set(all.map(({ host }) => host))]);
  // A title leaves out the items in `within` that the name has already.
  const within = where.within.concat(where.item ?? []);
  const { item: _, ...task } = where;
  return { ...task, within, host: hosts, on: where.on === where.host ? hosts : where.on };
}

/** Says which changes were taken back, and which are still in effect. */
export function undoLines(
  undo: UndoSummary | undefined,
  cause: ErrorReport | undefined,
  { paint, columns }: Layout,
): readonly string[] {
  if (!undo) return [];
  const { done, left, error } = undo;
  const lines = done.length > 0 ? wrap(`taken back: ${done.map(oneLine).join('; ')}`, columns) : [];
  if (left.length > 0)
    lines.push(...wrap(`still in effect: ${left.map(oneLine).join('; ')}`, columns).map(line => paint('yellow', line)));
  if (!error || cause?.message.startsWith(error.message)) return lines;
  const { message, hint } = errorLines(error);
  const texts = [`the undo failed: ${message.join(' ')}`, ...(hint ? [`→ ${hint}`] : [])];
  return [...lines, ...texts.flatMap(text => wrap(text, columns - 2)).map(line => `  ${line}`)];
}

function clusterLines({ cluster }: Ending, details: readonly Row[], { paint, columns }: Layout): readonly string[] {
  const rows: Row[] = [];
  if (typeof cluster === 'object') {
    rows.push(['members', memberNames(cluster.view)]);
    if (cluster.removed.length > 0) rows.push(['removed', cluster.removed.map(oneLine).join(', ')]);
  }
  const dimmed = [...rows, ...details].map(([label, text]): Row => [paint('dim', label), text]);
  const table = labelledRows(dimmed, columns - 2).map(line => `  ${line}`);
  if (cluster === undefined) return table;
  const sentence =
    cluster === 'unknown'
      ? 'unknown; it could not be read at the end'
      : describeCluster(cluster.view) + describePending(cluster.pending);
  return [...wrap(`${paint('bold', 'Cluster now:')} ${sentence}`, columns), ...table];
}

function describeCluster({ members, quorumStatus, alarms }: MembershipView): string {
  if (quorumStatus.spareVoters >= 0) return describeService(quorumStatus, alarms);
  const mayServe = members.filter(({ role, health }) => role === 'voter' && health !== 'unhealthy');
  return mayServe.length < quorumStatus.quorum ? WITHOUT_QUORUM : 'it is unknown whether clients can read and write';
}

function describePending(risk: ServiceRisk | undefined): string {
  if (!risk) return '';
  return `; but etcd ${risk.effect === 'restart' ? 'may be restarting' : 'is about to stop'} on ${hostList(risk.hosts)}`;
}

/** Returns at most `size` rows. An entry is cut after two lines, because `runs show` has it in full. */
function detailRows({ label, texts, count }: Details, size: number, columns: number): readonly Row[] {
  const entries = count <= size ? texts : texts.slice(0, Math.max(1, size - 1));
  const rest = count - entries.length;
  const lines = [
    ...entries.map(text => cut(oneLine(text), 2 * columns - 40)),
    ...(rest > 0 ? [`and ${rest} more`] : []),
  ];
  return lines.map((text, index) => [index === 0 ? label : '', text]);
}
