// The two sides of the comparison of etcdctl: real members on loopback, and the in-memory cluster.
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { onTestFinished } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import type { Exit } from '../../src/memory-cluster/commands/program.ts';
import { freeUrl } from '../support/loopback-etcd.ts';
import { typeLine } from '../support/typed-line.ts';

type Flags = Readonly<Record<string, string>>;

export interface Side {
  /** The values of the words between braces, such as `CLIENT1`. */
  readonly values: Map<string, string>;
  run(line: string, input?: string): Promise<Exit>;
  /** Starts the second member, and waits until it is in sync. */
  startLearner(): Promise<void>;
}

export async function realSide(programs: string, flags: Flags): Promise<Side> {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-etcdctl-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const names = ['CLIENT1', 'PEER1', 'CLIENT2', 'PEER2', 'NOBODY'];
  const values = new Map(await Promise.all(names.map(async name => [name, await freeUrl()] as const)));
  values.set('FOLDER', folder);

  const start = async (number: 1 | 2, own: Flags): Promise<void> => {
    const [client, peer] = [values.get(`CLIENT${number}`), values.get(`PEER${number}`)];
    const peers = [1, 2].slice(0, number).map(one => `etcd${one}=${values.get(`PEER${one}`)}`);
    const all = {
      name: `etcd${number}`,
      'data-dir': join(folder, `data${number}`),
      'listen-client-urls': client,
      'advertise-client-urls': client,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'initial-cluster': peers.join(),
      ...own,
    };
    const words = Object.entries(all).map(([name, value]) => `--${name}=${value}`);
    const server = execa(join(programs, 'etcd'), words, { reject: false, buffer: false, stdout: 'ignore' });
    onTestFinished(async () => {
      server.kill('SIGKILL');
      await server;
    });
    const log = createInterface(server.stderr);
    log.on('line', line => /serving (?:insecure )?client (?:traffic|requests)/.test(line) && log.emit('serving'));
    await Promise.race([once(log, 'serving'), server.then(({ message }) => Promise.reject(new Error(message)))]);
  };
  await start(1, flags);
  const env = { PATH: `${programs}${delimiter}${process.env.PATH}`, ETCDCTL_ENDPOINTS: values.get('CLIENT1') };
  return {
    values,
    async run(line, input = '') {
      const options = { env, extendEnv: false, input, reject: false, stripFinalNewline: false } as const;
      const { exitCode = -1, stdout, stderr } = await execa('sh', ['-c', line], options);
      return { code: exitCode, stdout, stderr };
    },
    // A member serves clients only after it has applied the entry that publishes it, so it is in sync then.
    startLearner: () => start(2, { 'initial-cluster-state': 'existing' }),
  };
}

export async function memorySide(version: string, flags: Flags): Promise<Side> {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 1, version });
  if (Object.keys(flags).length > 0) await cluster.platform.configure(cluster, flags);
  await cluster.pass(10);
  const values = new Map([
    ['CLIENT1', 'https://10.141.0.1:2379'],
    ['PEER1', 'https://10.141.0.1:2380'],
    ['CLIENT2', 'https://10.141.0.2:2379'],
    ['PEER2', 'https://10.141.0.2:2380'],
    ['NOBODY', 'https://10.141.0.5:2379'],
    ['FOLDER', '/tmp'],
  ]);
  const environment = { ETCDCTL_ENDPOINTS: 'https://10.141.0.1:2379' };
  return {
    values,
    run: (line, input) => typeLine(cluster, 'node001', line, { input, environment }),
    async startLearner() {
      await cluster.platform.startLearner(cluster, cluster.machine('node002'));
      await cluster.pass(10);
    },
  };
}
