import { describe, expect, test } from 'vitest';
import type { Host, Out } from '../../../src/core/host.ts';
import { openClient } from '../../../src/etcd/client/client.ts';
import { etcdLock, type LockOwner, observeLocks } from '../../../src/etcd/client/lock/lock.ts';
import { scriptedHost } from '../../../src/sdk/testing/scripted-host.ts';
import { CLUSTER_ID, etcdStubsOn, type FakeCluster, NODE1, NODE2, NODE3 } from '../../support/etcd-stubs.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const access = { module: 'etcd/kube-default' };
const START_MS = Date.UTC(2026, 10, 26, 3);
const decimal = (hex: string) => BigInt(`0x${hex}`).toString();

/** A minimal fake of etcd for the lock: one key, and leases by their IDs. The runs of a test share it. */
class FakeEtcd {
  key: { value: string; lease: string; revision: number } | undefined;
  revision = 5;
  readonly leases = new Set<string>();
  readonly renewed: string[] = [];
  /** The hosts on which etcdctl was asked about the lock. */
  readonly askedOn = new Set<string>();
  /** Under the alarm NOSPACE, etcd writes neither keys nor leases, but still writes roles. */
  full = false;
  readonly roles = new Set<string>();
  /** False for a user who may not see or change roles. */
  rolesAllowed = true;
  #granted = 0;

