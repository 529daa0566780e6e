// Measures a cluster before and after a run's changes. No measurement changes a key.

import type { ClusterAccess } from '../../core/guard.ts';
import type { Host } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import type { ExaminationScope, Measurement } from '../../core/survey/checks.ts';
import { formatBytes } from '../../core/units/bytes.ts';
import { writeThrough } from '../client/change.ts';
import type { Client } from '../client/client.ts';
import { nodeOf } from '../client/find-member.ts';
import { tryConnections } from '../client/paths/connections.ts';
import { readCluster } from '../client/read-cluster.ts';
import { attempt } from '../client/reads.ts';
import { hasNoRoom, readSpace } from '../client/space.ts';
import { type Cluster, displayName, type ObservedMember } from '../model/cluster.ts';
import { valueIfRead } from '../model/value-or-reason.ts';

const ALARMS = ['NOSPACE', 'CORRUPT'];

/** Runs the checks in `scope`. Returns undefined if the cluster has no quorum or cannot be read. */
export async function examine(
  host: Host,
  access: ClusterAccess,
  { connections, linksOf, writesThrough }: ExaminationScope,
): Promise<readonly Measurement[] | undefined> {
  const view = await orNothing(() => readCluster(host, access));
  if (!view?.cluster.linearizable) return undefined;
  const { cluster, client } = view;
  const members = cluster.members.map(member => ({ member, on: nodeOf(host, member) ?? displayName(member) }));
  const writers = members.filter(
    ({ member, on }) => member.role === 'voter' && member.health === 'healthy' && (writesThrough?.includes(on) ?? true),
  );
  const [tried, writes] = await Promise.all([
    connections ? tryConnections(host, view, access, linksOf) : [],
    Promise.all(writers.map(({ member, on }) => checkWrite(host, client, member, on))),
  ]);
  const serving = members.map(({ member, on }) =>
    checkOf('serves', on, member.health === 'healthy' ? undefined : `the member on ${on} does not serve`),
  );
  return [...serving, ...tried, ...writes, ...ALARMS.map(alarm => checkAlarm(alarm, cluster))];
}

export function checkOf(kind: Measurement['kind'], subject: string, failure: string | undefined): Measurement {
  return { kind, subjects: [subject], result: failure === undefined ? 'passed' : 'failed', why: failure ?? '' };
}

function checkAlarm(alarm: string, { alarms }: Cluster): Measurement {
  return checkOf(
    'alarm',
    alarm,
    alarms.some(({ kind }) => kind === alarm) ? `the alarm ${alarm} is raised` : undefined,
  );
}

/** etcd applies its quota only to requests that add data, so the room is read from the member's metrics. */
async function checkWrite(host: Host, client: Client, member: ObservedMember, on: string): Promise<Measurement> {
  const [answer, space] = await Promise.all([
    attempt(async () => ({ value: await writeThrough(host, client, member) })),
    readSpace(client, member),
  ]);
  if ('value' in space && hasNoRoom(space.value)) {
    const sizes = `its database has ${formatBytes(space.value.size)}, and its quota is ${formatBytes(space.value.quota)}`;
    return checkOf('write', on, `the member on ${on} has no room for a write, because ${sizes}`);
  }
  const written = valueIfRead(answer);
  if (written?.kind === 'done') return checkOf('write', on, undefined);
  const failure = 'why' in answer ? answer : written;
  if (failure?.isUnmeasured) {
    const why = `the test of a write through ${on} gets no answer (${failure.why})`;
    return { kind: 'write', subjects: [on], result: 'untested', isLate: true, why };
  }
  if (written && !/permission denied|user name is empty/.test(written.why))
    return checkOf('write', on, `nothing can be written through the member on ${on} (${written.why})`);
  const why = `writes cannot be tested (${written?.why ?? `${client.probe.name} does not answer`})`;
  return { kind: 'write', subjects: [on], result: 'untested', why };
}
