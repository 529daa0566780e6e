// The running members of etcd and the rules by which they start, elect a leader and commit. Elections and replication
// take no time: after every change, all members that reach a leader have all of its entries.
import {
  bytesInUse,
  type Data,
  type Database,
  EMPTY_DATABASE,
  EtcdError,
  foundingLog,
  type InitialCluster,
  type Log,
  type Member,
  withChanges,
  withoutLease,
} from './database.ts';

/** The settings with which a process of etcd was started. */
export interface Settings {
  readonly name: string;
  readonly version: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  /** The URLs on which etcd listens for clients and peers. */
  readonly listenUrls: readonly string[];
  readonly initialCluster: InitialCluster;
  readonly token: string;
  /**
   * True for `--initial-cluster-state=existing`. Like `initialCluster` and `token`, it matters only if the member has
   * no data.
   */
  readonly joins: boolean;
  /** True for `--force-new-cluster`, which matters only if the member has data. */
  readonly forcesNewCluster?: boolean;
  readonly quotaBytes: number;
}

/** The parts of its host that a process of etcd uses. */
export interface EtcdHost {
  readonly name: string;
  /** True while the host is cut off from the network. */
  readonly isCut: boolean;
  save(data: Data): void;
  /** Called when the process exits on its own. */
  exited(message: string): void;
}

/** A process of etcd. */
export interface Server {
  readonly host: EtcdHost;
  readonly settings: Settings;
  data: Data;
  /**
   * False until the process first finds a leader. Until then it answers no client, and systemd shows it as
   * `activating`.
   */
  isReady: boolean;
  readyAtMs?: number;
  /** If true, the process answers all requests except those for its hash, as during a compaction. */
  givesNoHash?: boolean;
  /** The time since which the process has been continuously connected to the network. */
  connectedAtMs: number;
  /** The server's current leader, or undefined if there is no quorum. */
  leader: Leader | undefined;
}

/** The state that only the leader has. A new leader starts without it. */
export interface Leader {
  readonly server: Server;
  /** The last entry that each member has acknowledged, by ID. */
  readonly matches: Map<string, number>;
  readonly leasesRenewedAtMs: Map<string, number>;
  readonly sinceMs: number;
}

export const idOf = (server: Server): string => server.data.log.memberId;
export const votersOf = (log: Log): readonly Member[] => log.members.filter(member => !member.isLearner);
export const isVoter = (server: Server, log = server.data.log): boolean =>
  votersOf(log).some(({ id }) => id === idOf(server));
export const majorityOf = (voters: number): number => Math.floor(voters / 2) + 1;

export const isLoopback = (url: string): boolean => /\/\/(localhost|127\.0\.0\.1):/.test(url);

const lists = ({ members }: Log, memberId: string): boolean => members.some(({ id }) => id === memberId);

/** True if the log has the server as a member, or as a removed one that still tries to reach its members. */
function knows(log: Log, server: Server): boolean {
  const reachesOut = log.members.some(({ id }) => lists(server.data.log, id));
  return lists(log, idOf(server)) || (log.removedIds.includes(idOf(server)) && reachesOut);
}

const REMOVED = 'the member has been permanently removed from the cluster';

/** Returns the members with the names and client URLs that these processes publish when they start. */
function publishedBy(servers: readonly Server[], members: Log['members']): Log['members'] {
  return members.map(member => {
    const { name, clientUrls } = servers.findLast(server => idOf(server) === member.id)?.settings ?? member;
    return { ...member, name, clientUrls };
  });
}

export class Etcd {
  /** The running etcd processes, by host name. */
  readonly servers = new Map<string, Server>();
  /** The hosts whose firewall rejects new connections to the peer port. Members that have joined stay connected. */
  readonly closedPeerPorts = new Set<string>();
  readonly now: () => number;
  /** An optional hook that delays startup. A starting process reaches no peer until the hook calls `finish`. */
  delayStart: ((finish: () => void, hasData: boolean) => void) | undefined;
  /** A callback that runs whenever a process, the network or the membership may have changed. */
  onSettled: (() => void) | undefined;
  /**
   * If true, `--force-new-cluster` leaves the first of the dropped members in the database of etcd 3.5. That happens if
   * the member had applied an entry whose commit is not in its log, as after a crash.
   */
  keepsDroppedMember = false;
  readonly #loading = new WeakSet<Server>();
  #histories = 0;

  constructor(now: () => number) {
    this.now = now;
  }

