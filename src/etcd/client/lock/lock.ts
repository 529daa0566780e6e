import { type Advice, joinAdvice } from '../../../core/commands/advice.ts';
import { seeStatus } from '../../../core/commands/choice.ts';
import { Failure } from '../../../core/failure.ts';
import type { ClusterAccess } from '../../../core/guard.ts';
import type { Host } from '../../../core/host.ts';
import type { HeldLock, LockHolder, MembershipLock } from '../../../core/lock.ts';
import type { Client } from '../client.ts';
import { etcdctlOverSsh } from '../manual-steps.ts';
import { type ClusterView, readCluster } from '../read-cluster.ts';
import type { ClusterLockHolder } from './holder.ts';
import {
  grantLease,
  keepAlive,
  LOCK_KEY,
  LOCK_TTL_S,
  type LockEntry,
  putLock,
  readLock,
  readThroughAny,
  readTtl,
  revokeLease,
} from './key.ts';
import { addLockRole, deleteLockRole, type LockRole, readLockRoles } from './role.ts';

/** The lock is renewed four times per TTL, so that it survives one outage of etcd. */
const RENEW_EVERY_MS = (LOCK_TTL_S * 1000) / 4;
/** The number of attempts to take the lock, in case two runs race for it. */
const TRIES = 3;

/** Describes the run that takes the lock. */
export interface LockOwner extends LockHolder {
  /** Returns true if the process is certainly dead: it ran on this host and no longer exists. */
  isDead(process: string): boolean;
}

/**
 * The membership lock is a leased key in the cluster itself. Every operator sees it, it survives a restart of all
 * voters, and it expires two minutes after its holder dies. If an alarm blocks new keys, a role is used instead
 * (`role.ts`). A lock is ignored if it came from another cluster's snapshot or mirror, from a run known to be dead, or from this
 * run before a resume.
 */
export function etcdLock(owner: LockOwner): MembershipLock {
  /** The held locks are keyed by cluster ID, because a playbook may reach one cluster in several ways. */
  const held = new Map<string, Held>();
  return {
    take: async (host, access) => {
      const view = await readCluster(host, access);
      const existing = held.get(view.cluster.id);
      if (existing) {
        await existing.confirm();
        return existing;
      }
      const lock = new Held(host, access, owner, await takeOver(host, access, owner, view));
      held.set(view.cluster.id, lock);
      return lock;
    },
    free: async (host, access) => {
      await readThroughAny(host, access, async client => {
        const { entry, roles } = await readLocks(client);
        if (entry?.holder?.run === owner.run) await revokeLease(host, access, entry.lease);
        for (const { role, holder } of roles) if (holder?.run === owner.run) await deleteLockRole(host, client, role);
      });
    },
    isFree: async (host, access) => {
      const locks = await readThroughAny(host, access, readLocks);
      return locks !== undefined && locks.entry === undefined && locks.roles.length === 0;
    },
  };
}

/** A lock, as shown to people. */
export type ObservedLock = ClusterLockHolder & {
  /** The command that removes the lock if its run is dead. Absent if the lock expires by itself. */
  readonly remove?: string;
};

/** The lock's key exists but is not a valid lock, which blocks every run. */
export interface BrokenLock {
  readonly remove: string;
  /** The seconds until the key expires unless it is renewed. Absent if it never expires. */
  readonly expiresS?: number | undefined;
}

/** Reads the holders of a cluster's locks linearizably, for display. */
export async function observeLocks(
  client: Client,
  access: ClusterAccess,
): Promise<{ readonly locks: readonly ObservedLock[]; readonly broken?: BrokenLock }> {
  const { entry, roles } = await readLocks(client);
  const manualCommand = (words: string) => etcdctlOverSsh(client, access, words);
  const roleLocks = roles.map(({ role, holder }) => ({ ...holder, remove: manualCommand(`role delete ${role}`) }));
  if (!entry || entry.holder) return { locks: [...(entry?.holder ? [entry.holder] : []), ...roleLocks] };
  const expiresS = await readTtl(client, entry.lease);
  return { locks: roleLocks, broken: { remove: manualCommand(`del ${LOCK_KEY}`), expiresS } };
}

/** Identifies the stored lock, either by the lease of its key or by the name of its auth role. */
type LockHandle = { readonly lease: string } | { readonly role: string };

class Held implements HeldLock {
  readonly #host: Host;
  readonly #access: ClusterAccess;
  readonly #owner: LockOwner;
  readonly #released = new AbortController();
  #handle: LockHandle;

  constructor(host: Host, access: ClusterAccess, owner: LockOwner, kept: LockHandle) {
    this.#host = host;
    this.#access = access;
    this.#owner = owner;
    this.#handle = kept;
    void this.#renew();
  }

