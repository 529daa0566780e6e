import type { Advice } from '../../core/commands/advice.ts';
import { seeStatus } from '../../core/commands/choice.ts';
import { type Cluster, displayName, type Member, votersOf } from '../model/cluster.ts';
import type { Assessment, MemberChange, Reason, RefusalReason } from '../model/quorum-impact.ts';
import { faultTolerance, observedQuorumStatus, type QuorumStatus } from '../model/quorum-status.ts';

/** A change to a cluster, with the assessment of its effect on the quorum. */
export interface AssessedChange {
  /** The cluster just before the change. In a dry run, that is a prediction. */
  readonly cluster: Cluster;
  /** The cluster as it is now. */
  readonly asRead: Cluster;
  /** Returns the number of the planned step that would have stopped a member. */
  stoppedBy?(member: Member): number | undefined;
  readonly step: MemberChange;
  readonly assessment: Assessment;
  /** True if the members only stop answering for a while, as during a defragmentation. */
  readonly keepsProcess?: boolean;
  /** How long the slowest of the members that restart took for its last start, if that is known. */
  readonly lastStartMs?: number | undefined;
}

/** Separates the voters that are down now from those that only the earlier steps of a dry run would take down. */
export function missingVoters({ cluster, asRead }: AssessedChange): {
  now: readonly Member[];
  later: readonly Member[];
} {
  const missing = votersOf(cluster.members).filter(({ health }) => health !== 'healthy');
  const now = missing.filter(({ id }) => asRead.members.some(one => one.id === id && one.health !== 'healthy'));
  return { now, later: missing.filter(member => !now.includes(member)) };
}

/** Says why voters are missing: "node003 is down, and step 1 would have stopped node001". */
export function describeMissing(change: AssessedChange): string {
  const { now, later } = missingVoters(change);
  const clauses = later.map(member => {
    const step = change.stoppedBy?.(member);
    const name = displayName(member);
    return step === undefined ? `${name} would not be running by then` : `step ${step} would have stopped ${name}`;
  });
  if (now.length > 0) clauses.unshift(`${namesOf(now)} ${now.length === 1 ? 'is' : 'are'} down`);
  return clauses.join(', and ');
}

/** Turns the reason for a verdict into a sentence for the user. */
export function explainReason(reason: Reason, change: AssessedChange): string {
  const { cluster, asRead, step, assessment, keepsProcess, lastStartMs } = change;
  const { before, after } = assessment;
  const missing = describeMissing(change);
  const hasQuorumNow = observedQuorumStatus(asRead).spareVoters >= 0;
  const names = namesIn(step, cluster);
  switch (reason) {
    case 'no-vote':
      return step.kind === 'add-learner' ? 'a learner has no vote' : 'the change affects no voter';
    case 'no-loss':
      return describeTolerance(before, after);
    case 'lost-already':
      return `the quorum ${hasQuorumNow ? 'would be lost by then' : 'is already lost'}, and this does not make it worse`;
    case 'falls-to-zero':
      return `fault tolerance falls from ${before.spareVoters} to ${after.spareVoters}: one more failure would cost the quorum`;
    case 'heals-by-itself':
      return `${keepsProcess ? `${names} does not answer meanwhile` : restarts(names)}: ${describePause(lastStartMs)}`;
    case 'no-snapshot':
      return `the cluster would have no quorum during the restart of ${names}, and no snapshot of these members was taken in the last ten minutes`;
    case 'voters-down':
      return `every voter must be healthy before this, but ${missing}`;
    case 'learner-down':
      return `${names} does not answer: if it were promoted, it would immediately count as a failed voter`;
    case 'quorum-lost': {
      const numbers = `${after.healthy} of ${after.voters} voters would be healthy, but the quorum is ${after.quorum}`;
      return missing === '' ? numbers : `${numbers}, because ${missing}`;
    }
    case 'last-voter':
      return `${names} is the last voter: without it there is no cluster`;
    case 'has-quorum':
      return `the cluster has a quorum, so ${names} can get data from the other members that are newer than any snapshot`;
    case 'only-copy':
      return `there ${hasQuorumNow ? 'would be no quorum by then' : 'is no quorum'}, and the data of ${names} may be needed to restore it`;
  }
}

/** Returns advice on what to do instead of a refused change. */
export function adviseInstead(reason: RefusalReason, change: AssessedChange): Advice {
  const { step } = change;
  const { now, later } = missingVoters(change);
  const down = namesOf(now);
  const isAboutVoters = reason === 'voters-down' || reason === 'quorum-lost' || reason === 'only-copy';
  const isOnlyPredicted = isAboutVoters && now.length === 0 && later.length > 0;
  // A platform restarts the others together when a member gets its role back.
  const mayBringBack = reason === 'voters-down' && step.kind === 'restart' && step.together && step.ids.length > 1;
  if (isOnlyPredicted && mayBringBack)
    return {
      note: `let the playbook start ${namesOf(later)} before this step, or use \`--allow voters-down\` if this task is what starts it`,
    };
  if (isOnlyPredicted)
    return {
      note: `let the playbook start ${namesOf(later)} before this step. With \`serial: 1\`, a play takes one member at a time`,
    };
  const first = (purpose: string): Advice => ({ choices: [seeStatus(purpose)] });
  switch (reason) {
    case 'no-snapshot':
      return { note: 'take a snapshot with the etcd_snapshot module right before the restart' };
    case 'voters-down':
      if (mayBringBack)
        return first(`Bring ${down} back first, or use \`--allow voters-down\` if this task is what brings it back`);
      return step.kind === 'add-learner' || step.kind === 'add-voter'
        ? first(`Bring ${down} back, or remove it before you add another`)
        : first(`Bring ${down} back first`);
    case 'learner-down':
      return { note: 'start etcd on the learner, then wait with wait_for_learner' };
    case 'quorum-lost':
      return down === '' ? first('Add or bring back a voter first') : first(`Bring ${down} back first`);
    case 'last-voter':
      return { note: 'add another member first' };
    case 'has-quorum':
      return {
        choices: [
          {
            purpose: 'Replace the member, so that it gets its data from the others',
            command: { playbook: 'replace-failed-member' },
          },
        ],
      };
    case 'only-copy':
      return first('Leave the data where they are, and bring the voters back first');
  }
}

function idsIn(step: MemberChange): readonly string[] {
  if ('ids' in step) return step.ids;
  return 'id' in step ? [step.id] : [];
}

function namesIn(step: MemberChange, cluster: Cluster): string {
  const ids = idsIn(step);
  return namesOf(cluster.members.filter(m => ids.includes(m.id)));
}

const namesOf = (members: readonly Member[]): string => members.map(displayName).toSorted().join(', ');

/**
 * Describes a restart that loses the quorum. A rolling restart would keep it, so several members must be restarting
 * together.
 */
const restarts = (names: string): string => (names.includes(', ') ? `${names} restart together` : `${names} restarts`);

function describePause(lastStartMs: number | undefined): string {
  if (lastStartMs === undefined) return 'writes pause (depends on database size)';
  return `writes pause (last start took ${Math.max(1, Math.round(lastStartMs / 1000))} s)`;
}

function describeTolerance(before: QuorumStatus, after: QuorumStatus): string {
  const [from, to] = [faultTolerance(before), faultTolerance(after)];
  if (from === to) return `fault tolerance stays at ${to}`;
  return `fault tolerance ${to > from ? 'rises' : 'falls'} from ${from} to ${to}`;
}
