import type { PlanNote, PlannedChange, QuorumStatus } from '../../core/guard.ts';
import { countOf } from '../../core/units/count-of.ts';
import type { Detail, Layout } from './detail.ts';
import { condense } from './plan-table/condensed-plan.ts';
import { notesAt, type PlanRow, type PlanRows, rowsInFull } from './plan-table/plan-rows.ts';
import { fittedTable, width, wrap } from './text/columns.ts';
import { oneLine, shownVerdict, verdictStyle } from './text/format.ts';
import { unpainted } from './text/paint.ts';

interface Options extends Partial<Layout>, Detail {
  /** The events announce the identity key as a warning. Nothing is wrong, so people see it as part of the plan. */
  readonly writesIdentity?: boolean;
  readonly notes?: readonly PlanNote[] | undefined;
  /** The cluster as the run has read it. */
  readonly now?: QuorumStatus | undefined;
  /** If these are given, the table has them and its title in its first rows, which saves three lines of the screen. */
  readonly members?: string | undefined;
}

/**
 * Renders the planned changes as a table: the cluster after each change, and the verdict with its reason. The first row
 * is the current state. The brief form does not explain routine changes. The table of a refused plan ends at the
 * first refused step, whose reason the ending has. A table that would not fit above the question is condensed. Ends with a
 * newline.
 */
export function renderPlannedChanges(steps: readonly PlannedChange[], options: Options = {}): string {
  const { rows: height = Number.POSITIVE_INFINITY, paint = unpainted, columns = 120 } = options;
  const { allowed, isBrief = false, verbose = 0, notes = [] } = options;
  const plan = { steps, notes, isBrief };
  const now = currentStatus(steps, options.now);
  const refusedAt = steps.findIndex(step => isRefused(step, allowed));
  const inFull = rowsInFull(plan, refusedAt);
  if (refusedAt >= 0) {
    const later = steps.length - inFull.rows.length;
    const omitted = later > 0 ? [paint('dim', `    and ${countOf(later, 'later step')}`)] : [];
    return `${[...tableLines(inFull.rows, now, options), ...omitted].join('\n')}\n`;
  }

  const wrapped = (texts: readonly string[]) => texts.flatMap(text => wrap(text, columns));
  const identity = isBrief ? IDENTITY_NOTE : `${IDENTITY_NOTE} ${IDENTITY_SWITCH}`;
  const linesOf = ({ rows, warnings }: PlanRows): string[] => [
    ...tableLines(rows, now, options),
    ...wrapped(notesAt(plan)),
    ...wrapped(options.writesIdentity ? [identity] : []).map(line => paint('dim', line)),
    ...wrapped(warnings).map(line => paint('yellow', line)),
  ];
  const whole = linesOf(inFull);
  const fits = whole.length + AROUND_TABLE + (isBrief ? 0 : MEMBER_ROWS) <= height;
  return `${(fits || verbose > 0 ? whole : linesOf(condense(plan))).join('\n')}\n`;
}

/** The rows of the screen that the run's title and the question need. */
const AROUND_TABLE = 4;
/** The rows of the table of members, which stands above the plan of a user's playbook. */
const MEMBER_ROWS = 8;

