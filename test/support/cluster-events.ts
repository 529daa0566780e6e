// Events on the in-memory cluster that make it unclear which data is the cluster's real data. Only the async ones
// advance the clock, so several can happen at once.
import type { MemoryCluster } from '../../src/memory-cluster/cluster.ts';
import { emptyDisk, takeAway } from '../../src/memory-cluster/events.ts';
import type { Login } from '../../src/memory-cluster/machine.ts';
import { enableAndStart, setFlags } from '../../src/memory-cluster/platforms/installed.ts';
import { installDebianPackage } from '../../src/memory-cluster/platforms/systemd.ts';

/**
 * Stops etcd and unmounts its data directory, which leaves an empty mount point that etcd can write to. The data are
 * kept.
 */
export function unmountDisk(cluster: MemoryCluster, node: string): void {
  setMounted(cluster, node, false);
}

/**
 * Stops etcd and mounts its data directory again. That hides whatever etcd has written to the mount point meanwhile.
 */
export function mountDisk(cluster: MemoryCluster, node: string): void {
  setMounted(cluster, node, true);
}

function setMounted(cluster: MemoryCluster, node: string, isMounted: boolean): void {
  const machine = cluster.machine(node);
  machine.stop();
  machine.disk.setMounted(machine.dataPaths.directory, isMounted);
}

/**
 * The result of starting etcd. `waits` means that it has founded a cluster or loaded its data, but has no quorum yet.
 */
export type StartOutcome = 'serves' | 'waits' | 'fails';

/**
 * Starts etcd on the nodes in this order, and returns each outcome. A member without data and with the initial cluster
 * state `existing` joins if a reachable peer lists it. With the state `new`, it fails if a reachable peer has seen it
 * start before. Otherwise it founds a cluster with the original cluster ID and member IDs.
 */
export function startEtcd(cluster: MemoryCluster, ...nodes: readonly string[]): readonly StartOutcome[] {
  const machines = nodes.map(node => cluster.machine(node));
  for (const machine of machines) machine.start();
  return machines.map(({ server }) => {
    if (!server) return 'fails';
    return server.leader ? 'serves' : 'waits';
  });
}

/**
 * Commits entries that change no key, as leases and elections do. When two histories meet, the longer one overwrites
 * the other.
 */
export function lengthenHistory(cluster: MemoryCluster, node: string, entries: number): void {
  const { server } = cluster.machine(node);
  if (!server) throw new Error(`no etcd runs on ${node}`);
  cluster.etcd.commit(server, ({ log }) => ({ log: { ...log, index: log.index + entries - 1 } }));
}

/**
 * Takes the survivor offline with its data, while all other voters start empty and found a cluster with the same IDs.
 * `onReturn` selects what happens to the survivor after `bringBack`, by making one of the two histories much longer.
 * Either its data is overwritten, or it follows the new leader but keeps serving the old data.
 */
export async function foundEmptyMajority(
  cluster: MemoryCluster,
  survivor: string,
  onReturn: 'overwritten' | 'serves-old-data',
): Promise<void> {
  const others = cluster.healthyVoters.map(({ host }) => host.name).filter(node => node !== survivor);
  if (onReturn === 'serves-old-data') lengthenHistory(cluster, survivor, 100_000);
  takeAway(cluster, survivor);
  for (const node of others) emptyDisk(cluster, node);
  const outcomes = startEtcd(cluster, ...others);
  if (outcomes.includes('fails')) throw new Error(`the empty members founded no cluster: ${outcomes.join(', ')}`);
  if (onReturn === 'overwritten') lengthenHistory(cluster, others[0] ?? '', 100_000);
  await cluster.pass(10);
}

/**
 * Sets how logins to a host behave, so that quorate cannot read it while its etcd keeps running. `root` restores normal
 * access.
 */
export function setLogin(cluster: MemoryCluster, node: string, login: Login): void {
  cluster.machine(node).login = login;
}

/** Installs Debian's package on a spare host, which starts an etcd on localhost without TLS. Not for `local`. */
export function startDebianEtcd(cluster: MemoryCluster, node: string): void {
  const machine = cluster.machine(node);
  installDebianPackage(machine);
  enableAndStart(machine);
}

/** Starts a cluster of one empty member on a spare host, with the site's certificates, ports and token. Not for BCM. */
export function startStrayCluster(cluster: MemoryCluster, node: string): void {
  const { installMember, name } = cluster.platform;
  if (!installMember) throw new Error(`the platform ${name} installs members itself`);
  const machine = cluster.machine(node);
  installMember(machine, [machine]);
  enableAndStart(machine);
}

/**
 * Renames members, keyed by node. They can take other hosts' names, as in `{ node002: 'node003', node003: 'node002' }`.
 * This is not supported under BCM.
 */
export function renameMembers(cluster: MemoryCluster, names: Readonly<Record<string, string>>): void {
  const members = cluster.nodes.filter(({ server }) => server);
  const nameOf = new Map(
    members.map(({ name, server }) => [server?.settings.peerUrls[0], names[name] ?? server?.settings.name ?? name]),
  );
  for (const machine of members) {
    const { peerUrls = [], initialCluster = new Map<string, readonly string[]>() } = machine.server?.settings ?? {};
    const entries = [...initialCluster].map(([name, [url]]) => `${nameOf.get(url) ?? name}=${url}`);
    setFlags(machine, { name: nameOf.get(peerUrls[0]) ?? '', 'initial-cluster': entries.join(',') });
    machine.stop();
    machine.start();
  }
}

/** Lets a program on `host` connect to the member on the node `member`. */
export function connectClient(cluster: MemoryCluster, program: string, host: string, member: string): void {
  cluster.otherClients.push({ program, host: cluster.machine(host), member: cluster.machine(member) });
}
