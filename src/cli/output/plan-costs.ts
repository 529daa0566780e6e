// Consequences of a change that its verdict does not cover.
import { unreachable } from '../../core/event.ts';
import type { Risk, Verdict } from '../../core/guard.ts';
import { describeDestruction } from './destruction.ts';

/** Returns the reason why a change can't be undone, or undefined if it can. */
export function whyIrreversible({ risk }: Verdict): string | undefined {
  switch (risk.kind) {
    case 'membership': {
      const who = risk.member.name ?? risk.member.peerUrl ?? risk.member.id ?? 'the member';
      switch (risk.change) {
        case 'promote':
        case 'add-voter':
          return `from then on ${who} counts towards quorum, and removing it again needs quorum`;
        case 'remove':
          return `${who} can only come back as a new member, with an empty data directory`;
        case 'add-learner':
        case 'update':
          return undefined;
        default:
          return unreachable(risk.change);
      }
    }
    case 'service':
      if (!risk.movesAside) return describeDestruction(risk);
      return `the data of ${risk.hosts.join(', ')} are moved aside, and cannot be used again once the cluster has changed without them`;
    case 'opaque':
      return 'the effect of the command is unknown';
    case 'compaction':
      return `the values of keys before revision ${risk.revision} can no longer be read`;
    case 'exposure':
      return `the old data on ${risk.hosts.join(', ')} may be deleted`;
    case 'configuration':
    case 'file':
    case 'leadership':
    case 'start':
    case 'unit':
      return undefined;
    default:
      return unreachable(risk);
  }
}

/** Announces the restart that may follow a change, if there is one. */
export function describePossibleRestart(risk: Risk): string | undefined {
  if (risk.kind !== 'service' || !risk.mayRestart) return undefined;
  const { by, hosts, withinMs } = risk.mayRestart;
  return `${by} may restart etcd on ${hosts.join(', ')} within ${withinMs / 1000} s: writes would pause until it is back`;
}

/** Describes how long a change is expected to interrupt writes. Returns undefined if writes continue. */
export function expectedInterruption({ kind, risk, reason, before, after }: Verdict): string | undefined {
  switch (risk.kind) {
    case 'membership':
      return risk.change === 'remove' ? 'a moment; if the member is the leader, leadership moves first' : undefined;
    case 'service':
      if (kind === 'refused' && after !== undefined && after.spareVoters < 0)
        return risk.effect === 'restart' ? `until etcd has restarted on ${risk.hosts.join(', ')}` : 'for good';
      if (risk.mayRestart) return describePossibleRestart(risk);
      // The change affects a learner, or a host that is not a member.
      if (before === undefined || before.healthy === after?.healthy) return undefined;
      return kind === 'interrupts' ? reason : 'a moment, if the member is the leader';
    case 'opaque':
    case 'compaction':
    case 'exposure':
    case 'configuration':
    case 'file':
    case 'leadership':
    case 'start':
    case 'unit':
      return undefined;
    default:
      return unreachable(risk);
  }
}
