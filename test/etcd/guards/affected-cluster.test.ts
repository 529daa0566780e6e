// Which cluster the guard reads for a change, if the task's host and its access settings suggest different ones.
import { describe, expect, test } from 'vitest';
import type { ClusterAccess, Risk } from '../../../src/core/guard.ts';
import type { Probe } from '../../../src/core/host.ts';
import { bcmCluster } from '../../../src/platforms/bcm/cluster.ts';
import { startStrayCluster } from '../../support/cluster-events.ts';
import { ask, type Event, guard, membership, poweredOff, service, start } from './in-memory.ts';

const accessOf = (risks: readonly Risk[]) => risks.map(risk => ('access' in risk ? risk.access : undefined));

test('a start is passed on to the guard as it is', async () => {
  expect((await ask({}, host => guard.locate(start('node003'), host))).value).toEqual([start('node003')]);
});

describe('a task on a host outside the inventory group, which runs an etcd of its own,', () => {
  const OWN = { group: 'etcd' };
  const UNRELATED = { endpoints: ['https://10.141.0.4:2379'] };
  const removal = membership('remove', 'node003');
  const unrelatedEtcd: Event = async cluster => {
    startStrayCluster(cluster, 'node004');
    await cluster.pass(5);
  };

  test.each<[string, Risk, string, ClusterAccess]>([
    ['changes the members of that etcd if it names no cluster', removal, 'node004', UNRELATED],
    ['changes the members of the cluster that it names', { ...removal, access: OWN }, 'node004', OWN],
    ["changes the members of the run's cluster if the host is the local machine", removal, 'localhost', OWN],
    ['is still judged if it stops etcd without naming a host', service('stop', ''), 'node004', UNRELATED],
    [
      'stops a member of the named cluster if the host is one through which that is reached',
      service('stop', 'node004', { access: { ...OWN, via: ['node004'] } }),
      'node004',
      OWN,
    ],
  ])('%s', async (_, risk, name, access) => {
    const { value } = await ask({ events: [unrelatedEtcd] }, host => {
      const group = (wanted: string) => host.group(wanted).filter(one => one !== 'node004');
      return guard.locate(risk, { ...host.peer('node004'), name, group });
    });
    expect(accessOf(value)).toMatchObject([access]);
  });
});

describe('a stop on a host of a second cluster', () => {
  const second = bcmCluster('second', 'etcd_second');
  const withSecondCluster = (probe: Probe): Probe => ({
    ...probe,
    clusters: [probe.cluster, second],
    group: name => (name === second.group ? ['node004'] : probe.group(name)),
  });

  test('is judged by that cluster even if the host is switched off', async () => {
    const { value } = await ask({ cluster: { platform: 'bcm' }, events: [poweredOff('node004')] }, host =>
      guard.locate(service('stop', 'node004'), withSecondCluster(host)),
    );
    expect(accessOf(value)).toEqual([second.access]);
  });
});
