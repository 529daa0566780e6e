import { describe, expect, test } from 'vitest';
import type { MembershipView, Risk } from '../../src/core/guard.ts';
import { MembershipTracker } from '../../src/runner/membership-tracker.ts';
import { fakeClock } from '../support/world.ts';

const view = (clusterId: string, ...names: readonly string[]): MembershipView => ({
  clusterId,
  members: names.map(name => ({ id: name, name, role: 'voter', health: 'healthy', leader: false, peerUrl: '' })),
  quorumStatus: { voters: names.length, healthy: names.length, learners: 0, quorum: 2, spareVoters: 1 },
});
const [module, endpoints] = [{ module: 'etcd/kube-default' }, { endpoints: ['https://10.141.0.1:2379'] }];
const remove = (access: typeof module | typeof endpoints): Risk => ({
  kind: 'membership',
  change: 'remove',
  member: { name: 'c' },
  access,
});

describe('what a run knows of a cluster', () => {
  test('it knows by every way that leads there, its own changes too', () => {
    const known = new MembershipTracker(() => undefined, fakeClock(), false);
    known.record(module, view('x', 'a', 'b', 'c'), 'before');
    expect(known.get(endpoints)).toBeUndefined();
    expect(known.get(endpoints, view('x', 'a'))?.view.members).toHaveLength(3);
    known.record(endpoints, view('x', 'a', 'b', 'c'), 'between');
    known.recordChanges([remove(endpoints)]);
    expect(known.get(module)?.since).toEqual([remove(endpoints)]);
  });

  test('of another cluster it knows nothing of this', () => {
    const known = new MembershipTracker(() => undefined, fakeClock(), false);
    known.record(module, view('x', 'a'), 'before');
    expect(known.get(endpoints, view('y', 'a'))).toBeUndefined();
  });

  test('a way that leads to another cluster than before is told from one that does not', () => {
    const known = new MembershipTracker(() => undefined, fakeClock(), false);
    known.record(module, view('x', 'a'), 'before');
    known.record(endpoints, view('y', 'a'), 'before');
    expect(known.get(module, view('y', 'a'))?.view.clusterId).toBe('x');
  });

  test('after a restore it is another cluster, by every way', () => {
    const known = new MembershipTracker(() => undefined, fakeClock(), false);
    known.record(module, view('x', 'a'), 'before');
    known.record(endpoints, view('x', 'a'), 'before');
    known.recordChanges([{ kind: 'service', effect: 'restore', hosts: ['a'], together: false, access: module }]);
    expect([known.get(module, view('y', 'a')), known.get(endpoints, view('y', 'a'))]).toEqual([undefined, undefined]);
  });
});