  start(host: EtcdHost, settings: Settings, found: Data | undefined): void {
    try {
      const kept = found && settings.forcesNewCluster ? this.#forced(found, settings) : found;
      const data = kept ?? { log: this.#firstLog(host, settings), database: EMPTY_DATABASE };
      const server: Server = { host, settings, data, isReady: false, connectedAtMs: this.now(), leader: undefined };
      this.servers.set(host.name, server);
      if (this.delayStart) this.#loading.add(server);
      this.delayStart?.(() => {
        this.#loading.delete(server);
        server.connectedAtMs = this.now();
        this.settle();
      }, found !== undefined);
      host.save(data);
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      host.exited(error.message);
    }
    this.settle();
  }

  stop(host: string): void {
    if (this.servers.delete(host)) this.settle();
  }

  /** Returns the processes of the same cluster that `server` can reach, including itself. */
  peersOf(server: Server): readonly Server[] {
    const { clusterId, members } = server.data.log;
    // A single member has no peers, so it never meets another process with its own ID.
    const isTwin = (other: Server): boolean => other !== server && idOf(other) === idOf(server) && members.length === 1;
    return this.#reachedFrom(server.host, server.settings).filter(
      other => other.data.log.clusterId === clusterId && !isTwin(other),
    );
  }

  /** Runs elections and replication after a process has started or exited, or the network has changed. */
  settle(): void {
    const open = new Set(this.#loaded());
    for (const server of open) {
      const group = this.peersOf(server);
      for (const peer of group) open.delete(peer);
      this.#settleGroup(this.#withoutRejected(group));
    }
    this.onSettled?.();
  }

  /** Commits an entry through `server`. Throws if it has no leader, or if `change` does. */
  commit(server: Server, change: (data: Data) => Partial<Data>): void {
    const leader = leaderOf(server);
    const { log, database } = { ...leader.server.data, ...change(leader.server.data) };
    this.#replicate(leader, { log: { ...log, index: log.index + 1 }, database });
    this.settle();
    // A member whose own history is longer skips the entry, so its client gets no answer.
    if (server.data.log.history !== log.history && server.data.log.index > log.index + 1)
      throw new EtcdError('etcdserver: request timed out');
  }

  /** Commits a change of the keys, leases, roles or alarms. */
  update(server: Server, change: (database: Database) => Database): void {
    this.commit(server, ({ database }) => ({ database: change(database) }));
  }

  /**
   * Like `update`, for a change that needs space. If the file of `server` has reached its quota, it raises NOSPACE
   * instead. Every other member, learner or voter, checks its own quota when it applies the change, and raises the alarm
   * afterwards.
   */
  write(server: Server, change: (database: Database) => Database): void {
    const isFull = ({ data, settings }: Server): boolean => data.database.fileBytes >= settings.quotaBytes;
    const raiseAlarm = (full: readonly Server[]): void => {
      if (full.length > 0) this.update(server, database => ({ ...database, fullIds: full.map(idOf) }));
    };
    if (server.data.database.fullIds.length === 0) raiseAlarm([server].filter(isFull));
    if (server.data.database.fullIds.length > 0) throw new EtcdError('etcdserver: mvcc: database space exceeded');
    const full = this.peersOf(server).filter(peer => peer.leader === server.leader && isFull(peer));
    this.update(server, change);
    raiseAlarm(full);
  }

  defragment(server: Server): void {
    const { log, database } = server.data;
    server.data = { log, database: { ...database, fileBytes: bytesInUse(database) } };
    server.host.save(server.data);
  }

  moveLeader(server: Server, toId: string): void {
    const next = this.peersOf(server).find(peer => idOf(peer) === toId);
    if (!votersOf(server.data.log).some(({ id }) => id === toId))
      throw new EtcdError('etcdserver: bad leader transferee');
    if (!next) throw new EtcdError('context deadline exceeded');
    if (next !== server) this.#elect(next);
  }

  /** Returns the seconds left on a lease. A new leader resets every lease to its full time to live. */
  leaseLeftS(leader: Leader, lease: string): number {
    const renewedAtMs = leader.leasesRenewedAtMs.get(lease) ?? leader.sinceMs;
    return (leader.server.data.database.leases.get(lease) ?? 0) - Math.floor((this.now() - renewedAtMs) / 1000);
  }

  expireLeases(): void {
    for (const server of this.servers.values()) {
      const { leader } = server;
      if (leader?.server !== server) continue;
      for (const lease of server.data.database.leases.keys())
        if (this.leaseLeftS(leader, lease) <= 0) this.update(server, database => withoutLease(database, lease));
    }
  }

  #loaded(): readonly Server[] {
    return [...this.servers.values()].filter(server => !this.#loading.has(server));
  }

  /**
   * Returns the processes that can exchange messages with the one on `host`, including itself. A peer URL on localhost
   * reaches no other host.
   */
  #reachedFrom(host: EtcdHost, settings: Settings): readonly Server[] {
    const isOpen = (one: EtcdHost, { peerUrls }: Settings): boolean => !one.isCut && !peerUrls.every(isLoopback);
    return this.#loaded().filter(
      other => other.host === host || (isOpen(host, settings) && isOpen(other.host, other.settings)),
    );
  }

  /**
   * Builds the initial log of a member without data, which asks the peers in its `--initial-cluster` for the
   * membership.
   */
  #firstLog(host: EtcdHost, settings: Settings): Log {
    const { name, peerUrls, initialCluster, token, joins } = settings;
    if (initialCluster.has(name) && initialCluster.get(name)?.join() !== peerUrls.join())
      throw new EtcdError(
        `--initial-cluster has ${initialCluster.get(name)} but missing from --initial-advertise-peer-urls`,
      );
    const urls = [...initialCluster.values()].flat();
    const asked = this.#reachedFrom(host, settings).find(
      other => !this.closedPeerPorts.has(other.host.name) && other.settings.peerUrls.some(url => urls.includes(url)),
    );
    const known = asked?.data.log;
    if (!joins) {
      const log = foundingLog(name, initialCluster, token);
      if (known?.members.some(({ id, clientUrls }) => id === log.memberId && clientUrls.length > 0))
        throw new EtcdError(`member ${log.memberId} has already been bootstrapped`);
      return log;
    }
    if (!known) throw new EtcdError('cannot fetch cluster info from peer urls');
    if (known.members.length !== initialCluster.size)
      throw new EtcdError('error validating peerURLs: member count is unequal');
    const own = known.members.find(member => member.peerUrls.join() === peerUrls.join());
    if (!own || !known.members.every(member => member.peerUrls.every(url => urls.includes(url))))
      throw new EtcdError('error validating peerURLs: unmatched member while checking PeerURLs');
    return { ...known, memberId: own.id, term: 0, index: 0, history: undefined };
  }

  /** Returns the data after `--force-new-cluster`, which commits the removal of all other members by itself. */
  #forced({ log, database }: Data, { version }: Settings): Data {
    const dropped = log.members.filter(({ id }) => id !== log.memberId);
    const members = log.members.filter(member => !dropped.includes(member));
    const removedIds = [...log.removedIds, ...dropped.map(({ id }) => id)];
    const isStale = this.keepsDroppedMember && version.startsWith('3.5.');
    const staleMember = database.staleMember ?? (isStale ? dropped[0] : undefined);
    return {
      log: { ...log, index: log.index + dropped.length, members, removedIds },
      database: { ...database, members, removedIds, staleMember },
    };
  }

  /** A member exits as soon as any of its peers answers that it was removed, even if it has a quorum without that peer. */
  #withoutRejected(servers: readonly Server[]): readonly Server[] {
    const isRejected = (server: Server): boolean =>
      servers.some(peer => lists(server.data.log, idOf(peer)) && peer.data.log.removedIds.includes(idOf(server)));
    const rejected = servers.filter(isRejected);
    for (const { host } of rejected) {
      this.servers.delete(host.name);
      host.exited(REMOVED);
    }
    return servers.filter(server => !rejected.includes(server));
  }

  #settleGroup(all: readonly Server[]): void {
    const newestFirst = all.toSorted(
      ({ data: a }, { data: b }) => b.log.term - a.log.term || b.log.index - a.log.index,
    );
    const reigning = newestFirst.find(server => server.leader?.server === server)?.leader;
    const log = (reigning?.server ?? newestFirst[0])?.data.log;
    if (!log) return;
    const group = newestFirst.filter(server => knows(log, server));
    const living = group.filter(server => this.#survives(server, log, reigning));
    const voters = living.filter(server => isVoter(server, log));
    const [candidate] = voters;
    if (!candidate || new Set(voters.map(idOf)).size < majorityOf(votersOf(log).length))
      for (const server of living) server.leader = undefined;
    else if (reigning && voters.includes(reigning.server)) this.#replicate(reigning, reigning.server.data);
    else this.#elect(candidate);
    // Settle the remaining servers separately. They have the same cluster ID, but a different history and different
    // members.
    if (group.length > 0) this.#settleGroup(all.filter(server => !group.includes(server)));
  }

  #survives(server: Server, { removedIds }: Log, leader: Leader | undefined): boolean {
    const { memberId, index } = server.data.log;
    const match = leader?.matches.get(memberId) ?? 0;
    const isRemoved = removedIds.includes(memberId);
    if (!isRemoved && match <= index) return true;
    // A copy of a running member's data gets its name and URLs through to the leader before it exits.
    if (leader && !isRemoved && this.peersOf(server).some(peer => peer !== server && idOf(peer) === memberId)) {
      const { log, database } = leader.server.data;
      leader.server.data = {
        database,
        log: { ...log, index: log.index + 1, members: publishedBy([server], log.members) },
      };
    }
    this.servers.delete(server.host.name);
    server.host.exited(isRemoved ? REMOVED : `panic: tocommit(${match}) is out of range [lastIndex(${index})]`);
    return false;
  }

  #elect(server: Server): void {
    const { log, database } = server.data;
    const leader: Leader = { server, matches: new Map(), leasesRenewedAtMs: new Map(), sinceMs: this.now() };
    if (log.history === undefined) this.#histories += 1;
    const history = log.history ?? this.#histories;
    this.#replicate(leader, { log: { ...log, history, term: log.term + 1, index: log.index + 1 }, database });
  }

  /**
   * Replicates the data to every member that the leader reaches. A member that has just started publishes its name and
   * URLs.
   */
  #replicate(leader: Leader, { log, database }: Data): void {
    const group = this.peersOf(leader.server).filter(server => knows(log, server));
    const before = leader.server.data.database;
    const starting = group.filter(server => !server.isReady || server.data.log.history !== log.history);
    const members = publishedBy(starting, log.members);
    // Each starting member publishes its name and URLs in a log entry of its own.
    const index = log.index + group.filter(server => !server.isReady).length;
    const inUse = bytesInUse(database);
    const clusterVersion = group.length === members.length ? oldestSeriesOf(group) : database.clusterVersion;
    for (const server of group) {
      const own = server.data;
      if (server.leader === leader && own.log.index === index) continue;
      const fileBytes = Math.max(own.database.fileBytes, inUse);
      const { flaw } = own.log.index === 0 ? database : own.database;
      const firstRequestMs = own.log.firstRequestMs ?? log.firstRequestMs ?? this.now();
      const stored = { members: asStored(members, before, server.settings), removedIds: log.removedIds };
      const replicated: Data = {
        log: { ...log, index, members, memberId: idOf(server), firstRequestMs },
        database: { ...database, fileBytes, flaw, clusterVersion, ...stored },
      };
      const isOfOtherHistory = own.log.history !== undefined && own.log.history !== log.history;
      server.data = isOfOtherHistory ? inOtherHistory(server, replicated, before) : replicated;
      server.isReady = true;
      server.readyAtMs ??= this.now();
      server.leader = leader;
      server.host.save(server.data);
      leader.matches.set(idOf(server), index);
    }
  }
}

