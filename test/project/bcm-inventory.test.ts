import { describe, expect, test } from 'vitest';
import type { Connection } from '../../src/core/transport.ts';
import { etcdHostRole, type State } from '../../src/lab/standin/state.ts';
import { mergeVars } from '../../src/language/inventory/merge-vars.ts';
import { Findings } from '../../src/language/syntax/findings.ts';
import { runCmsh } from '../../src/memory-cluster/commands/cmsh.ts';
import { clusterState } from '../../src/memory-cluster/platforms/bcm-state.ts';
import { memoryStore } from '../../src/memory-cluster/platforms/bcm-store.ts';
import { inventoryForCluster } from '../../src/platforms/clusters.ts';
import { readBcmInventory } from '../../src/project/inventory/bcm-inventory.ts';

/** node001 … node003 belong to `kube-default`. node005 belongs to another etcd cluster, through a separate overlay. */
function twoClusters(): State {
  const state = clusterState(['node001', 'node002', 'node003']);
  const role = etcdHostRole();
  role.values.etcdcluster = 'second';
  state.objects.etcd.push({ name: 'second', values: {}, roles: [] });
  state.objects.configurationoverlay.push({
    name: 'second-etcd',
    values: { allheadnodes: false, priority: 500, nodes: ['node005'], categories: [] },
    roles: [role],
  });
  return state;
}

async function inventoryOf(state: State, { cmha = '', local = 'headnode', forChanges = true } = {}) {
  const store = memoryStore(state);
  const nothing = { code: 0, stdout: '', stderr: '', durationMs: 1 };
  const connection: Connection = {
    execute: async ({ argv, input }) =>
      argv[0]?.endsWith('cmha') ? { ...nothing, stdout: cmha } : await runCmsh(store, argv.slice(1), input ?? ''),
    readFile: async () => undefined,
    writeFile: async () => {},
    close: async () => {},
  };
  const { value, diagnostics } = await readBcmInventory(connection, { cmsh: 'cmsh', local, forChanges });
  return { diagnostics, inventory: value && mergeVars(value, [], new Findings()) };
}

describe('a BCM inventory with several etcd clusters', () => {
  test('each cluster has a group, and the group etcd has only the hosts of the selected cluster', async () => {
    const { inventory } = await inventoryOf(twoClusters());
    if (!inventory) throw new Error('there is no inventory');
    const hosts = (name: string, of = inventory) => of.groups.get(name)?.join(' ');
    expect(hosts('etcd')).toBe('node001 node002 node003 node005');
    expect([hosts('etcd_kube-default'), hosts('etcd_second')]).toEqual(['node001 node002 node003', 'node005']);
    expect(hosts('etcd', inventoryForCluster(inventory, undefined))).toBe('node001 node002 node003');
    expect(hosts('etcd', inventoryForCluster(inventory, 'second'))).toBe('node005');
    expect(hosts('etcd', inventoryForCluster(inventory, 'third'))).toBe('');
  });

  test('a cluster without members, as during a restore, is still listed', async () => {
    const state = twoClusters();
    state.objects.configurationoverlay[0].values.nodes = [];
    const { inventory } = await inventoryOf(state);
    expect(inventoryForCluster(inventory, undefined).groups.get('etcd')).toEqual([]);
  });

  test('a head node may run a member', async () => {
    const { inventory } = await inventoryOf(clusterState(['headnode', 'node001']));
    expect(inventory?.groups.get('etcd')).toEqual(['headnode', 'node001']);
  });

  test('the overlay for learners does not count as a second cluster', async () => {
    const state = twoClusters();
    state.objects.etcd.pop();
    const [, other] = state.objects.configurationoverlay;
    if (other?.roles[0]) other.roles[0].values.etcdcluster = 'kube-default';
    const { inventory } = await inventoryOf(state);
    expect([...(inventory?.groups.keys() ?? [])].filter(name => name.startsWith('etcd'))).toEqual(['etcd']);
  });
});

describe('two head nodes', () => {
  const state = (): State => {
    const made = clusterState(['node001']);
    const [head] = made.objects.device;
    if (head) made.objects.device.push({ ...head, name: 'headnode2' });
    return made;
  };
  const onFirst = 'Node Status: running in active mode\n\nheadnode* -> headnode2\n  ping  [  OK  ]\n';

  test.each([
    ['on the active one', 'headnode', onFirst, 'headnode', undefined],
    ['on the passive one', 'headnode2', onFirst.replace('active', 'passive'), 'headnode', 'passive-head-node'],
    ['after a failover', 'headnode2', 'Node Status: running in active master mode\n', 'headnode2', undefined],
    ['where cmha tells nothing', 'headnode.cm.cluster', '', 'headnode', undefined],
  ])('the group headnode contains the active head node: %s', async (_, local, cmha, active, code) => {
    const { inventory, diagnostics } = await inventoryOf(state(), { cmha, local });
    expect(inventory?.groups.get('headnode')).toEqual([active]);
    expect(diagnostics.map(one => one.code)).toEqual(code === undefined ? [] : [code]);
  });

  test('a read-only command on the passive head node gets only a warning', async () => {
    const { diagnostics } = await inventoryOf(state(), {
      cmha: 'running in passive mode',
      local: 'headnode2',
      forChanges: false,
    });
    expect(diagnostics).toMatchObject([
      {
        severity: 'warning',
        hint: expect.stringMatching(/^run quorate on the active head node: ssh headnode;.*cmha makeactive$/),
      },
    ]);
  });
});
