import { type PlanNote, type PlannedChange, type QuorumStatus, refusalsOf } from '../../core/guard.ts';
import { countOf } from '../../core/units/count-of.ts';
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
 * first refused step, whose reason the ending has. Ends with a newline.
 */
export function renderPlannedChanges(steps: readonly PlannedChange[], options: Options = {}): string {
  const { paint = unpainted, columns = 120, isBrief = false, allowed = [] } = options;
  const notesAt = (step?: number): string[] =>
    (options.notes ?? []).filter(note => note.step === step).map(({ text }) => oneLine(text));
  const now = currentStatus(steps, options.now);
  const refusedAt = steps.findIndex(step => isRefused(step, allowed));
  const reached = refusedAt < 0 ? steps : steps.slice(0, refusedAt + 1);
  // The host column is left out if there is only one host.
  const hosts = new Set(steps.filter(hasRow).map(step => step.host));
  const host = (name: string) => (hosts.size > 1 ? [name] : []);
  const room = Math.max(24, columns - BESIDE_STEP - (hosts.size > 1 ? 2 + Math.max(...[...hosts].map(width)) : 0));

  const head = [
    ' '.repeat(String(reached.length).length + 1),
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
  const digits = String(reached.length).length;
  const indent = ' '.repeat(digits + 5);
  const noteLines = (note: string) =>
    wrap(note, Math.max(30, columns - indent.length)).map(line => paint('dim', indent + line));
  const repeated = new Set(steps.map(({ name }) => name).filter((name, i, all) => all.indexOf(name) !== i));
  const said = new Set<string>();
  const isNews = (text: string): boolean => !said.has(text) && said.add(text).size > 0;
  const [present = '', ...morePresent] = wrap(options.members === undefined ? 'now' : `now: ${options.members}`, room);
  if (now) rows.push(['', present, ...host(''), ...numbers(now), ''], ...morePresent.map(line => ['', line]));
  const states = now ? [now] : [];
  let lasting = now;
  for (const [i, step] of reached.entries()) {
    if (step.onlyIf !== undefined && step.onlyIf !== steps[i - 1]?.onlyIf)
      append(wrap(`Only if ${oneLine(step.onlyIf)}:`, columns));
    const number = `${i + 1}.`.padStart(digits + 1);
    if (!hasRow(step)) {
      const [first, ...more] = wrap(
        shortLine(step, notesAt(i + 1), isBrief, repeated.has(step.name)),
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
    if (after) states.push(after);
    const [title = '', ...rest] = wrap(distinctTitle(steps, step), room);
    rows.push([number, title, ...host(step.host), ...numbers(after), paint(verdictStyle[kind], kind)]);
    for (const more of rest) rows.push(['', more]);
    const isExplained = i !== refusedAt && !(isBrief && isRoutine(step));
    // The same fall of the fault tolerance is explained only once.
    const explanation = isExplained ? explain(step).filter(text => kind !== 'fragile' || isNews(text)) : [];
    const remarks = [describeDestruction(risk) ?? [], explanation, describePossibleRestart(risk) ?? [], notesAt(i + 1)];
    append(remarks.flat().flatMap(noteLines));
  }
  const right = ['VOTERS', 'LEARNERS', 'QUORUM', 'TOLERANCE'].map(title => head.indexOf(title));
  const optional = ['QUORUM', 'LEARNERS'].map(title => head.indexOf(title));
  const lines = fittedTable(rows, { columns, right, optional }).flatMap((line, i) => [line, ...(below.get(i) ?? [])]);
  const later = steps.length - reached.length;
  if (later > 0) lines.push(paint('dim', `    and ${countOf(later, 'later step')}`));
  const footnotes = legendOf(states);
  if (options.writesIdentity && refusedAt < 0)
    footnotes.push(isBrief ? IDENTITY_NOTE : `${IDENTITY_NOTE} ${IDENTITY_SWITCH}`);
  const footer = footnotes.flatMap(note => wrap(note, columns)).map(line => paint('dim', line));
  const notes = refusedAt < 0 ? notesAt().flatMap(note => wrap(note, columns)) : [];
  return `${[...lines, ...notes, ...footer].join('\n')}\n`;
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

/** Explains the cells that are not plain numbers, if the table has any. */
function legendOf(states: readonly QuorumStatus[]): string[] {
  const meanings: string[] = [];
  const weakened = states.find(({ healthy, voters }) => healthy !== voters);
  if (weakened) {
    const { healthy, voters } = weakened;
    meanings.push(`${healthy}/${voters} means ${healthy} of ${voters} voters healthy`);
  }
  if (states.some(({ spareVoters }) => spareVoters < 0)) meanings.push('none means no quorum, so no writes');
  return meanings.length === 0 ? [] : [`${meanings.join('; ')}.`];
}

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

function explain({ verdict }: PlannedChange): string[] {
  const refusals = refusalsOf(verdict);
  if (refusals.length === 0) return verdict.reason === '' ? [] : [oneLine(verdict.reason)];
  const risks = refusals.map(({ name }) => name);
  return [...refusals.map(({ reason }) => oneLine(reason)), `permitted by --allow ${risks.join(',')}`];
}
