// The start of an etcd without data: it may complete a new installation, but must not compete with an existing cluster.
import { describe, expect, test } from 'vitest';
import { type Risk, refusalsOf } from '../../../src/core/guard.ts';
import type { Host } from '../../../src/core/host.ts';
import { emptyDisk } from '../../../src/memory-cluster/events.ts';
import { put } from '../../identity/lost-majority.ts';
import { startEtcd, startStrayCluster } from '../../support/cluster-events.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import {
  ask,
  type Event,
  fails,
  guard,
  poweredOff,
  type Row,
  type Scene,
  service,
  start,
  stopped,
  verdictIs,
} from './in-memory.ts';

const checked: Event = cluster => statusOn(cluster);
const written: Event = cluster => put(cluster, 'key');
const emptied =
  (node: string): Event =>
  async cluster => {
    emptyDisk(cluster, node);
    await cluster.pass(5);
  };

/** Begins a new installation, in which only these initial members have started. */
const installedOn =
  (...nodes: readonly string[]): Event =>
  async cluster => {
    for (const { name } of cluster.nodes) emptyDisk(cluster, name);
    startEtcd(cluster, ...nodes);
    await cluster.pass(5);
  };

/** Returns the names of the refusals in a run whose inventory differs from that of the in-memory cluster. */
async function refusalsWith(inventory: (host: Host) => Partial<Host>, risk: Risk, scene: Scene) {
  const { value } = await ask(scene, async host => {
    const probe = { ...host, ...inventory(host) };
    const [located = risk] = await guard.locate(risk, probe);
    return await guard.judge(located, { probe, evidence: [], nowMs: host.clock.now() });
  });
  return refusalsOf(value.verdict).map(({ name }) => name);
}

describe('in a new installation, the start of the initial member node003 without data', () => {
  const twoRun = installedOn('node001', 'node002');
  const stoppedStray: Event = async cluster => {
    startStrayCluster(cluster, 'node004');
    await cluster.pass(5);
    cluster.machine('node004').stop();
  };

  test.each<[string, Scene, string]>([
    ['is permitted if the others serve and have keys already', { events: [twoRun, written] }, 'safe'],
    ['is permitted if the others serve and have been checked', { events: [twoRun, checked] }, 'safe'],
    ['is permitted if the others serve and a spare host is off', { events: [twoRun, poweredOff('node005')] }, 'safe'],
    [
      'is permitted if the others have lost their quorum before any write',
      { events: [twoRun, stopped('node002')] },
      'safe',
    ],
    [
      'is refused if the others have keys and are stopped, so that they cannot show that it never ran',
      { events: [twoRun, written, stopped('node001', 'node002')] },
      'new-cluster',
    ],
    [
      'is refused if it has run before, even if the cluster has no keys',
      { events: [installedOn('node001', 'node002', 'node003'), emptied('node003')] },
      'new-cluster',
    ],
    [
      'is refused if it has run before, and the cluster is waiting for another member',
      { cluster: { voters: 5 }, events: [installedOn('node001', 'node002', 'node003', 'node004'), emptied('node003')] },
      'new-cluster',
    ],
    ['is refused if a host has the data of another cluster', { events: [installedOn(), stoppedStray] }, 'new-cluster'],
    [
      'is refused if its data directory cannot be read',
      { events: [installedOn()], failing: fails('node003', 'read-member-data') },
      'unseen',
    ],
  ])('%s', (name, scene, verdict) => verdictIs(name, start('node003'), scene, verdict));
});

describe("the first start of an etcd on a host outside the cluster's group", () => {
  const withoutNode004 = (host: Host): Partial<Host> => ({
    group: name => host.group(name).filter(node => node !== 'node004'),
  });
  const installedWith =
    (...nodes: readonly string[]): Event =>
    cluster =>
      cluster.platform.installMember?.(
        cluster.machine('node004'),
        nodes.map(node => cluster.machine(node)),
      );

  test.each([
    ['is permitted if its settings name no member', ['node004'], []],
    ['is refused if its settings name a member as a peer', ['node002', 'node004'], ['new-cluster']],
  ])('%s', async (_, initialMembers, refusals) => {
    const events = [checked, installedWith(...initialMembers)];
    expect(await refusalsWith(withoutNode004, start('node004'), { events })).toEqual(refusals);
  });
});

describe('a start on a host that the inventory does not list', () => {
  test.each<Row>([['is permitted, because that host cannot be read', start('elsewhere'), {}, 'safe']])('%s', verdictIs);
});

describe('under BCM, the member node003 without data', () => {
  const givesUp: Event = cluster =>
    cluster.bcm.update(({ faults }) => Object.assign(faults, { givesUp: true }).givesUp);
  const scene: Scene = { cluster: { platform: 'bcm' }, events: [givesUp, emptied('node003')] };
  const roleOptions = { node003: [] };
  const newRole: Risk = { kind: 'configuration', overlay: 'etcd', starts: ['node003'], roleOptions };

  test.each<Row>([
    ['does not get a role that would bootstrap a cluster', newRole, scene, 'new-cluster'],
    [
      'does not get such a role if its data directory cannot be read',
      newRole,
      { ...scene, failing: fails('node003', 'read-member-data') },
      'unseen',
    ],
    [
      'may get other options in the role that it has, because BCM keeps starting it anyway',
      service('restart', 'node003', { roleOptions }),
      scene,
      'safe',
    ],
  ])('%s', verdictIs);

  test('is not rebooted at a site with a second cluster, in which it has no role', async () => {
    const withSecondCluster = ({ cluster, clusters, group }: Host): Partial<Host> => ({
      clusters: [...clusters, { ...cluster, group: 'etcd_second' }],
      group: name => (name === 'etcd_second' ? ['node005'] : group(name)),
    });
    const disabled: Event = cluster => cluster.machine('node003').enabledUnits.clear();
    const events = [givesUp, emptied('node003'), disabled];
    const reboot = service('restart', 'node003', { reboots: true });
    expect(await refusalsWith(withSecondCluster, reboot, { ...scene, events })).toEqual(['new-cluster']);
  });
});
