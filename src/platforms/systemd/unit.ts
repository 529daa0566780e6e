// The parts of a platform that are the same wherever the unit `etcd` of systemd runs the member.

import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { cachedOutput } from '../../host/read-cache.ts';
import { readCommand } from '../../host/read-command.ts';
import { scriptOutput } from '../../host/script-output.ts';
import { EXAMINE_NODE } from '../../host/scripts/examine-node.ts';
import { READ_MEMBER_DATA } from '../../host/scripts/read-member-data.ts';
import { systemdUnit } from '../../host/systemd-unit.ts';
import type { Platform } from '../platform.ts';
import { readUnitSettings } from './read-settings.ts';

export const etcdAsUnit = {
  etcd: systemdUnit('etcd'),

  readSettings: readUnitSettings,

  async readMemberData(host, { dataDir, walDir }) {
    const argv = ['sh', '-c', READ_MEMBER_DATA, 'data', dataDir, walDir];
    return scriptOutput(await cachedOutput(host, 'data', readCommand(argv, { timeoutMs: LIMITS.read.ms })), dataDir);
  },

  async findEtcdctl(host, program) {
    if (!program?.startsWith('/')) return 'etcdctl';
    const path = posix.join(posix.dirname(program), 'etcdctl');
    return (await host.read(readCommand(['test', '-x', path]))).code === 0 ? path : 'etcdctl';
  },

  async examine(host, paths) {
    const argv = ['sh', '-c', EXAMINE_NODE, 'examine', ...paths];
    return scriptOutput(
      await host.read(readCommand(argv, { timeoutMs: LIMITS.examination.ms })),
      `the state of ${host.name}`,
    );
  },

  async findEtcd(host, { containerLauncher, nextStart }) {
    if (containerLauncher === undefined) return nextStart?.program;
    // Whatever its arguments, the launcher would start a second container with the member's name and data.
    const message = `${containerLauncher} on ${host.name} starts etcd in a container, so quorate cannot run the program etcd there by itself`;
    throw new Failure('task-failed', message, {
      note: 'update etcd with the tool that has installed it, such as kubespray. To test a snapshot, set `node` to a host that has the programs etcd and etcdctl',
    });
  },
} satisfies Partial<Platform>;
