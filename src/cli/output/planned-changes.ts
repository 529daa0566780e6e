import { type PlanNote, type PlannedChange, type QuorumStatus, refusalsOf } from '../../core/guard.ts';
import { countOf } from '../../core/units/count-of.ts';
import { condense, fallbackLine, gravestEffects, type PlanEntry, rangeOf } from './condensed-plan.ts';
import { describeDestruction } from './destruction.ts';
import type { Detail, Layout } from './detail.ts';
import { describePossibleRestart } from './plan-costs.ts';
import { fittedTable, width, wrap } from './text/columns.ts';
import { changeLine, oneLine, shownVerdict, titleWithItem, verdictStyle } from './text/format.ts';
import { hostList } from './text/host-ranges.ts';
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
  const { rows = Number.POSITIVE_INFINITY, allowed, isBrief, verbose = 0 } = options;
  const whole = tableLines(steps, options);
  const fits = whole.length + AROUND_TABLE + (isBrief ? 0 : MEMBER_ROWS) <= rows;
  const staysWhole = fits || verbose > 0 || steps.some(step => isRefused(step, allowed));
  return `${(staysWhole ? whole : tableLines(steps, options, condense(steps))).join('\n')}\n`;
}

/** The rows of the screen that the run's title and the question need. */
const AROUND_TABLE = 4;
/** The rows of the table of members, which stands above the plan of a user's playbook. */
const MEMBER_ROWS = 8;

function tableLines(steps: readonly PlannedChange[], options: Options, condensed?: readonly PlanEntry[]): string[] {
  const { paint = unpainted, columns = 120, isBrief = false, allowed = [] } = options;
  const notesAt = (step?: number): string[] =>
    (options.notes ?? []).filter(note => note.step === step).map(({ text }) => oneLine(text));
  const now = currentStatus(steps, options.now);
  const refusedAt = steps.findIndex(step => isRefused(step, allowed));
  const reached = refusedAt < 0 ? steps : steps.slice(0, refusedAt + 1);
  const entries = condensed ?? reached.map((step, at): PlanEntry => ({ numbers: [at + 1], step }));
  const digits = Math.max(1, ...entries.map(entry => rangeOf(entry.numbers).length));
  // The host column is left out if there is only one host. A condensed row names its hosts in its title.
  const hosts = new Set(steps.filter(hasRow).map(step => step.host));
  const hasColumn = hosts.size > 1 && !condensed;
  const host = (name: string) => (hasColumn ? [name] : []);
  const beside = BESIDE_STEP + Math.max(0, digits - 2) + (hasColumn ? 2 + Math.max(...[...hosts].map(width)) : 0);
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
  const noteLines = (note: string) =>
    wrap(note, Math.max(30, columns - indent.length)).map(line => paint('dim', indent + line));
  const repeated = new Set(steps.map(({ name }) => name).filter((name, i, all) => all.indexOf(name) !== i));
  const said = new Set<string>();
  const isNews = (text: string): boolean => !said.has(text) && said.add(text).size > 0;
  const [present = '', ...morePresent] = wrap(options.members === undefined ? 'now' : `now: ${options.members}`, room);
  if (now) rows.push(['', present, ...host(''), ...numbers(now), ''], ...morePresent.map(line => ['', line]));
  let lasting = now;
  for (const [i, { step, fallback, ...entry }] of entries.entries()) {
    if (!fallback && step.onlyIf !== undefined && step.onlyIf !== steps[i - 1]?.onlyIf)
      append(wrap(`Only if ${oneLine(step.onlyIf)}:`, columns));
    const number = `${rangeOf(entry.numbers)}.`.padStart(digits + 1);
    const notes = entry.numbers.flatMap(notesAt).filter(text => !condensed || isNews(text));
    if (fallback || !hasRow(step)) {
      const [first, ...more] = wrap(
        fallback ? fallbackLine(fallback) : shortLine(step, notes, isBrief, repeated.has(step.name)),
        Math.max(30, columns - indent.length),
      );
      append([`${number}  ${first}`, ...more.map(line => indent + line)]);
      continue;
    }
    const { risk, before } = step.verdict;
    const { kind } = shownVerdict(step.verdict, allowed);
    // A safe change whose verdict has no quorum status shows what the earlier ones have left. A restart leaves nothing.
    const after = step.verdict.after ?? (kind === 'safe' ? lasting : undefined);
    lasting = risk.kind === 'service' && risk.effect === 'restart' ? before : after;
    const place = hosts.size > 1 && condensed ? ` (${step.host})` : '';
    const [title = '', ...rest] = wrap(distinctTitle(steps, step) + place, room);
    rows.push([number, title, ...host(step.host), ...numbers(after), paint(verdictStyle[kind], kind)]);
    for (const more of rest) rows.push(['', more]);
    const isExplained = i !== refusedAt && !(isBrief && isRoutine(step));
    if (condensed) {
      // The row shows the fault tolerance, and the last lines have what is destroyed and what pauses writes.
      const isSaid = ['membership', 'service', 'leadership'].includes(risk.kind);
      const remarks = [...(isSaid ? permissionOf(step) : explain(step).filter(isNews)), ...notes];
      if (remarks.length > 0) append(noteLines(remarks.join('; ')));
      continue;
    }
    // The same fall of the fault tolerance is explained only once.
    const explanation = isExplained ? explain(step).filter(text => kind !== 'fragile' || isNews(text)) : [];
    const remarks = [describeDestruction(risk) ?? [], explanation, describePossibleRestart(risk) ?? [], notes];
    append(remarks.flat().flatMap(noteLines));
  }
  const right = ['VOTERS', 'LEARNERS', 'QUORUM', 'TOLERANCE'].map(title => head.indexOf(title));
  const optional = ['QUORUM', 'LEARNERS'].map(title => head.indexOf(title));
  const lines = fittedTable(rows, { columns, right, optional }).flatMap((line, i) => [line, ...(below.get(i) ?? [])]);
  const later = steps.length - reached.length;
  if (later > 0) lines.push(paint('dim', `    and ${countOf(later, 'later step')}`));
  if (refusedAt >= 0) return lines;
  const wrapped = (texts: readonly string[]) => texts.flatMap(text => wrap(text, columns));
  const identity = isBrief ? IDENTITY_NOTE : `${IDENTITY_NOTE} ${IDENTITY_SWITCH}`;
  return [
    ...lines,
    ...wrapped(notesAt()),
    ...wrapped(options.writesIdentity ? [identity] : []).map(line => paint('dim', line)),
    ...wrapped(condensed ? gravestEffects(steps, condensed) : []).map(line => paint('yellow', line)),
  ];
}

