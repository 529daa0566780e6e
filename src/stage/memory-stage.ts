// Implements the `Stage` test driver on the in-memory cluster.

import type { ErrorReport, RunResult, StampedEvent } from '../core/event.ts';
import type { CommandResult } from '../lab/machine.ts';
import { API_SERVER_UNIT } from '../memory-cluster/api-server.ts';
import { leadingServer, peerUrlOf } from '../memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../memory-cluster/cluster.ts';
import { execute } from '../memory-cluster/connection.ts';
import { EtcdError, withKey } from '../memory-cluster/database.ts';
import { bringBack, emptyDisk, expireCertificateSoon, takeAway } from '../memory-cluster/events.ts';
import type { AtMoment } from '../memory-cluster/process.ts';
import { exitCode } from '../runner/exit-code.ts';
import { changesIn } from './changes.ts';
import { type Inputs, nodesUpTo, type Stage, type StageRun } from './stage.ts';

/**
 * The seconds to wait for the platform to settle. This is longer than BCM takes to issue a certificate and start a
 * member.
 */
const SETTLE_S = 90;
const MEGABYTE = 'x'.repeat(2 ** 20);

/**
 * Runs a shipped playbook on the cluster. The stage gets it as an argument, because only the CLI's layer can read
 * playbooks.
 */
export type RunOn = (
  cluster: MemoryCluster,
  playbook: string,
  inputs: Inputs,
  options: { readonly allow: readonly string[]; readonly at: AtMoment; readonly repeated: boolean },
) => Promise<{
  readonly outcome: RunResult | 'killed';
  readonly error: ErrorReport | undefined;
  readonly events: readonly StampedEvent[];
}>;

export function memoryStage(cluster: MemoryCluster, runOn: RunOn): Stage {
  const { platform } = cluster;
  let lastJob = '';
  const settle = (): Promise<void> => cluster.pass(SETTLE_S);

  async function exec(host: string, argv: readonly string[]): Promise<CommandResult> {
    const machine = cluster.machine(host);
    if (!machine.isOn) return { exitCode: 4, stdout: '', stderr: `${host} is off` };
    const { code, stdout, stderr } = await execute(cluster, machine, { argv });
    return { exitCode: code, stdout, stderr };
  }

  const etcdctl = (node: string, words: readonly string[]): Promise<CommandResult> =>
    exec(node, [
      platform.etcdctl ?? 'etcdctl',
      `--endpoints=${peerUrlOf(cluster, node).replace(':2380', ':2379')}`,
      ...words,
    ]);

  /** The client writes before each change. */
  const at: AtMoment = moment => {
    if (cluster.isClientWriting && 'event' in moment && moment.event.type === 'changing') cluster.write();
    return undefined;
  };

  async function run(playbook: string, inputs: Inputs = {}, allow: readonly string[] = []): Promise<StageRun> {
    const job = JSON.stringify([playbook, inputs]);
    const { outcome, error, events } = await runOn(cluster, playbook, inputs, { allow, at, repeated: job === lastJob });
    if (changesIn(events).length > 0) lastJob = job;
    if (outcome === 'killed') throw new Error(`${playbook} has not ended`);
    const said = [error?.message, error?.hint].filter(Boolean).join('\n');
    return { exitCode: exitCode(outcome), said, changes: changesIn(events), events };
  }

  return {
    platform: platform.name,
    members: nodesUpTo(cluster.healthyVoters.length),
    backupDirectory: platform.backupDirectory,
    dataDirectory: node => platform.dataDirectory(cluster.machine(node)),
    unitFolder: node => cluster.machine(node).unitFolders[0] ?? '',
    peerUrl: node => peerUrlOf(cluster, node),
    run,
    exec,
    writeFile: async (host, path, text) => cluster.machine(host).disk.writeText(path, text),
    etcdctl,
    settingsOf: async node => cluster.machine(node).runningFlags,
    async startWriting() {
      cluster.isClientWriting = true;
      cluster.write();
    },
    pause: seconds => cluster.pass(seconds),
    settle,
    takeAway: async node => takeAway(cluster, node),
    bringBack: async node => bringBack(cluster, node),
    setCut: async (node, isCut) => cluster.machine(node).setCut(isCut),
    async stop(...nodes) {
      for (const node of nodes) await platform.stop(cluster, cluster.machine(node));
    },
    async retire(node) {
      await platform.retire(cluster, cluster.machine(node));
      await cluster.pass(5);
    },
    async enlist(node) {
      await platform.enlist(cluster, cluster.machine(node));
      await settle();
    },
    async startLearner(node) {
      await platform.startLearner(cluster, cluster.machine(node));
      await settle();
    },
    async configure(flag, value) {
      await platform.configure(cluster, { [flag]: value });
      await cluster.pass(30);
    },
    async loseData(node) {
      emptyDisk(cluster, node);
      restart(cluster, node);
    },
    async damage(node, part) {
      const { disk, dataPaths } = cluster.machine(node);
      const directory = part === 'log' ? dataPaths.wal : dataPaths.snap;
      cluster.machine(node).stop();
      for (const name of disk.find(directory) ? disk.names(directory) : [])
        disk.writeText(`${directory}/${name}`, 'garbage', 0o600, disk.get(directory).owner);
      restart(cluster, node);
    },
    async setFull(node, isFull) {
      cluster.machine(node).isFull = isFull;
      if (isFull) restart(cluster, node);
    },
    async spoilValue(node) {
      const { server } = cluster.machine(node);
      if (!server) return;
      server.data = { ...server.data, database: { ...server.data.database, flaw: node } };
      server.host.save(server.data);
    },
    spoilCertificate: async node => expireCertificateSoon(cluster, node),
    async fillHistory() {
      try {
        for (let i = 0; i < 20; i += 1)
          cluster.etcd.write(leadingServer(cluster), old => withKey(old, 'filling', MEGABYTE));
      } catch (error) {
        if (!(error instanceof EtcdError)) throw error;
      }
    },
    async breakApiServer(how) {
      if (how === 'stopped') cluster.apiHost?.stop(API_SERVER_UNIT);
      else cluster.hungApiServerPid = cluster.apiHost?.pids.get(API_SERVER_UNIT);
    },
    async installLaterEtcd() {
      for (const machine of cluster.machines) machine.installedVersion = '3.4.37';
    },
  };
}

/** Restarts etcd on a node. If the host is off, etcd starts at the next boot instead. */
function restart(cluster: MemoryCluster, node: string): void {
  const machine = cluster.machine(node);
  machine.stop();
  if (machine.isOn) machine.start();
}
