import { describe, expect, test } from 'vitest';
import { drift } from '../../../src/etcd/guards/drift.ts';
import { ClusterHistory } from '../../../src/runner/safety/cluster-history.ts';

describe('the members that a guard expects', () => {
  const viewOf = (clusterId, ...names) => ({
    clusterId,
    members: names.map(name => ({ id: name, name, role: 'voter', health: 'healthy', leader: false, peerUrl: '' })),
    quorumStatus: { voters: names.length, healthy: names.length, learners: 0, quorum: 2, spareVoters: 1 },
  });
  const [module, endpoints] = [{ module: 'etcd/kube-default' }, { endpoints: ['https://10.141.0.1:2379'] }];
  const place = { task: 't', host: 'a', on: 'a', name: 't', module: 'm', within: [] };

  function historyOf(...seen) {
    const history = new ClusterHistory(module, { drift, hostOf: ({ name }) => name });
    for (const [access, view] of seen) history.add({ type: 'seen', access, view });
    return history;
  }

  function begin(history, risk) {
    history.add({ type: 'judged', where: place, verdict: { kind: 'safe', risk, reason: '' } });
    history.add({ type: 'changing', where: place, changes: [] });
  }

  test("are shared by all ways of reaching the cluster, and include the run's own changes", () => {
    const three = viewOf('x', 'a', 'b', 'c');
    const history = historyOf([module, three]);
    expect(history.known(endpoints)).toBeUndefined();
    expect(history.known(endpoints, viewOf('x', 'a'))?.view).toBe(three);
    expect(history.known(endpoints, viewOf('y', 'a'))).toBeUndefined();
    history.add({ type: 'seen', access: endpoints, view: three });
    const removal = { kind: 'membership', change: 'remove', member: { name: 'c' }, access: endpoints };
    begin(history, removal);
    expect(history.known(module)?.since).toEqual([removal]);
  });

  test('stay those of the original cluster if the same connection settings now reach another one', () => {
    const history = historyOf([module, viewOf('x', 'a')], [endpoints, viewOf('y', 'a')]);
    expect(history.known(module, viewOf('y', 'a'))?.view.clusterId).toBe('x');
  });

  test('are unknown during a restore, however the cluster is reached', () => {
    const history = historyOf([module, viewOf('x', 'a')], [endpoints, viewOf('x', 'a')]);
    begin(history, { kind: 'service', effect: 'restore', hosts: ['a'], together: false, access: module });
    expect([history.known(module), history.known(endpoints)]).toEqual([undefined, undefined]);
  });

  test('are kept apart for two groups of an inventory', () => {
    const history = historyOf([{ group: 'etcd_a' }, viewOf('aaa', 'a')], [{ group: 'etcd_b' }, viewOf('bbb', 'b')]);
    expect(history.clusters).toHaveLength(2);
    expect(history.differences).toEqual([]);
  });
});