  get note(): string | undefined {
    if ('lease' in this.#handle) return undefined;
    return `etcd accepts no writes because of an alarm, so the membership lock is stored as the etcd role ${this.#handle.role} until the end of the run`;
  }

  async confirm(): Promise<void> {
    const kept = this.#handle;
    const isOurs = await readThroughAny(this.#host, this.#access, async client => {
      if ('lease' in kept) return (await readLock(client))?.lease === kept.lease;
      return (await readLockRoles(client)).some(({ role }) => role === kept.role);
    });
    if (isOurs) return;
    const view = await readCluster(this.#host, this.#access);
    this.#handle = await takeOver(this.#host, this.#access, this.#owner, view);
  }

  async release(): Promise<void> {
    if (this.#released.signal.aborted) return;
    this.#released.abort();
    const kept = this.#handle;
    if ('lease' in kept) await revokeLease(this.#host, this.#access, kept.lease);
    else
      await readThroughAny(this.#host, this.#access, async client => {
        // This read throws if the host's member is gone. Deleting the role there would fail unnoticed.
        await readLock(client);
        await deleteLockRole(this.#host, client, kept.role);
      });
  }

  /** Renews the lease until the lock is released. The next `confirm` reports any failure. */
  async #renew(): Promise<void> {
    const { clock } = this.#host;
    try {
      for (;;) {
        await clock.sleep(RENEW_EVERY_MS, this.#released.signal);
        if ('lease' in this.#handle) await keepAlive(this.#host, this.#access, this.#handle.lease);
      }
    } catch {
      // Released, or the run is over.
    }
  }
}

/** Takes the lock if it is free or can be taken over. */
async function takeOver(host: Host, access: ClusterAccess, owner: LockOwner, view: ClusterView): Promise<LockHandle> {
  const { client, cluster } = view;
  if (!cluster.linearizable) throw new Failure('no-quorum', 'there is no quorum');
  const { run, who, sinceMs, process } = owner;
  const holder = { run, who, sinceMs, process, cluster: cluster.id };
  const free = () => requireLocksFree(client, cluster.id, owner, access);
  const before = await free();
  const lease = await grantLease(host, client);
  const kept = lease === undefined ? { role: await addLockRole(host, client, holder) } : { lease };
  try {
    let { entry } = before;
    for (let attempt = 0; attempt < TRIES; attempt += 1) {
      if ('lease' in kept) await putLock(host, client, holder, { lease: kept.lease, over: entry?.modRevision ?? 0 });
      // Read the locks back instead of trusting the response. A run that wrote at the same moment sees this run's lock
      // too.
      const now = await free();
      const isOurs =
        'lease' in kept ? now.entry?.lease === kept.lease : now.roles.some(({ role }) => role === kept.role);
      if (isOurs) {
        const old = now.roles.filter(({ role }) => !('role' in kept) || role !== kept.role);
        for (const { role } of old) await deleteLockRole(host, client, role);
        return kept;
      }
      entry = now.entry;
    }
  } catch (error) {
    await drop(host, access, client, kept);
    throw error;
  }
  await drop(host, access, client, kept);
  if ('role' in kept)
    throw new Failure('no-space', 'etcd accepts no writes, because its database has reached its quota');
  throw new Failure('unknown-state', 'the membership lock could not be taken, although no run appears to hold it', {
    choices: [seeStatus('Check the cluster, then run the playbook again')],
  });
}

async function drop(host: Host, access: ClusterAccess, client: Client, kept: LockHandle): Promise<void> {
  if ('lease' in kept) await revokeLease(host, access, kept.lease);
  else await deleteLockRole(host, client, kept.role);
}

interface Locks {
  readonly entry?: LockEntry | undefined;
  readonly roles: readonly LockRole[];
}

async function readLocks(client: Client): Promise<Locks> {
  const [entry, roles] = await Promise.all([readLock(client), readLockRoles(client)]);
  return { entry, roles };
}

/** Returns the existing locks if they may all be taken over. Otherwise throws Failure `locked`. */
async function requireLocksFree(
  client: Client,
  clusterId: string,
  owner: LockOwner,
  access: ClusterAccess,
): Promise<Locks> {
  const isFree = ({ cluster, run, process }: ClusterLockHolder) =>
    cluster !== clusterId || run === owner.run || owner.isDead(process);
  const locks = await readLocks(client);
  const { entry, roles } = locks;
  if (entry && !entry.holder) throw notALock(etcdctlOverSsh(client, access, `del ${LOCK_KEY}`));
  if (entry?.holder && !isFree(entry.holder)) {
    const ttlS = await readTtl(client, entry.lease);
    throw lockedFailure(entry.holder, {
      note: ttlS === undefined ? undefined : `If that run is dead, its lock expires in ${ttlS} s`,
    });
  }
  const role = roles.find(({ holder }) => !isFree(holder));
  if (role) {
    const remove = etcdctlOverSsh(client, access, `role delete ${role.role}`);
    throw lockedFailure(role.holder, {
      choices: [{ purpose: 'If that run is dead, remove its lock', command: remove }],
    });
  }
  return locks;
}

function lockedFailure({ run, who, sinceMs }: ClusterLockHolder, ifDead: Advice): Failure {
  const since = new Date(sinceMs).toISOString();
  const waiting = {
    note: 'wait until it ends',
    choices: [seeStatus('To see its step and how to stop it, on its host')],
  };
  return new Failure(
    'locked',
    `another run is changing this cluster: ${run}, by ${who}, since ${since}`,
    joinAdvice(waiting, ifDead),
  );
}

/** The error for an invalid lock key, which has no known owner and would block every run forever. */
function notALock(remove: string): Failure {
  const what = `the key ${LOCK_KEY} in etcd is not a lock of quorate: it has no lease, or a value that quorate does not write`;
  return new Failure('locked', what, {
    choices: [{ purpose: 'Make sure that nobody is changing this cluster, then remove it', command: remove }],
  });
}
