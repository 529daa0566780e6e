// The in-memory cluster, and the interfaces through which it calls its platform and its simulated programs.

import type { PlatformName } from '../core/cluster.ts';
import type { StampedEvent } from '../core/event.ts';
import type { Out } from '../core/host.ts';
import type { Inventory } from '../core/inventory.ts';
import type { Job } from '../core/transport.ts';
import { nodeNames } from '../lab/names.ts';
import { releases } from '../lab/releases.ts';
import { controlPlaneOf, delayOf, type SiteTraits } from '../lab/site/traits.ts';
import { API_SERVER_UNIT, etcdServersOn } from './api-server.ts';
import { BEGIN_MS, ClusterClock } from './clock.ts';
import { runCmsh } from './commands/cmsh.ts';
import { EtcdError, withKey } from './database.ts';
import { Disk, type SharedStorage } from './disk.ts';
import { Etcd, isLoopback, isVoter, type Server } from './etcd.ts';
import { type HostSpec, Machine } from './machine.ts';
import { clusterState } from './platforms/bcm-state.ts';
import { memoryStore } from './platforms/bcm-store.ts';
import { type ClusterOptions, type InstallMember, NODES } from './platforms/platform.ts';

export class MemoryCluster {
  readonly clock = new ClusterClock(BEGIN_MS);
  readonly etcd = new Etcd(() => this.clock.now());
  readonly platform: MemoryPlatform;
  readonly site: SiteTraits;
  /**
   * The state of CMDaemon: overlays, devices, and the switches that make it misbehave. On other platforms, nothing
   * reads it.
   */
  readonly bcm: ReturnType<typeof memoryStore>;
  readonly machines: readonly [Machine, ...Machine[]];
  /** The machines node001 to node005. */
  readonly nodes: readonly Machine[];
  /** The keys that `write` has put and etcd has acknowledged. */
  readonly acknowledged: string[] = [];
  /** True while a client writes before each change of a run. */
  isClientWriting = false;
  /** The events of each run on this cluster, by the name of the run, oldest first. */
  readonly journals = new Map<string, readonly StampedEvent[]>();
  /** The record of this cluster, as its file in the state directory would have it. */
  storedRecord = '';
  /** Programs that keep a connection to a member open, and have certificates of their own, as Patroni does. */
  readonly otherClients: { readonly program: string; readonly host: Machine; readonly member: Machine }[] = [];
  /** The pid of an API server process that runs but no longer responds. */
  hungApiServerPid: number | undefined;
  /** Chooses the commands that never end. */
  hangs: ((host: string, job: Pick<Job, 'argv' | 'input' | 'timeoutMs'>) => boolean) | undefined;
  #writes = 0;