  /** Answers an argv of etcdctl that is about the lock; undefined for any other. */
  answer(argv: readonly string[], input?: string): Out | undefined {
    const words = argv.filter(word => !word.startsWith('-')).slice(1);
    const out = (value: unknown, code = 0, stderr = ''): Out => ({
      code,
      stdout: JSON.stringify(value).replaceAll(/"#(\d+)"/g, '$1'),
      stderr,
      durationMs: 1,
    });
    switch (words.slice(0, 2).join(' ')) {
      case 'get quorate/lock': {
        const { key } = this;
        const lease = key?.lease ? { lease: `#${decimal(key.lease)}` } : {};
        const kvs = key && [{ value: Buffer.from(key.value).toString('base64'), ...lease, mod_revision: key.revision }];
        return out({ ...(kvs && { kvs }) });
      }
      case 'lease grant': {
        if (this.full) return out({}, 1, 'Error: etcdserver: mvcc: database space exceeded');
        this.#granted += 1;
        const lease = `7dc0a2179c2e07${String(this.#granted).padStart(2, '0')}`;
        this.leases.add(lease);
        return out({ ID: `#${decimal(lease)}`, TTL: 120 });
      }
      case 'lease timetolive':
        return out({ ttl: this.leases.has(words[2] ?? '') ? 87 : -1 });
      case 'lease keep-alive':
        this.renewed.push(words[2] ?? '');
        return this.leases.has(words[2] ?? '') ? out({}) : out({}, 2, 'Error: etcdserver: requested lease not found');
      case 'lease revoke':
        this.expire(words[2] ?? '');
        return out({});
      case 'role list':
        return this.rolesAllowed ? out({ roles: [...this.roles] }) : out({}, 1, 'Error: permission denied');
      case 'role add':
        if (this.rolesAllowed) this.roles.add(words[2] ?? '');
        return out({});
      case 'role delete':
        this.roles.delete(words[2] ?? '');
        return out({});
      default:
        return words[0] === 'txn' ? out({ succeeded: this.#put(input ?? '') }) : undefined;
    }
  }

  expire(lease: string): void {
    this.leases.delete(lease);
    if (this.key?.lease === lease) this.key = undefined;
  }

  #put(input: string): boolean {
    const [, over, text = '', lease = ''] =
      /^mod\("quorate\/lock"\) = "(\d+)"\n\nput quorate\/lock (".*") --lease=(\w+)\n\n\n$/.exec(input) ?? [];
    if (Number(over) !== (this.key?.revision ?? 0)) return false;
    this.revision += 1;
    this.key = { value: JSON.parse(text), lease, revision: this.revision };
    return true;
  }
}

const cluster: FakeCluster = { members: [NODE1, NODE2] };

function hostOf(etcd: FakeEtcd, clock: ManualClock, seen: FakeCluster = cluster): Host {
  return hostAmong({ node001: { answers: etcdStubsOn('node001', seen) } }, etcd, clock);
}

function hostAmong(nodes, etcd: FakeEtcd, clock: ManualClock): Host {
  const { host } = scriptedHost({
    name: '',
    params: {},
    hosts: { headnode: {}, ...nodes },
    groups: { etcd: Object.keys(nodes) },
    expect: {},
  });
  const ask = ({ name }: Host, argv: readonly string[], input?: string) => {
    const out = etcd.answer(argv, input);
    if (out) etcd.askedOn.add(name);
    return out;
  };
  const wrapped = (inner: Host): Host => ({
    ...inner,
    clock,
    read: async command => ask(inner, command.argv, command.input) ?? (await inner.read(command)),
    run: async (argv, options) => ask(inner, argv, options?.input) ?? (await inner.run(argv, options)),
    peer: name => wrapped(inner.peer(name)),
  });
  return wrapped(host);
}

const owner = (run: string, more: Partial<LockOwner> = {}): LockOwner => ({
  run,
  who: 'root on headnode',
  sinceMs: START_MS,
  process: `boot:headnode:${run}:1`,
  isDead: () => false,
  ...more,
});

describe('the lock on a membership', () => {
  test('is taken by one run; another is told who holds it, since when, and how long it would last', async () => {
    const etcd = new FakeEtcd();
    const host = hostOf(etcd, new ManualClock(START_MS));
    const held = await etcdLock(owner('first')).take(host, access);
    expect(JSON.parse(etcd.key?.value ?? '')).toMatchObject({ run: 'first', cluster: CLUSTER_ID });
    await expect(etcdLock(owner('second')).take(host, access)).rejects.toMatchObject({
      code: 'locked',
      message: 'another run is changing this cluster: first, by root on headnode, since 2026-11-26T03:00:00.000Z',
      hint: 'wait until it ends. If that run is dead, its lock expires in 87 s. To see its step and how to stop it, on its host: quorate status',
    });
    expect(etcd.leases.size).toBe(1);
    await held.release();
    expect(etcd.key).toBeUndefined();
    await etcdLock(owner('second')).take(host, access);
  });

  test('is renewed while it is held, and not after its release', async () => {
    const etcd = new FakeEtcd();
    const clock = new ManualClock(START_MS);
    const held = await etcdLock(owner('first')).take(hostOf(etcd, clock), access);
    const lease = etcd.key?.lease;
    for (let i = 0; i < 3; i += 1) await clock.advance(30_000);
    expect(etcd.renewed).toEqual([lease, lease, lease]);
    await held.release();
    await clock.advance(30_000);
    expect(etcd.renewed).toHaveLength(3);
  });

  test('is taken again after it has expired, unless another run holds it by then', async () => {
    const etcd = new FakeEtcd();
    const host = hostOf(etcd, new ManualClock(START_MS));
    const held = await etcdLock(owner('first')).take(host, access);
    etcd.expire(etcd.key?.lease ?? '');
    await held.confirm();
    expect(JSON.parse(etcd.key?.value ?? '').run).toBe('first');
    etcd.expire(etcd.key?.lease ?? '');
    await etcdLock(owner('second')).take(host, access);
    await expect(held.confirm()).rejects.toMatchObject({ code: 'locked', message: /: second, by root/ });
  });

  test.each([
    ['of a dead process of this host', owner('second', { isDead: name => name === 'boot:headnode:first:1' })],
    ['of the same run, before it was resumed', owner('first', { process: 'boot:head2:77:1' })],
  ])('is taken over from a holder %s', async (_, next) => {
    const etcd = new FakeEtcd();
    const host = hostOf(etcd, new ManualClock(START_MS));
    await etcdLock(owner('first')).take(host, access);
    await etcdLock(next).take(host, access);
    expect(JSON.parse(etcd.key?.value ?? '').process).toBe(next.process);
  });

  describe('while etcd accepts no writes (NOSPACE)', () => {
    const full = () => Object.assign(new FakeEtcd(), { full: true });

    test('is stored as an etcd role, which blocks other runs until it is released', async () => {
      const etcd = full();
      const host = hostOf(etcd, new ManualClock(START_MS));
      const held = await etcdLock(owner('first')).take(host, access);
      const role = `quorate-lock,run=first,who=root%20on%20headnode,sinceMs=${START_MS},process=boot%3Aheadnode%3Afirst%3A1,cluster=${CLUSTER_ID}`;
      expect([[...etcd.roles], held.note]).toEqual([[role], expect.stringContaining(role)]);
      await held.confirm();
      for (const isFull of [true, false]) {
        etcd.full = isFull;
        await expect(etcdLock(owner('second')).take(host, access)).rejects.toMatchObject({
          code: 'locked',
          message: expect.stringMatching(/changing this cluster: first, by root on headnode, since 2026-11-26T03/),
          hint: `wait until it ends. To see its step and how to stop it, on its host: quorate status. If that run is dead, remove its lock: ssh node001 "bash -lc 'module load etcd/kube-default; etcdctl role delete ${role}'"`,
        });
      }
      expect([...etcd.roles]).toEqual([role]);
      await held.release();
      expect([...etcd.roles]).toEqual([]);
      await etcdLock(owner('second')).take(host, access);
    });

    test('still blocks other runs if it was taken before the alarm', async () => {
      const etcd = new FakeEtcd();
      const host = hostOf(etcd, new ManualClock(START_MS));
      await etcdLock(owner('first')).take(host, access);
      etcd.full = true;
      await expect(etcdLock(owner('second')).take(host, access)).rejects.toMatchObject({ code: 'locked' });
      expect([...etcd.roles]).toEqual([]);
    });

    test('is taken over from a dead process, and freed by a resume', async () => {
      const etcd = full();
      const host = hostOf(etcd, new ManualClock(START_MS));
      await etcdLock(owner('first')).take(host, access);
      await etcdLock(owner('second', { isDead: name => name.includes('first') })).take(host, access);
      expect([...etcd.roles]).toEqual([expect.stringContaining('run=second')]);
      await etcdLock(owner('second')).free(host, access);
      expect([...etcd.roles]).toEqual([]);
    });

    test('fails with no-space for a user who may not add roles', async () => {
      const etcd = Object.assign(full(), { rolesAllowed: false });
      const taken = etcdLock(owner('first')).take(hostOf(etcd, new ManualClock(START_MS)), access);
      await expect(taken).rejects.toMatchObject({ code: 'no-space' });
    });
  });

  const good = { run: 'r', who: 'w', sinceMs: START_MS, process: 'x', cluster: CLUSTER_ID };
  test.each([
    ['without a lease', good, ''],
    ['with an impossible time', { ...good, sinceMs: 1e99 }, 'aa'],
    ['with a time that is too far in the past', { ...good, sinceMs: 1 }, 'aa'],
    ['with a negative time', { ...good, sinceMs: -1e15 }, 'aa'],
    ['whose time is a string', { ...good, sinceMs: '2026-11-26' }, 'aa'],
    ['with cursor movements in the name of its run', { ...good, run: 'r\u001b[2J' }, 'aa'],
    ['with bidi controls in the name of its holder', { ...good, who: '\u202eroot' }, 'aa'],
    ['without a process', { ...good, process: undefined }, 'aa'],
    ['of no cluster', { ...good, cluster: {} }, 'aa'],
    ['that is a list', [good], 'aa'],
    ['that is null', null, 'aa'],
  ])('an invalid lock %s is reported with the command that removes it', async (_, value, lease) => {
    const etcd = new FakeEtcd();
    etcd.key = { value: JSON.stringify(value), lease, revision: 4 };
    await expect(etcdLock(owner('first')).take(hostOf(etcd, new ManualClock(START_MS)), access)).rejects.toMatchObject({
      code: 'locked',
      message: expect.stringMatching(/^the key quorate\/lock in etcd is not a lock of quorate/),
      hint: `make sure that nobody is changing this cluster, then remove it: ssh node001 "bash -lc 'module load etcd/kube-default; etcdctl del quorate/lock'"`,
    });
    expect([etcd.leases.size, etcd.key?.value]).toEqual([0, JSON.stringify(value)]);
  });

  test.each([
    ['without a lease', '', {}],
    ['with a lease', 'aa', { expiresS: 87 }],
  ])('an invalid lock is listed as broken, with the command that removes it: %s', async (_, lease, expires) => {
    const etcd = new FakeEtcd();
    etcd.leases.add('aa');
    etcd.key = { value: JSON.stringify({ ...good, sinceMs: 1e99 }), lease, revision: 4 };
    const client = await openClient(hostOf(etcd, new ManualClock(START_MS)).peer('node001'), access);
    const remove = `ssh node001 "bash -lc 'module load etcd/kube-default; etcdctl del quorate/lock'"`;
    expect(await observeLocks(client, access)).toEqual({ locks: [], broken: { remove, ...expires } });
  });

  test('is taken only once if the same cluster is reached in two ways', async () => {
    const etcd = new FakeEtcd();
    const host = hostOf(etcd, new ManualClock(START_MS));
    const lock = etcdLock(owner('first'));
    const held = await lock.take(host, access);
    const { lease } = etcd.key ?? {};
    expect(await lock.take(host, { ...access, via: ['node001'] })).toBe(held);
    expect(etcd.key?.lease).toBe(lease);
  });

  test('is freed by a resume of the run that holds it, and by no other', async () => {
    const etcd = new FakeEtcd();
    const host = hostOf(etcd, new ManualClock(START_MS));
    await etcdLock(owner('first')).take(host, access);
    await etcdLock(owner('second')).free(host, access);
    expect(etcd.key).toBeDefined();
    await etcdLock(owner('first', { process: 'boot:head2:77:1' })).free(host, access);
    expect([etcd.key, etcd.leases.size]).toEqual([undefined, 0]);
    await etcdLock(owner('first')).free(host, access);
  });

  test('is ignored if it was restored from a snapshot of another cluster', async () => {
    const etcd = new FakeEtcd();
    const clock = new ManualClock(START_MS);
    await etcdLock(owner('first')).take(hostOf(etcd, clock), access);
    await etcdLock(owner('second')).take(hostOf(etcd, clock, { ...cluster, id: 'abcd' }), access);
    expect(JSON.parse(etcd.key?.value ?? '')).toMatchObject({ run: 'second', cluster: 'abcd' });
  });

  test('cannot be taken without a quorum', async () => {
    const down: FakeCluster = { members: [NODE1, { ...NODE2, down: true }] };
    const host = hostOf(new FakeEtcd(), new ManualClock(START_MS), down);
    await expect(etcdLock(owner('first')).take(host, access)).rejects.toMatchObject({ code: 'no-quorum' });
  });
});

// etcdctl waits out its time limit for each member that does not answer, and the lock is confirmed before each change.
describe('a lock whose cluster has members that are down', () => {
  const members = [NODE1, NODE2, NODE3];
  const nodesOf = (seen: FakeCluster) =>
    Object.fromEntries(members.map(({ name }) => [name, { answers: etcdStubsOn(name, seen) }]));

  test('is confirmed, renewed and released through a member that answers', async () => {
    const [etcd, clock] = [new FakeEtcd(), new ManualClock(START_MS)];
    const nodes = nodesOf({ members: [{ ...NODE1, down: true }, NODE2, NODE3], leader: 'node002' });
    const held = await etcdLock(owner('first')).take(hostAmong(nodes, etcd, clock), access);
    await held.confirm();
    await clock.advance(30_000);
    await held.release();
    expect([etcd.renewed.length, etcd.key, [...etcd.askedOn]]).toEqual([1, undefined, ['node002']]);
  });

  test('fails with no-quorum, without a request, if all members have stopped', async () => {
    const [etcd, nodes] = [new FakeEtcd(), nodesOf({ members })];
    const held = await etcdLock(owner('first')).take(hostAmong(nodes, etcd, new ManualClock(START_MS)), access);
    const stopped = { members: members.map(member => ({ ...member, down: true })) };
    for (const { name } of members) Object.assign(nodes[name].answers, etcdStubsOn(name, stopped));
    etcd.askedOn.clear();
    await expect(held.confirm()).rejects.toMatchObject({ code: 'no-quorum' });
    expect([...etcd.askedOn]).toEqual([]);
  });
});
