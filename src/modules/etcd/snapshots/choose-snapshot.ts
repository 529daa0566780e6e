// Chooses the snapshot that a module reads, and finds a host that has it.

import { posix } from 'node:path';
import type { Advice } from '../../../core/commands/advice.ts';
import { seeStatus } from '../../../core/commands/choice.ts';
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { undecidedCluster } from '../../../etcd/client/access.ts';
import { describeFailure, etcdctlHosts, otherHost } from '../../../etcd/client/client.ts';
import { nodeOf } from '../../../etcd/client/find-member.ts';
import { REMOTE } from '../../../etcd/client/offsite/copies.ts';
import { mayBeRemote } from '../../../etcd/client/offsite/open.ts';
import { readKnownCluster } from '../../../etcd/client/survey/evidence.ts';
import { chooseBackups, type Lineage } from '../../../facts/snapshots/choose.ts';
import { readLineage } from '../../../facts/snapshots/lineage.ts';
import { snapshotsOn } from '../../../facts/snapshots/on-hosts.ts';
import { readCommand } from '../../../host/read-command.ts';

interface Wanted {
  readonly snapshot: string;
  readonly directory: string;
}

interface Choice {
  readonly path: string;
  readonly node: string;
  readonly passedOver?: string | undefined;
}

/**
 * Chooses a snapshot, and the first of `hosts` that has it. Throws Failure `task-failed` if there is no snapshot, if the
 * newest is visibly damaged, or if only the user can choose.
 */
export async function chooseSnapshot(
  probe: Probe,
  { snapshot, directory }: Wanted,
  hosts: readonly string[],
): Promise<Choice> {
  if (probe.cluster.name === '') throw undecidedCluster(probe);
  if (snapshot !== '') return await whereIs(probe, { snapshot, directory }, hosts);

  const lineage = await readRecordedLineage(probe);
  const { snapshots, unasked } = await snapshotsOn(probe, hosts, [directory]);
  const { newest, former, unusable, doubt, passedOver } = await chooseBackups(
    // Verification is skipped here, because the caller verifies the chosen snapshot.
    { folders: [directory], list: async () => snapshots, verify: async () => undefined },
    lineage,
  );
  const chosen = snapshots.find(one => one === (newest ?? former));
  const damaged = snapshots.find(({ path }) => path === unusable?.path);
  const takeOne = { playbook: 'snapshot' };
  if (damaged && damaged.takenMs >= (chosen?.takenMs ?? 0))
    throw new Failure('task-failed', `the newest snapshot, ${damaged.path}, cannot be restored: ${damaged.damage}`, {
      note: 'take another one, or name an older one in `snapshot`',
      choices: [{ purpose: 'To take one', command: takeOne, replacesRun: true }],
    });
  if (doubt !== undefined)
    throw new Failure('task-failed', `you must name a snapshot in ${directory}: ${doubt}`, {
      note: 'add -e snapshot=NAME',
      choices: [
        { purpose: 'To list them', command: { report: 'snapshots' }, replacesRun: true },
        {
          purpose: 'If the earlier data were given up on purpose',
          command: { report: 'status', options: ['--accept'] },
        },
      ],
    });
  if (chosen) return { path: chosen.path, node: chosen.hosts[0] ?? probe.name, passedOver };
  throw notFound(`no snapshot of this cluster in ${directory}`, hosts, unasked, {
    choices: [{ purpose: 'To take one', command: takeOne, replacesRun: true }],
  });
}

/** Completes the lineage from this machine's record, which knows of restores, and the members of a cluster that is down. */
async function readRecordedLineage(probe: Probe): Promise<Lineage> {
  const lineage = await readLineage(probe, probe.cluster);
  const { restore, acceptedMs, seen, memberIds } = await readKnownCluster(probe, probe.cluster.access);
  const isRestored = restore !== undefined && restore.clusterId === (lineage.live?.id ?? seen.clusterId);
  return {
    ...lineage,
    memberIds: lineage.live ? lineage.memberIds : memberIds,
    sinceMs: Math.max(acceptedMs, isRestored ? restore.atMs : 0),
  };
}

/**
 * Sorts the leader's host after those of the followers, because a restore loads the disk, and a busy disk on the leader
 * delays all writes. Hosts without a member come last, because they may lack the programs of etcd.
 */
export async function followersFirst(probe: Probe): Promise<readonly string[]> {
  if (probe.cluster.name === '') throw undecidedCluster(probe);
  const { live: cluster } = await readLineage(probe, probe.cluster);
  const leader = cluster?.members.find(({ id }) => id === cluster.leaderId);
  const leading = leader && nodeOf(probe, leader);
  const members = cluster?.members.map(member => nodeOf(probe, member)) ?? [];
  const rank = (host: string): number => (members.includes(host) ? Number(host === leading) : 2);
  return etcdctlHosts(probe, probe.cluster.access).toSorted((a, b) => rank(a) - rank(b));
}

/** Returns the first of `hosts` that answers. */
export async function firstReachable(probe: Probe, hosts: readonly string[]): Promise<string> {
  const unasked = new Map<string, string>();
  for (const node of hosts) {
    try {
      await otherHost(probe, node).read(readCommand(['test', '-d', '/']));
      return node;
    } catch (error) {
      unasked.set(node, describeFailure(error));
    }
  }
  throw notFound('no host', hosts, unasked, { choices: [seeStatus()] });
}

async function whereIs(probe: Probe, { snapshot, directory }: Wanted, hosts: readonly string[]): Promise<Choice> {
  const path = posix.resolve(directory, snapshot);
  const unasked = new Map<string, string>();
  for (const node of hosts) {
    try {
      if ((await otherHost(probe, node).read(readCommand(['test', '-f', path]))).code === 0) return { path, node };
    } catch (error) {
      unasked.set(node, describeFailure(error));
    }
  }
  if (REMOTE.test(snapshot)) throw mayBeRemote(snapshot);
  throw notFound(`no file ${path}`, hosts, unasked, {
    note: 'copy it to one of these hosts',
    choices: [{ purpose: 'To list the snapshots', command: { report: 'snapshots' }, replacesRun: true }],
  });
}

function notFound(
  what: string,
  hosts: readonly string[],
  unasked: ReadonlyMap<string, string>,
  advice: Advice,
): Failure {
  const asked = hosts.filter(host => !unasked.has(host));
  const problems = [...unasked].map(([host, why]) => `${host} cannot be asked: ${why}`);
  if (asked.length === 0) return new Failure('task-failed', problems.join('; '), { choices: [seeStatus()] });
  return new Failure(
    'task-failed',
    [`there is ${what} on ${asked.toSorted().join(', ')}`, ...problems].join('; '),
    advice,
  );
}
