import { describe, expect, test } from 'vitest';
import { initialState } from '../../../src/lab/standin/state.ts';
import { runCmsh } from '../../../src/memory-cluster/commands/cmsh.ts';
import { memoryStore } from '../../../src/memory-cluster/platforms/bcm-store.ts';
import { bcmCluster } from '../../../src/platforms/bcm/cluster.ts';
import { describeOverlays } from '../../../src/platforms/bcm/describe.ts';
import { deviceQueries, hostQueries } from '../../../src/platforms/bcm/devices.ts';
import { problemIn } from '../../../src/platforms/bcm/output.ts';
import { roleHint } from '../../../src/platforms/bcm/roles/role-hint.ts';
import { readBcmInventory } from '../../../src/project/inventory/bcm-inventory.ts';
import { cmshHost } from '../../support/cmsh-host.ts';

const MEMBERS = ['node1', 'node2', 'node3'];

function siteOf(size: number) {
  const nodes = Array.from({ length: size }, (_, index) => ({
    name: `node${index + 1}`,
    ip: `10.141.${Math.floor(index / 200)}.${(index % 200) + 1}`,
  }));
  const headnode = { name: 'headnode', ip: '10.141.255.254' };
  const versions = { etcdVersion: '3.5.16', bcmVersion: '11.0' };
  return memoryStore(
    initialState({
      nodes,
      headnode,
      members: MEMBERS,
      controlPlane: ['node5'],
      profile: 'strict',
      scale: 1,
      ...versions,
    }),
  );
}

/** Reads the inventory. `errorFor` makes cmsh fail for some scripts. */
async function inventoryOf(size: number, errorFor: (script: string) => string | false = () => false) {
  const store = siteOf(size);
  const scripts: string[] = [];
  const execute = async ({ argv, input }) => {
    scripts.push(input);
    const stdout = errorFor(input);
    return stdout ? { code: 1, stdout, stderr: '' } : await runCmsh(store, argv.slice(1), input);
  };
  const { value, diagnostics } = await readBcmInventory(
    { execute },
    { cmsh: 'cmsh', local: 'headnode', forChanges: true },
  );
  return { hostsOf: (group: string) => [...value.groups.get(group).hosts], diagnostics, scripts };
}

const commandsIn = (scripts: readonly string[]) => scripts.join('').split('\n').length;

describe('a site with 2,000 nodes', () => {
  test('needs about as many commands for its inventory as a site with five nodes', async () => {
    const [small, large] = [await inventoryOf(5), await inventoryOf(2000)];
    expect(large.hostsOf('etcd')).toEqual(MEMBERS);
    expect(large.hostsOf('default')).toHaveLength(2000);
    expect(commandsIn(large.scripts)).toBeLessThan(1.5 * commandsIn(small.scripts));
  });

  test('is described with about as many commands as one with five, including an API server on a non-member', async () => {
    const [small, large] = [cmshHost(siteOf(5)), cmshHost(siteOf(2000))];
    for (const { host } of [small, large]) {
      const site = await describeOverlays(host, bcmCluster('kube-default'), {});
      expect(site).toMatchObject({ nodes: MEMBERS, api_hosts: ['headnode', 'node5'] });
    }
    expect(commandsIn(large.scripts)).toBeLessThan(1.5 * commandsIn(small.scripts));
  });
});

describe.each([5, 40])('among %i nodes, a device whose roles cannot be read', size => {
  test.each(['Command not found: roles', 'error: it is busy'])('is passed over if it has no etcd: %s', async error => {
    const { hostsOf } = await inventoryOf(size, script => script.includes('use node4\n') && error);
    expect(hostsOf('etcd')).toEqual(MEMBERS);
  });

  test('is passed over even if cmsh cannot select by role', async () => {
    const { hostsOf } = await inventoryOf(size, script =>
      script.includes('foreach') ? 'Illegal option: l' : script.includes('use node4\n') && 'Command not found: roles',
    );
    expect(hostsOf('etcd')).toEqual(MEMBERS);
  });

  test('is an error if it is a member', async () => {
    const { diagnostics } = await inventoryOf(
      size,
      script => script.includes('use node2\n') && 'Command not found: roles',
    );
    expect(diagnostics).toMatchObject([{ message: 'cmsh does not list the roles: Command not found: roles' }]);
  });
});

describe('the parsers', () => {
  const listOf = (...rows: [string, string][]) =>
    JSON.stringify(
      rows.map(([type, category], index) => ({ hostname: `n${index}`, ip: '10.141.0.1', category, type })),
    );

  test.each(['error: no such mode', 'Two elements were not found', '900 is above the maximum value'])(
    'see the error %j despite the status 0, but not in the remark on a device',
    message => {
      expect(problemIn({ code: 0, stdout: message, stderr: '' })).toEqual({ kind: 'refused', message });
      expect(
        problemIn({ code: 0, stdout: `gpu7 ...... [ DOWN ] (Unable to find a disk, ${message})`, stderr: '' }),
      ).toBeUndefined();
    },
  );

  test('keep lite and unmanaged nodes as hosts, but not as nodes with roles', () => {
    const list = listOf(['PhysicalNode', 'default'], ['LiteNode', ''], ['UnmanagedNode', '']);
    expect([hostQueries[0].parse(list).length, deviceQueries[0].parse(list).length]).toEqual([3, 1]);
  });

  test('do not take a cut category for a name', () => {
    expect(deviceQueries[0].parse(listOf(['PhysicalNode', 'kubernetes-control-+']))).toBeUndefined();
  });

  test('read and quote a category with a space', () => {
    expect(deviceQueries[2].parse('n1  10.141.0.1  GPU rack 2  PhysicalNode')).toMatchObject([
      { category: 'GPU rack 2' },
    ]);
    const others = [{ from: 'category', name: 'GPU rack 2' }];
    expect(roleHint({ overlay: 'etcd', unnamed: [], others, differing: [] })).toContain(
      'cmsh -c "category; use \\"GPU rack 2\\"; roles;',
    );
  });
});