  constructor(platform: MemoryPlatform, options: ClusterOptions) {
    this.platform = platform;
    const version = options.version ?? this.platform.usualVersion ?? '3.4.23';
    const shared: SharedStorage = { prefix: this.platform.sharedPrefix, entries: new Map() };
    const machine = (host: Omit<HostSpec, 'version'>): Machine =>
      new Machine({ ...host, version }, new Disk(shared, this.etcd.now), this.etcd, this.clock);
    const [head, ...others] = this.platform.hosts;
    this.machines = [machine(head), ...others.map(machine)];
    this.nodes = NODES.map(name => this.machine(name));
    const { bcm = '9', site = [] } = options;
    this.site = site;
    const installation = { etcdVersion: version, bcmVersion: releases[bcm].version, site };
    const controlPlane = releases[bcm].staticPods ? controlPlaneOf(site, nodeNames(NODES.length)) : undefined;
    this.bcm = memoryStore(clusterState(NODES.slice(0, options.voters), installation, controlPlane));
    // Return the state without copying it. Readers do not modify it, and copying would take a sixth of a run's time.
    this.bcm.load = async () => this.bcm.state;
    this.platform.install(this);
    if (site.includes('slow-start')) this.slowDownStarts(delayOf(site, 'slow-start'));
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

  /** From now on, etcd needs this long to open an existing database. */
  slowDownStarts(seconds: number): void {
    this.etcd.delayStart = (finish, hasData) => this.clock.after(hasData ? seconds * 1000 : 0, finish);
    for (const machine of this.machines) machine.limitsStarts = false;
  }

  pass(seconds: number): Promise<void> {
    return this.clock.sleep(seconds * 1000);
  }

  /** Runs commands of cmsh, as an administrator would. */
  async cmsh(commands: string): Promise<void> {
    if (this.platform.name !== 'bcm') throw new Error(`the platform ${this.platform.name} has no cmsh`);
    const { code, stdout, stderr } = await runCmsh(this.bcm, ['-q'], commands);
    if (code !== 0) throw new Error(`cmsh: ${commands}: ${stderr}${stdout}`);
  }

  /**
   * The voters that have a leader and that clients on other hosts can reach. After a split, they belong to several
   * clusters.
   */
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

  /**
   * A client puts a new key, through the member on `node` or else the first healthy voter. Returns false if it was not
   * acknowledged.
   */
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

/** The platform-specific behaviour of the in-memory cluster. */
export interface MemoryPlatform {
  readonly name: PlatformName;
  /** The hosts of the cluster. The first is the machine on which quorate runs. */
  readonly hosts: readonly [Omit<HostSpec, 'version'>, ...Omit<HostSpec, 'version'>[]];
  /** All hosts see the same files below this path. */
  readonly sharedPrefix: string;
  readonly scheme: 'http' | 'https';
  /** The directory in which the playbooks put snapshots by default. */
  readonly backupDirectory: string;
  readonly apiHost: string | undefined;
  /** The version of etcd unless a test chooses one; by default 3.4.23. */
  readonly usualVersion?: string;
  /** The path of etcdctl, if the hosts do not have it on their PATH. */
  readonly etcdctl?: string;
  /** Returns the platform's own program for a command, if it has one. */
  findCommand?(argv: readonly string[], machine: Machine): Program | undefined;
  /** Installs and starts the first members. */
  install(cluster: MemoryCluster): void;
  /** The data directory that a member on this host has or would get. */
  dataDirectory(machine: Machine): string;
  /** The inventory that quorate would read now. */
  inventory(cluster: MemoryCluster): Inventory;
  /**
   * Writes the files that make `machine` one of `members`, which found a cluster together. Absent if the platform
   * writes them itself.
   */
  readonly installMember?: InstallMember;

  // The following methods simulate changes that an administrator makes without quorate. The platform may take a minute
  // to apply them.

  /** Starts etcd on the node of a learner that was added. */
  startLearner(cluster: MemoryCluster, machine: Machine): Promise<void>;
  /** Tells the platform to stop running etcd on the node. */
  retire(cluster: MemoryCluster, machine: Machine): Promise<void>;
  /** Makes the platform run etcd on the node again, undoing `retire`. */
  enlist(cluster: MemoryCluster, machine: Machine): Promise<void>;
  /** Stops etcd so that the platform does not start it again before the next boot. */
  stop(cluster: MemoryCluster, machine: Machine): Promise<void>;
  /** Sets flags of etcd on all members, and restarts them. */
  configure(cluster: MemoryCluster, flags: Readonly<Record<string, string>>): Promise<void>;
}

/** The context in which a program runs. */
export interface Shell {
  readonly cluster: MemoryCluster;
  readonly machine: Machine;
  readonly input: string;
  /** The working directory. */
  readonly cwd: string;
  /** Waits in simulated time. Throws if the job times out or is cancelled. */
  wait(seconds: number): Promise<void>;
  run(argv: readonly string[]): Promise<Exit>;
}

export type Exit = Omit<Out, 'durationMs'>;

/** A simulated program, which receives its arguments. Returning a string means success with that output. */
export type Program = (words: readonly string[], shell: Shell) => string | Exit | Promise<string | Exit>;
