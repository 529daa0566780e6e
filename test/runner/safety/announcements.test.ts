// The announcement of the identity key in a plan, and the hosts that its manual steps name.
import { expect, test } from 'vitest';
import { announceIdentity } from '../../../src/runner/safety/announce-identity.ts';
import { manualStepContext } from '../../../src/runner/safety/manual-steps.ts';

const own = { access: { group: 'etcd' }, group: 'etcd' };
const inventory = { hosts: new Set(['a', 'b', 'c']), groups: new Map([['etcd', ['a', 'b', 'c']]]) };

function safetyWith(members = []) {
  return {
    inventory,
    deps: { inventory, clusters: [own], identity: { isMissing: async () => true } },
    connections: { clusters: [own], inventoryHost: () => ({ vars: {} }) },
    history: { lastView: () => ({ members }) },
    kind: { name: 'real', predicts: false },
    dryRun: { assumed: [] },
    consent: { allowed: [] },
    emit: () => {},
  };
}

test.each([
  ['etcd', true],
  ['etcd_events', false],
])('whether a restart in the group %s announces the identity key for the group etcd: %s', async (group, writes) => {
  const risk = { kind: 'service', effect: 'restart', access: { group } };
  expect(await announceIdentity([{ verdict: { kind: 'safe', risk } }], safetyWith())).toBe(writes);
});

test("manual steps name a healthy voter's host first, and never a member's name that is no host", () => {
  const members = [
    { name: 'a', role: 'voter', health: 'unhealthy' },
    { name: 'b', role: 'voter', health: 'healthy' },
    { name: 'etcd3', role: 'voter', health: 'healthy' },
  ];
  expect(manualStepContext({ on: 'head' }, safetyWith(members)).etcdHosts).toEqual(['b', 'a', 'c']);
});
