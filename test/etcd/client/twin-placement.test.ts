import { expect, test } from 'vitest';
import { noteHost } from '../../../src/etcd/client/survey/placement.ts';

const member = { id: 'a1', name: 'node001', role: 'voter', peerUrls: ['https://node001:2380'], clientUrls: [] };

/** A host that has the data of that member, and advertises its own name to its peers. */
function withItsData(name: string) {
  const running = { name, peerUrls: [`https://${name}:2380`], values: new Map() };
  const data = { memberId: member.id, clusterId: 'c1' };
  return {
    name,
    installation: { value: { settings: { running }, data, addresses: [] } },
    status: { why: 'it does not answer' },
    members: { why: 'it does not answer' },
    database: { value: { members: [member] } },
  };
}

test.each([
  ['node001', 'node003'],
  ['node003', 'node001'],
])("a copy of a member's data does not move it to another host, if %s is surveyed before %s", (...hosts) => {
  const clusterCache = { addresses: new Map(), memberHosts: new Map() };
  for (const host of hosts) noteHost({ clusterCache }, withItsData(host));
  expect(clusterCache.memberHosts.get(member.id)).toBe('node001');
});
