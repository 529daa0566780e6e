import type { MembershipView, QuorumStatus } from '../../core/guard.ts';
import { countOf } from '../../core/units/count-of.ts';
import { compareTexts } from '../../core/value.ts';
import type { Layout } from './detail.ts';
import { fittedTable, labelledRows } from './text/columns.ts';
import { oneLine } from './text/format.ts';
import { type Paint, unpainted } from './text/paint.ts';

/**
 * Renders a table of the members and a line about quorum. Ends with a newline. `lags` has the number of entries that
 * each member, by ID, is behind the leader; without it, the column is left out. The peer URLs are left out if the
 * table would be wider than `columns`.
 */
export function renderMembership(
  view: MembershipView,
  paint: Paint = unpainted,
  lags?: ReadonlyMap<string, number>,
  columns = Number.POSITIVE_INFINITY,
  isCertain = true,
): string {
  const lag = (text: string) => (lags ? [text] : []);
  const rows = inOrder(view).map(member => [
    oneLine(member.name) || '(not started)',
    member.role,
    paint(healthStyle[member.health], member.health),
    member.leader ? 'leader' : '',
    ...lag(String(lags?.get(member.id) ?? '-')),
    member.id,
    oneLine(member.peerUrl),
  ]);
  const head = ['NAME', 'ROLE', 'HEALTH', 'LEADER', ...lag('LAG'), 'ID', 'PEER URL'].map(title => paint('dim', title));
  const lines = fittedTable([head, ...rows], { columns, right: lags ? [4] : [], optional: [head.length - 1] });
  return `${[...lines, quorumLine(view.quorumStatus, paint, isCertain)].join('\n')}\n`;
}

/** Renders the members for the beginning of a run or a plan. Ends with a newline. */
export function renderMembers(view: MembershipView, { paint, columns, isBrief }: Layout): string {
  if (!isBrief) return renderMembership(view, paint, undefined, columns);
  return `${labelledRows(memberRows('members', view, paint), columns).join('\n')}\n`;
}

/** Formats the members and the quorum as two rows for `labelledRows`. */
export function memberRows(label: string, view: MembershipView, paint: Paint): (readonly [string, string])[] {
  return [
    [label, memberNames(view)],
    ['', quorumLine(view.quorumStatus, paint)],
  ];
}

/**
 * Formats the quorum status, as in `3 voters, 0 learners; quorum 2; fault tolerance 1`. Adds the number of healthy
 * voters if some are unhealthy. `isCertain` is false if voters that could not be asked may have a quorum.
 */
export function quorumLine(quorumStatus: QuorumStatus, paint: Paint = unpainted, isCertain = true): string {
  const { voters, healthy, learners, quorum, spareVoters } = quorumStatus;
  const sick = healthy === voters ? '' : paint('red', ` (${healthy} healthy)`);
  const tooFew = isCertain ? paint('red', 'no quorum') : paint('yellow', 'fault tolerance unknown');
  const stands = spareVoters < 0 ? tooFew : `fault tolerance ${spareVoters}`;
  return `${countOf(voters, 'voter')}${sick}, ${countOf(learners, 'learner')}; quorum ${quorum}; ${stands}`;
}

/** A member that has never started has no name, but the run may know its node. */
type ShownMember = MembershipView['members'][number] & { readonly node?: string | undefined };

/** Lists the members on one line: `node001 (leader), node002, node003 (learner, not started)`. */
export function memberNames({ members }: { readonly members: readonly ShownMember[] }): string {
  return inOrder({ members })
    .map(({ name, node, peerUrl, id, leader, role, health }) => {
      const notes = [...(leader ? ['leader'] : []), ...(role === 'learner' ? ['learner'] : [])];
      if (health !== 'healthy') notes.push(name === '' ? 'not started' : health);
      const label = oneLine(name || node || URL.parse(peerUrl)?.hostname || id);
      return notes.length === 0 ? label : `${label} (${notes.join(', ')})`;
    })
    .join(', ');
}

/** Sorts by name; members that never started have no name and come last. */
function inOrder(view: { readonly members: readonly ShownMember[] }): readonly ShownMember[] {
  return view.members.toSorted((a, b) => Number(a.name === '') - Number(b.name === '') || compareTexts(a.name, b.name));
}

const healthStyle = { healthy: 'green', unhealthy: 'red', unknown: 'yellow' } as const;
