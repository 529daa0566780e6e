import { type PlannedChange, type QuorumStatus, refusalsOf } from '../../core/guard.ts';
import { table, width, wrap } from './text/columns.ts';
import { oneLine, titleWithItem, verdictStyle } from './text/format.ts';
import { type Paint, unpainted } from './text/paint.ts';

export interface PlannedChangesOptions {
  readonly paint?: Paint;
  /** Width for the reasons below each change. */
  readonly columns?: number;
}

/**
 * Renders the planned changes as a table: the cluster after each change, and the verdict with its reason. The first row
 * is the current state. Ends with a newline.
 */
export function renderPlannedChanges(steps: readonly PlannedChange[], options: PlannedChangesOptions = {}): string {
  const { paint = unpainted, columns = 120 } = options;
  const now = steps.find(s => s.verdict.before)?.verdict.before;
  // The host column is left out if there is only one host.
  const hosts = new Set(steps.map(step => step.host));
  const host = (name: string) => (hosts.size > 1 ? [name] : []);
  const room = Math.max(24, columns - BESIDE_STEP - (hosts.size > 1 ? 2 + Math.max(...[...hosts].map(width)) : 0));

  const head = ['', 'STEP', ...host('HOST'), 'VOTERS', 'LEARNERS', 'QUORUM', 'TOLERANCE', 'VERDICT'];
  const rows: string[][] = [head.map(title => paint('dim', title))];
  const below = new Map<number, string[]>();
  if (now) rows.push(['', 'as it is now', ...host(''), ...numbers(now), '']);
  let after = now;
  for (const [i, step] of steps.entries()) {
    const { kind } = step.verdict;
    // A safe change without numbers leaves the members as they are.
    after = step.verdict.after ?? (kind === 'safe' ? after : undefined);
    const [title = '', ...rest] = wrap(titleWithItem(step.name, step.within), room);
    rows.push([`${i + 1}.`, title, ...host(step.host), ...numbers(after), paint(verdictStyle[kind], kind)]);
    for (const more of rest) rows.push(['', more]);
    below.set(rows.length - 1, notes(step));
  }
  const right = [0, ...[3, 4, 5, 6].map(column => (hosts.size > 1 ? column : column - 1))];
  const indent = ' '.repeat(String(steps.length).length + 5);
  const noteLines = (note: string) =>
    wrap(note, Math.max(30, columns - indent.length)).map(line => paint('dim', indent + line));
  const lines = table(rows, right).flatMap((line, i) => [line, ...(below.get(i) ?? []).flatMap(noteLines)]);
  return `${lines.join('\n')}\n`;
}

/** The width of all columns except the step and the host, including separators. */
const BESIDE_STEP = 55;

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

function notes({ verdict }: PlannedChange): string[] {
  const refusals = refusalsOf(verdict);
  if (refusals.length === 0) return verdict.reason === '' ? [] : [oneLine(verdict.reason)];
  return [
    ...refusals.flatMap(({ reason, next }) => [oneLine(reason), `next: ${oneLine(next)}`]),
    `to permit it: --allow ${refusals.map(({ name }) => name).join(',')}`,
  ];
}
