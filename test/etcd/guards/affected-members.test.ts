// How the guard finds the members on a host whose address in the inventory is not the one that its member uses.
import { describe, expect, test } from 'vitest';
import type { Probe } from '../../../src/core/host.ts';
import { readCluster } from '../../../src/etcd/client/read-cluster.ts';
import { membersOn } from '../../../src/etcd/guards/hosts.ts';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import { addMember } from '../../../src/memory-cluster/membership.ts';
import { ask, type Event, poweredOff } from './in-memory.ts';

/** Returns the names of the members on `host`, while the inventory lacks an address, by default that of node003. */
async function namesOn(host: string, events: readonly Event[], unknownAddress = '10.141.0.3') {
  const { value } = await ask({ events }, async direct => {
    const { access } = direct.cluster;
    const { cluster } = await readCluster(direct, access);
    const probe: Probe = { ...direct, hostAt: name => (name === unknownAddress ? undefined : direct.hostAt(name)) };
    return await membersOn(probe, host, cluster, access);
  });
  return value.map(({ name }) => name);
}

describe('if the inventory lacks the address of a member', () => {
  test('the member is found on its host', async () => {
    expect(await namesOn('node003', [])).toEqual(['etcd3']);
  });

  test('the member is found by its own name', async () => {
    expect(await namesOn('etcd3', [poweredOff('node003')])).toEqual(['etcd3']);
  });

  test('a name that is neither its own nor that of a host is not taken for the member', async () => {
    await expect(namesOn('elsewhere', [poweredOff('node003')])).rejects.toMatchObject({ code: 'unknown-state' });
  });

  test('the member is found by a name that resolves to another address of its host', async () => {
    const { value } = await ask({}, async direct => {
      const { access } = direct.cluster;
      const { cluster } = await readCluster(direct, access);
      const resolved = { code: 0, stdout: '10.9.0.1 STREAM\n10.9.0.3 STREAM\n', stderr: '', durationMs: 0 };
      const probe: Probe = {
        ...direct,
        hostAt: name => (name === '10.9.0.3' ? 'node003' : direct.hostAt(name)),
        read: async command => (command.argv[0] === 'getent' ? resolved : await direct.read(command)),
      };
      return await membersOn(probe, 'node003-ib', cluster, access);
    });
    expect(value.map(({ name }) => name)).toEqual(['etcd3']);
  });

  test('a host that does not answer is not taken to be without a member', async () => {
    await expect(namesOn('node003', [poweredOff('node003')])).rejects.toMatchObject({ code: 'unknown-state' });
  });

  test('a spare host that answers has no member', async () => {
    expect(await namesOn('node004', [poweredOff('node003')])).toEqual([]);
  });

  test('a silent spare host has no member if that member has never started', async () => {
    const addedElsewhere: Event = cluster =>
      addMember(cluster.etcd, leadingServer(cluster), ['https://10.9.0.9:2380'], true);
    expect(await namesOn('node004', [addedElsewhere, poweredOff('node004')], '10.9.0.9')).toEqual([]);
  });
});
