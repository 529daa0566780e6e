// The parts of a platform that are the same wherever the unit `etcd` of systemd runs the member.
import { Failure } from '../../core/failure.ts';
import { readCommand } from '../../host/read-command.ts';
import { EXAMINE_NODE } from '../../host/scripts/examine-node.ts';
import { systemdUnit } from '../../host/systemd-unit.ts';
import type { Platform } from '../platform.ts';

const EXAMINE_LIMIT_MS = 10_000;

export const etcdAsUnit = {
  etcd: systemdUnit('etcd'),

  async examine(host, paths) {
    const argv = ['sh', '-c', EXAMINE_NODE, 'examine', ...paths];
    return (await host.read(readCommand(argv, { timeoutMs: EXAMINE_LIMIT_MS }))).stdout;
  },

  async findEtcd(host, { containerLauncher, nextStart }) {
    if (containerLauncher === undefined) return nextStart?.program;
    // Whatever arguments it is given, it would start a second container with the member's name and data.
    const message = `${containerLauncher} on ${host.name} starts etcd in a container, so quorate cannot run the program etcd there by itself`;
    throw new Failure('task-failed', message, {
      hint: 'update etcd with the tool that has installed it, such as kubespray. To test a snapshot, set `node` to a host that has the programs etcd and etcdctl',
    });
  },
} satisfies Partial<Platform>;
