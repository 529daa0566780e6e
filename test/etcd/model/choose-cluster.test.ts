import { expect, test } from 'vitest';
import { chooseCluster } from '../../../src/etcd/model/survey/choose.ts';

const NO_EVIDENCE = { restores: [], earlier: undefined, unreadableHosts: [] };
const common = { memberIds: [], isUnconfigured: false, revision: 100, createdMs: 0 };
const stopped = { ...common, id: 'a', hosts: ['node001'], servingHosts: [] };
const serving = { ...common, id: 'b', hosts: ['node002', 'node003'], servingHosts: ['node002', 'node003'] };

test('chooseCluster prefers the serving one of two clusters with the same age and revision', () => {
  expect(chooseCluster([stopped, serving], NO_EVIDENCE)).toEqual({ kind: 'chosen', cluster: serving });
});

test.each([
  ['for a younger one', stopped, { ...serving, createdMs: 3_600_000 }],
  ['for one with a lower revision', stopped, { ...serving, revision: 99 }],
  ['because its revision could not be read', { ...stopped, revision: undefined }, serving],
])('chooseCluster does not give up a stopped cluster with data %s', (_, ...found) => {
  expect(chooseCluster(found, NO_EVIDENCE).kind).toBe('undecided');
});
