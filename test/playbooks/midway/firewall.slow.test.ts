// A new node has a firewall, and a client writes while the node is added.
import { describe, expect, test } from 'vitest';
import { renderStatus } from '../../../src/cli/status/status-report.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { connect } from '../../../src/memory-cluster/connection.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { nextOf, operatorAt } from './operator.ts';

const EXTEND = 'quorate run extend-to-three -e nodes=node001,node002,node003';

async function behindFirewall(options: object, node: string, ports: readonly number[]) {
  const cluster = await memoryCluster({ voters: 1, ...options });
  cluster.machine(node).isClientPortClosed = ports.includes(2379);
  if (ports.includes(2380)) cluster.etcd.closedPeerPorts.add(node);
  const open = () => {
    cluster.machine(node).isClientPortClosed = false;
    cluster.etcd.closedPeerPorts.clear();
  };
  const { status, type } = operatorAt(cluster);
  const extend = (onProgress = (_text: string) => {}) => {
    const startMs = cluster.clock.now();
    return type(EXTEND, ({ event }) => {
      if (event?.type !== 'progress') return undefined;
      if (cluster.healthyVoters.length > 0) cluster.write();
      onProgress(event.progress.text);
      return cluster.clock.now() - startMs > 3_600_000 ? 'stop' : undefined;
    });
  };
  return { cluster, status, type, extend, open };
}

describe.each(['bcm', 'systemd', 'kubeadm'])('under %s', platform => {
  test.each([
    ['node002', [2379, 2380]],
    ['node003', [2379]],
  ])(
    'if %s closes %j, the run and status name its rule, and the printed command finishes later',
    async (node, ports) => {
      const { cluster, status, type, extend, open } = await behindFirewall({ platform }, node, ports);
      const failed = await extend();
      expect(failed.error.message).toMatch(new RegExp(`port at .* ${node} has the nftables rule`));
      for (const port of ports) expect(failed.error.message).toContain(`:${port}`);
      expect(renderStatus(await status())).toContain(`To see the rules:\n      ssh ${node} `);

      open();
      expect((await type(nextOf(failed).at(-1))).error).toBeUndefined();
      expect(cluster.healthyVoters).toHaveLength(3);
    },
  );

  test('the run finishes if closed ports are opened within the grace period', async () => {
    const { cluster, extend, open } = await behindFirewall({ platform }, 'node002', [2379, 2380]);
    const { error } = await extend(text => {
      if (text.includes('nftables rule')) cluster.clock.after(15_000, open);
    });
    expect(error).toBeUndefined();
    expect(cluster.healthyVoters).toHaveLength(3);
  });

  test('the wait for a slow start is not cut short by a closed port that it does not need', async () => {
    const { cluster, extend } = await behindFirewall({ platform, site: ['slow-start'] }, 'node003', [2380]);
    await extend();
    expect(cluster.etcd.servers.get('node003').isReady).toBe(true);
  });
});

test('a learner that answers is not promoted while the leader cannot connect to it, and the run names the port', async () => {
  const { extend } = await behindFirewall({}, 'node002', [2380]);
  expect((await extend()).error.message).toContain(
    'node002 cannot become healthy: node001 cannot connect to the peer port',
  );
});

test('under kubeadm, which promotes the learner itself, the run finishes although the leader cannot connect to it', async () => {
  const { cluster, extend } = await behindFirewall({ platform: 'kubeadm' }, 'node002', [2380]);
  expect((await extend()).error).toBeUndefined();
  expect(cluster.healthyVoters).toHaveLength(3);
});

describe("if the connections to a starting learner's client port time out", () => {
  /** The model has no queue of connections, so the port is closed for a while, and the scripts' output is edited. */
  async function addWithQueue(length: string) {
    const cluster = await memoryCluster({ voters: 2, platform: 'systemd' });
    const machine = cluster.machine('node003');
    machine.isClientPortClosed = true;
    cluster.clock.after(200_000, () => {
      machine.isClientPortClosed = false;
    });
    const edit = out =>
      out
        .replaceAll(/ 7 Failed to connect to \S+ port 2379/g, ' 28 Connection timed out')
        .replace('094B', `094B ${length}`);
    const editing = async (to, host) => {
      const direct = await connect(to, host);
      return { ...direct, execute: job => direct.execute(job).then(out => ({ ...out, stdout: edit(out.stdout) })) };
    };
    return await runOn(cluster, 'add-member', { node: 'node003' }, { connect: editing });
  }

  test('because its queue is full, the run waits until it is ready', async () => {
    expect((await addWithQueue('00000081')).error).toBeUndefined();
  });

  test('although its queue is empty, the run names the port', async () => {
    expect((await addWithQueue('00000000')).error.message).toContain('cannot connect to the client port');
  });
});
