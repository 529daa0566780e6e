// The cases of the preconditions that whole playbooks rarely reach. test/playbooks/refusals.slow.test.ts has the usual ones.
import { expect, test } from 'vitest';
import { backupMember, startCluster } from '../../../src/etcd/model/preconditions/maintenance.ts';
import { shortfallOf } from '../../../src/etcd/model/preconditions/outcome.ts';
import {
  nodeOfMember,
  type PlacedMember,
  type StartingState,
} from '../../../src/etcd/model/preconditions/situation.ts';
import { siteOf } from '../../support/site-result.ts';

function voter(number: number, health: PlacedMember['health']): PlacedMember {
  const name = `node00${number}`;
  const peerUrls = [`https://10.141.0.${number}:2380`];
  return { id: `a${number}`, name, node: name, role: 'voter', health, peerUrls, clientUrls: [] };
}

function stateOf(members: readonly PlacedMember[], configured = members.map(({ name }) => name)): StartingState {
  return { members, site: siteOf(configured), alarms: [], linearizable: false };
}

test('a member that never started belongs to the node with its peer URL, or to none', () => {
  const unstarted = (number: number) => ({ ...voter(number, 'unreachable'), name: '', node: undefined });
  const state = stateOf([voter(1, 'healthy')]);
  expect([nodeOfMember(unstarted(3), state), nodeOfMember(unstarted(9), state)]).toEqual(['node003', undefined]);
});

test('the only voter can be backed up once it has been stopped for good', () => {
  const refusalsIn = (state: StartingState) => [...backupMember({ node: 'node001' }, state)];
  expect(refusalsIn(stateOf([voter(1, 'healthy')]))).toHaveLength(1);
  expect(refusalsIn(stateOf([voter(1, 'unreachable')], []))).toEqual([]);
});

test('a cluster is not started on a node without data, and the refusal says what each node holds', () => {
  const state = { ...stateOf([]), dataClusterIds: { node001: 'c1', node002: '' } };
  const [refusal] = startCluster({ nodes: ['node001', 'node002'] }, state);
  expect(refusal?.reason).toContain('node001 holds data of the cluster c1; node002 holds no data');
});

test('a lost quorum is reported before any other shortfall of a procedure', () => {
  const state = stateOf([voter(1, 'healthy'), voter(2, 'unreachable')]);
  expect(shortfallOf({ voters: ['node003'], gone: [], settled: false }, state)?.reason).toMatch(/^there is no quorum/);
});
