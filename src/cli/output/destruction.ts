import type { Risk } from '../../core/guard.ts';

/** Says what a change destroys. The verdict does not, because a change can be safe for the quorum and still do that. */
export function describeDestruction(risk: Risk): string | undefined {
  if (risk.kind !== 'service') return undefined;
  const hosts = risk.hosts.join(', ') || 'the members';
  if (risk.effect === 'restore')
    return `what was written after the snapshot would not be in the new cluster; the old data of ${hosts} would be moved aside`;
  if (risk.effect !== 'wipe' || risk.movesAside) return undefined;
  if (risk.wipesDisks) return `the disks of ${hosts} would be wiped, with everything on them`;
  const data = `${risk.path ?? "etcd's data"} on ${hosts}`;
  return `${data} would be ${risk.replaced ? 'overwritten' : 'erased'}, with no copy kept`;
}
