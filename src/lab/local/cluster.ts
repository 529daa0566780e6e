// A cluster of the platform `local`: a folder for each host, and etcd processes on addresses of the loopback device.
import { once } from 'node:events';
import { mkdir, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { arch } from 'node:os';
import { dirname, join } from 'node:path';
import { LOCAL_UNIT, processManager } from '../../platforms/local/process-manager.ts';
import { type Machine, mustRun } from '../machine.ts';
import { LabProblem } from '../problem.ts';
import type { EtcdPrograms } from './programs.ts';

export interface LocalCluster {
  readonly inventory: string;
  /** The client URLs of all nodes, including those that are not members. */
  readonly clientUrls: readonly string[];
}

const NODES = [1, 2, 3, 4, 5].map(number => ({ name: `node00${number}`, address: `127.0.79.${number}` }));
const START_MS = 30_000;

/** Creates five hosts in `folder`, starts an etcd member on the first, and waits until that member serves requests. */
export async function startLocalCluster(
  machine: Machine,
  folder: string,
  programs: EtcdPrograms,
): Promise<LocalCluster> {
  await mkdir(folder, { mode: 0o700 });
  for (const { name } of NODES) await makeHost(join(folder, name), programs);
  const inventory = join(folder, 'inventory');
  const lines = NODES.map(
    ({ name, address }) => `${name} ansible_host=${address} quorate_folder=${join(folder, name)}`,
  );
  await writeFile(inventory, ['[etcd]', ...lines, '', '[etcd:vars]', 'ansible_connection=local', ''].join('\n'), {
    mode: 0o600,
  });

  const [{ name, address } = { name: '', address: '' }] = NODES;
  const [clientPort, peerPort] = await freePorts(address);
  const [host, client, peer] = [join(folder, name), `http://${address}:${clientPort}`, `http://${address}:${peerPort}`];
  const settings = {
    NAME: name,
    DATA_DIR: join(host, 'data'),
    LISTEN_CLIENT_URLS: client,
    ADVERTISE_CLIENT_URLS: client,
    LISTEN_PEER_URLS: peer,
    INITIAL_ADVERTISE_PEER_URLS: peer,
    INITIAL_CLUSTER: `${name}=${peer}`,
    // etcd 3.4 does not start on Arm without this setting.
    ...(arch() === 'arm64' && { UNSUPPORTED_ARCH: 'arm64' }),
  };
  const variables = Object.entries(settings).map(([setting, value]) => `ETCD_${setting}=${value}\n`);
  await writeFile(join(host, 'etcd.env'), variables.join(''));
  await writeFile(
    join(host, LOCAL_UNIT),
    `[Service]\nEnvironmentFile=${join(host, 'etcd.env')}\nExecStart=${join(host, 'bin/etcd')}\n`,
  );
  for (const verb of ['enable', 'start']) await mustRun(machine, [join(host, 'bin/systemctl'), verb, 'etcd']);
  await waitUntilServing(machine, host, client);
  return { inventory, clientUrls: NODES.map(node => `http://${node.address}:${clientPort}`) };
}

/** Stops all members and removes the cluster's folder. Returns whether the folder existed. */
export async function removeLocalCluster(machine: Machine, folder: string): Promise<boolean> {
  const hosts = await readdir(folder).catch(() => undefined);
  // Kill the members together. If they stopped one by one, the last would wait for the others to take over.
  const stop = async (host: string) => {
    const systemctl = join(folder, host, 'bin/systemctl');
    await machine.run([systemctl, 'kill', '--signal=KILL', 'etcd']);
    await machine.run([systemctl, 'stop', 'etcd']);
  };
  await Promise.all((hosts ?? []).map(stop));
  await rm(folder, { recursive: true, force: true, maxRetries: 3 });
  return hosts !== undefined;
}

async function makeHost(host: string, { etcd, etcdctl }: EtcdPrograms): Promise<void> {
  for (const directory of ['bin', dirname(LOCAL_UNIT)]) await mkdir(join(host, directory), { recursive: true });
  for (const [name, text] of Object.entries(processManager))
    await writeFile(join(host, 'bin', name), text, { mode: 0o700 });
  const etcdutl = join(dirname(etcdctl), 'etcdutl');
  for (const [name, program] of Object.entries({ etcd, etcdctl, etcdutl }))
    await symlink(program, join(host, 'bin', name));
}

/** Finds two free ports, because a real etcd may be using the default ones. */
async function freePorts(address: string): Promise<readonly number[]> {
  const servers = [createServer().listen(0, address), createServer().listen(0, address)];
  await Promise.all(servers.map(server => once(server, 'listening')));
  const ports = servers
    .map(server => server.address())
    .map(bound => (typeof bound === 'object' ? (bound?.port ?? 0) : 0));
  await Promise.all(servers.map(server => once(server.close(), 'close')));
  return ports;
}

async function waitUntilServing(machine: Machine, host: string, url: string): Promise<void> {
  const deadlineMs = machine.nowMs() + START_MS;
  while ((await machine.run([join(host, 'bin/etcdctl'), `--endpoints=${url}`, 'endpoint', 'health'])).exitCode !== 0) {
    machine.signal.throwIfAborted();
    const isRunning = (await machine.run([join(host, 'bin/systemctl'), 'is-active', 'etcd'])).exitCode === 0;
    if (isRunning && machine.nowMs() < deadlineMs) continue;
    const log = await machine.run([join(host, 'bin/journalctl'), '--lines=5', '--output=cat']);
    throw new LabProblem('failed', `etcd does not serve at ${url}; its log ends with:\n${log.stdout}`);
  }
}
