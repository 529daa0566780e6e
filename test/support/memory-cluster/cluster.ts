// A cluster of BCM and etcd in memory: headnode and node001 to node005. Tests change it and judge it through this class;
// quorate sees it only through the commands of its hosts (`connection.ts`).
import { runCmsh } from '../cmsh-host.ts';
import { memoryStore } from '../memory-store.ts';
import { clusterState } from '../standin.ts';
import { API_SERVER_UNIT, etcdServersOn, startCmDaemon } from './bcm.ts';
import { ClusterClock } from './clock.ts';
import { EtcdError, withKey } from './database.ts';
import { Disk, type Entry } from './disk.ts';
import { Etcd, isVoter, type Server } from './etcd.ts';
import { Machine } from './machine.ts';

export const NODES: readonly string[] = ['node001', 'node002', 'node003', 'node004', 'node005'];
const BEGIN_MS = Date.UTC(2030, 0, 1);

export interface ClusterOptions {
  /** How many nodes are voters at first, beginning with node001, which leads. */
  readonly voters: number;
  /** Of etcd; default 3.4.23. */
  readonly version?: string;
}

/** A healthy cluster that has run for a while. */
export async function memoryCluster(options: ClusterOptions): Promise<MemoryCluster> {
  const cluster = new MemoryCluster(options);
  await cluster.pass(10);
  return cluster;
}

export class MemoryCluster {
  readonly clock = new ClusterClock(BEGIN_MS);
  readonly etcd = new Etcd(() => this.clock.now());
  /** What CMDaemon knows: overlays, devices, and the switches that make it misbehave. */
  readonly bcm: ReturnType<typeof memoryStore>;
  readonly machines: readonly [Machine, ...Machine[]];
  /** The keys that `write` has put and etcd has acknowledged. */
  readonly acknowledged: string[] = [];
  /** A process of the API server that runs and no longer answers. */
  hungApiServerPid: number | undefined;

  constructor({ voters, version = '3.4.23' }: ClusterOptions) {
    const shared = new Map<string, Entry>();
    const machine = (name: string, address: string): Machine =>
      new Machine({ name, address, version }, new Disk(shared, this.etcd.now), this.etcd);
    const nodes = NODES.map((name, i) => machine(name, `10.141.0.${i + 1}`));
    this.machines = [machine('headnode', '10.141.255.254'), ...nodes];
    this.bcm = memoryStore(clusterState(NODES.slice(0, voters), { etcdVersion: version }));
    // Readers change nothing, and a copy for each would take a sixth of a run's time.
    this.bcm.load = async () => this.bcm.state;
    startCmDaemon(this.bcm, this.machines, this.clock);
    const expireLeases = (): void => {
      this.etcd.expireLeases();
      this.clock.after(5000, expireLeases);
    };
    expireLeases();
  }

  /** By name or address. */
  findMachine(host: string): Machine | undefined {
    return this.machines.find(({ name, address }) => host === name || host === address);
  }

  machine(host: string): Machine {
    const machine = this.findMachine(host);
    if (!machine) throw new Error(`the in-memory cluster has no host ${host}`);
    return machine;
  }

  pass(seconds: number): Promise<void> {
    return this.clock.sleep(seconds * 1000);
  }

  /** Runs commands of cmsh, as an administrator would. */
  async cmsh(commands: string): Promise<void> {
    const { code, stdout, stderr } = await runCmsh(this.bcm, ['-q'], commands);
    if (code !== 0) throw new Error(`cmsh: ${commands}: ${stderr}${stdout}`);
  }

  /** The voters that have a leader and that clients can reach. After a split, they belong to several clusters. */
  get healthyVoters(): readonly Server[] {
    const healthy = [...this.etcd.servers.values()].filter(
      server => server.leader && isVoter(server) && !server.host.isCut,
    );
    return healthy.sort((a, b) => a.host.name.localeCompare(b.host.name));
  }

  get isApiServerReady(): boolean {
    const [head] = this.machines;
    const pid = head.pids.get(API_SERVER_UNIT);
    const urls = etcdServersOn(head);
    const hasEtcd = this.healthyVoters.some(({ settings }) => settings.clientUrls.some(url => urls.includes(url)));
    return pid !== undefined && pid !== this.hungApiServerPid && hasEtcd;
  }

  /** A client puts a new key. Returns false if it was not acknowledged. */
  write(): boolean {
    const [server] = this.healthyVoters;
    if (!server) return false;
    const key = `/registry/${this.acknowledged.length}`;
    try {
      this.etcd.write(server, database => withKey(database, key, 'written'));
    } catch (error) {
      if (error instanceof EtcdError) return false;
      throw error;
    }
    this.acknowledged.push(key);
    return true;
  }
}
