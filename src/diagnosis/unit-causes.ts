import type { DataOwner } from '../etcd/model/wal.ts';
import type { Cause } from './cause.ts';
import type { NodeReport } from './node-report.ts';
import type { NodeState } from './situation.ts';

/**
 * Why etcd would not find the data of its member, though they are there: then nothing may be concluded from the directory in which it
 * would look. `wanted`: whose data are meant, as far as that is known.
 */
export function whatHidesData(
  { name, role }: Pick<NodeState, 'name' | 'role'>,
  { unit, data }: NodeReport,
  wanted: Partial<DataOwner>,
): Cause | undefined {
  const { directory, elsewhere, unmounted } = data;
  const { memberId, clusterId } = wanted;
  const isOwn = (owner: DataOwner): boolean =>
    (memberId ?? owner.memberId) === owner.memberId && (clusterId ?? owner.clusterId) === owner.clusterId;
  const missing: Cause = {
    kind: 'unit-missing',
    node: name,
    outside: role === null,
    ...(unit.file === undefined ? {} : { other: unit.file }),
  };
  if (data.owner && isOwn(data.owner)) return unit.exists ? undefined : missing;
  if (unmounted !== undefined) return { kind: 'not-mounted', node: name, directory, mountPoint: unmounted };
  const [found] = [...elsewhere].find(([, owner]) => isOwn(owner)) ?? [];
  if (found === undefined) return undefined;
  // What comes to light behind a mask is another unit than BCM's, in whose place the mask has come.
  if (unit.masked || !unit.exists) return missing;
  return { kind: 'data-elsewhere', node: name, directory, found, dropIns: unit.dropIns };
}