function tableLines(planRows: readonly PlanRow[], now: QuorumStatus | undefined, options: Options): string[] {
  const { paint = unpainted, columns = 120, allowed = [] } = options;
  const digits = Math.max(1, ...planRows.map(({ number }) => number.length));
  const hosts = planRows.flatMap(({ host }) => host ?? []);
  const hasColumn = hosts.length > 0;
  const host = (name = '') => (hasColumn ? [name] : []);
  const beside = BESIDE_STEP + Math.max(0, digits - 2) + (hasColumn ? 2 + Math.max(...hosts.map(width)) : 0);
  const room = Math.max(24, columns - beside);

  const head = [
    ' '.repeat(digits + 1),
    options.members === undefined ? 'STEP' : 'Planned changes',
    ...host('HOST'),
    'VOTERS',
    'LEARNERS',
    'QUORUM',
    'TOLERANCE',
    'VERDICT',
  ];
  const rows: string[][] = [head.map(title => paint('dim', title))];
  /** By row, the lines that follow it, up to the next row. */
  const below = new Map<number, string[]>();
  const append = (lines: readonly string[]) =>
    below.set(rows.length - 1, [...(below.get(rows.length - 1) ?? []), ...lines]);
  const indent = ' '.repeat(digits + 5);
  const wrapIndented = (text: string) => wrap(text, Math.max(30, columns - indent.length));
  const [present = '', ...morePresent] = wrap(options.members === undefined ? 'now' : `now: ${options.members}`, room);
  if (now) rows.push(['', present, ...host(''), ...numbers(now), ''], ...morePresent.map(line => ['', line]));
  let lasting = now;
  for (const row of planRows) {
    const { heading, verdict } = row;
    if (heading !== undefined) append(wrap(heading, columns));
    const number = `${row.number}.`.padStart(digits + 1);
    if (verdict) {
      const { risk, before } = verdict;
      const { kind } = shownVerdict(verdict, allowed);
      // A safe change whose verdict has no quorum status shows what the earlier ones have left. A restart leaves nothing.
      const after = verdict.after ?? (kind === 'safe' ? lasting : undefined);
      lasting = risk.kind === 'service' && risk.effect === 'restart' ? before : after;
      const [title = '', ...rest] = wrap(row.title, room);
      rows.push([number, title, ...host(row.host), ...numbers(after), paint(verdictStyle[kind], kind)]);
      for (const more of rest) rows.push(['', more]);
    } else {
      const [first, ...more] = wrapIndented(row.title);
      append([`${number}  ${first}`, ...more.map(line => indent + line)]);
    }
    append(row.remarks.flatMap(wrapIndented).map(line => paint('dim', indent + line)));
  }
  const right = ['VOTERS', 'LEARNERS', 'QUORUM', 'TOLERANCE'].map(title => head.indexOf(title));
  const optional = ['QUORUM', 'LEARNERS'].map(title => head.indexOf(title));
  return fittedTable(rows, { columns, right, optional }).flatMap((line, i) => [line, ...(below.get(i) ?? [])]);
}

export const isRefused = ({ verdict }: PlannedChange, allowed: readonly string[] | undefined): boolean =>
  shownVerdict(verdict, allowed).kind === 'refused';

/**
 * A verdict assumes the earlier changes, also those that are not steps, so it stands in only for a missing reading, or
 * if the plan is about another cluster than the one that was read.
 */
function currentStatus(steps: readonly PlannedChange[], read: QuorumStatus | undefined): QuorumStatus | undefined {
  const first = steps.find(({ verdict }) => verdict.before)?.verdict.before;
  return first && read?.voters === first.voters ? read : first;
}

const IDENTITY_NOTE = 'The run also writes the key quorate/identity, to recognize these data later.';
const IDENTITY_SWITCH = 'QUORATE_IDENTITY=off prevents that.';

/** Returns the words that follow the title of a step that may not be made, in a list without headings. */
export const conditionSuffix = ({ onlyIf }: PlannedChange): string =>
  onlyIf === undefined ? '' : ` (only if ${oneLine(onlyIf)})`;

/** The width of the columns that are always there, except the step and the host, including separators. */
const BESIDE_STEP = 36;

function numbers(quorumStatus: QuorumStatus | undefined): string[] {
  if (!quorumStatus) return ['?', '?', '?', '?'];
  const { voters, healthy, learners, quorum, spareVoters } = quorumStatus;
  return [
    healthy === voters ? String(voters) : `${healthy}/${voters}`,
    String(learners),
    String(quorum),
    spareVoters < 0 ? 'none' : String(spareVoters),
  ];
}
