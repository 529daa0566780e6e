// A cluster in memory: headnode, on which quorate runs, and node001 to node005. Tests change it and judge it through this class;
// quorate sees it only through the commands of its hosts (`connection.ts`).
import type { PlatformName } from '../core/cluster.ts';
import type { StampedEvent } from '../core/event.ts';
import { API_SERVER_UNIT, etcdServersOn } from './api-server.ts';
import { BEGIN_MS, ClusterClock } from './clock.ts';
import { runCmsh } from './commands/cmsh.ts';
import { EtcdError, withKey } from './database.ts';
import { Disk, type SharedStorage } from './disk.ts';
import { Etcd, isLoopback, isVoter, type Server } from './etcd.ts';
import { type HostSpec, Machine } from './machine.ts';
import { bcmPlatform } from './platforms/bcm.ts';
import { clusterState } from './platforms/bcm-state.ts';
import { memoryStore } from './platforms/bcm-store.ts';
import { kubeadmPlatform } from './platforms/kubeadm.ts';
import { localPlatform } from './platforms/local.ts';
import { type ClusterOptions, type MemoryPlatform, NODES } from './platforms/platform.ts';
import { systemdPlatform } from './platforms/systemd.ts';

export { type ClusterOptions, NODES };

const PLATFORMS: Readonly<Record<PlatformName, (options: ClusterOptions) => MemoryPlatform>> = {
  bcm: () => bcmPlatform,
  systemd: options => systemdPlatform('systemd', options),
  kubeadm: kubeadmPlatform,
  local: localPlatform,
  external: options => systemdPlatform('external', options),
};

/** A healthy cluster that has run for a while. */
export async function memoryCluster(options: ClusterOptions): Promise<MemoryCluster> {
  const cluster = new MemoryCluster(options);
  await cluster.pass(10);
  return cluster;
}

export class MemoryCluster {
  readonly clock = new ClusterClock(BEGIN_MS);
  readonly etcd = new Etcd(() => this.clock.now());
  readonly platform: MemoryPlatform;
  /** The state of CMDaemon: overlays, devices, and the switches that make it misbehave. On other platforms, nothing reads it. */
  readonly bcm: ReturnType<typeof memoryStore>;
  readonly machines: readonly [Machine, ...Machine[]];
  /** The machines node001 to node005. */
  readonly nodes: readonly Machine[];
  /** The keys that `write` has put and etcd has acknowledged. */
  readonly acknowledged: string[] = [];
  /** The events of each run on this cluster, by the name of the run, oldest first. */
  readonly journals = new Map<string, readonly StampedEvent[]>();
  /** The pid of an API server process that runs but no longer responds. */
  hungApiServerPid: number | undefined;
  #writes = 0;

  constructor(options: ClusterOptions) {
    const { voters, platform = 'bcm' } = options;
    this.platform = PLATFORMS[platform](options);
    const version = options.version ?? this.platform.usualVersion ?? '3.4.23';
    const shared: SharedStorage = { prefix: this.platform.sharedPrefix, entries: new Map() };
    const machine = (host: Omit<HostSpec, 'version'>): Machine =>
      new Machine({ ...host, version }, new Disk(shared, this.etcd.now), this.etcd, this.clock);
    const [head, ...others] = this.platform.hosts;
    this.machines = [machine(head), ...others.map(machine)];
    this.nodes = NODES.map(name => this.machine(name));
    this.bcm = memoryStore(clusterState(NODES.slice(0, voters), { etcdVersion: version }));
    // Readers change nothing, and a copy for each would take a sixth of a run's time.
    this.bcm.load = async () => this.bcm.state;
    this.platform.install(this);
    const expireLeases = (): void => {
      this.etcd.expireLeases();
      this.clock.after(5000, expireLeases);
    };
    expireLeases();
  }

  /** Finds a machine by name or address. `localhost` is the machine on which quorate runs. */
  findMachine(host: string): Machine | undefined {
    if (['localhost', '127.0.0.1', '::1'].includes(host)) return this.machines[0];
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
    if (this.platform !== bcmPlatform) throw new Error(`the platform ${this.platform.name} has no cmsh`);
    const { code, stdout, stderr } = await runCmsh(this.bcm, ['-q'], commands);
    if (code !== 0) throw new Error(`cmsh: ${commands}: ${stderr}${stdout}`);
  }

  /** The voters that have a leader and that clients on other hosts can reach. After a split, they belong to several clusters. */
  get healthyVoters(): readonly Server[] {
    const healthy = [...this.etcd.servers.values()].filter(
      server => server.leader && isVoter(server) && !server.host.isCut && !server.settings.listenUrls.every(isLoopback),
    );
    return healthy.sort((a, b) => (a.host.name < b.host.name ? -1 : 1));
  }

  /** The machine with the API server of Kubernetes, if there is one. */
  get apiHost(): Machine | undefined {
    return this.findMachine(this.platform.apiHost ?? '');
  }

  get isApiServerReady(): boolean {
    return this.apiHost !== undefined && this.isApiServerReadyOn(this.apiHost);
  }

  isApiServerReadyOn(machine: Machine): boolean {
    const pid = machine.pids.get(API_SERVER_UNIT);
    const isHung = machine === this.apiHost && pid === this.hungApiServerPid;
    const serves = (url: string): boolean =>
      this.healthyVoters.some(({ host, settings }) =>
        isLoopback(url) ? host === machine : settings.clientUrls.includes(url),
      );
    return pid !== undefined && !isHung && etcdServersOn(machine).some(serves);
  }

  /** A client puts a new key, through the member on `node` or else the first healthy voter. Returns false if it was not acknowledged. */
  write(node?: string): boolean {
    const server = this.healthyVoters.find(({ host }) => node === undefined || host.name === node);
    if (!server) return false;
    const key = `/registry/${this.#writes}`;
    this.#writes += 1;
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