/** True for a step that concerns the quorum. The others get a short line without numbers. */
function hasRow({ verdict: { kind, risk } }: PlannedChange): boolean {
  return kind !== 'safe' || (risk.kind !== 'file' && risk.kind !== 'compaction');
}

function shortLine(step: PlannedChange, notes: readonly string[], isBrief: boolean, isRepeated: boolean): string {
  const { name, within, unjudged, verdict } = step;
  const title = titleWithItem(name, isBrief && !isRepeated ? [] : within);
  const changes = unjudged?.changes.map(changeLine) ?? [];
  // A shipped step names its host if that matters.
  const isPlaced = (isBrief && changes.length === 0) || unjudged?.on.every(host => title.includes(host)) !== false;
  const reason = isBrief && verdict.risk.kind === 'file' ? [] : explain(step);
  const details = [...reason, ...changes, ...notes].join('; ');
  return `${title}${isPlaced ? '' : ` (${hostList(unjudged?.on ?? [])})`}${details && `: ${details}`}`;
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

/** If one task changes the members several times, as a join of kubeadm does, each of its rows also names its change. */
export function distinctTitle(steps: readonly PlannedChange[], step: PlannedChange): string {
  const titleOf = ({ name, within }: PlannedChange): string => titleWithItem(name, within);
  const { risk } = step.verdict;
  if (risk.kind !== 'membership') return titleOf(step);
  const isShared = steps.some(
    other => other !== step && other.task === step.task && other.host === step.host && titleOf(other) === titleOf(step),
  );
  return isShared ? `${titleOf(step)}: ${risk.change.replace('-', ' ')}` : titleOf(step);
}

/** Returns the words that follow the title of a step that may not be made, in a list without headings. */
export const conditionSuffix = ({ onlyIf }: PlannedChange): string =>
  onlyIf === undefined ? '' : ` (only if ${oneLine(onlyIf)})`;

/** The width of the columns that are always there, except the step and the host, including separators. */
const BESIDE_STEP = 36;

/**
 * True for a safe change that needs no explanation. Other changes, such as a compaction, have a cost even if they are
 * safe for the quorum.
 */
function isRoutine({ verdict: { kind, risk } }: PlannedChange): boolean {
  if (risk.kind === 'service' && risk.reinstalls) return false;
  return kind === 'safe' && ['membership', 'service', 'leadership'].includes(risk.kind);
}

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

function explain(step: PlannedChange): string[] {
  const { verdict } = step;
  const refusals = refusalsOf(verdict);
  if (refusals.length === 0) return verdict.reason === '' ? [] : [oneLine(verdict.reason)];
  return [...refusals.map(({ reason }) => oneLine(reason)), ...permissionOf(step)];
}

function permissionOf({ verdict }: PlannedChange): string[] {
  const risks = refusalsOf(verdict).map(({ name }) => name);
  return risks.length > 0 ? [`permitted by --allow ${risks.join(',')}`] : [];
}