/**
 * Returns the members as a database has them. etcd 3.5.1 to 3.5.19 never store the name and the URLs that a member
 * publishes at its start. They do store who is a voter, from which a promoted member is known to have started.
 */
function asStored(members: readonly Member[], before: Database, { version }: Settings): readonly Member[] {
  if (!/^3\.5\.(?:[1-9]|1\d)$/.test(version)) return members;
  return members.map(member => {
    const stored = before.members?.find(({ id }) => id === member.id) ?? member;
    return { ...member, name: stored.isLearner === member.isLearner ? stored.name : member.name, clientUrls: [] };
  });
}

/**
 * The data of a member that follows the leader of another history with the same IDs. Raft compares only terms and
 * indexes, so the member skips the entries up to its own index, and applies the later ones to its own data. If it is
 * behind when it arrives, it gets the leader's snapshot, which replaces its data. (Real etcd sends one only if it has
 * dropped those entries from its log; this is the worst case.)
 */
function inOtherHistory({ data: own, leader }: Server, replicated: Data, before: Database): Data {
  if (own.log.index >= replicated.log.index) return own;
  if (!leader) return replicated;
  return {
    log: { ...replicated.log, history: own.log.history, ...(own.log.isRestored && { isRestored: true }) },
    database: withChanges(own.database, before, replicated.database),
  };
}

/** Returns the server's leader. Without a quorum, throws the error that a client would see. */
export function leaderOf({ leader }: Server): Leader {
  if (!leader) throw new EtcdError('context deadline exceeded');
  return leader;
}

function oldestSeriesOf(servers: readonly Server[]): string | undefined {
  return servers.map(({ settings }) => settings.version.split('.', 2).join('.')).toSorted()[0];
}
