// Members with names of their own in a second network: only a host that answers can tell that such an address is its own.
import { expect, test } from 'vitest';
import {
  all,
  type Edit,
  facts,
  healthy,
  idOf,
  inMembers,
  inReports,
  NODES,
  off,
  onNodes,
  peerUrlOf,
  statusAfter,
  withoutMemberList,
} from './edits.ts';

const inSecondNetwork = (name: string): string => peerUrlOf(name).replace('10.141.', '10.142.');

const offInSecondNetwork = (...names: readonly string[]): Edit =>
  all(
    off(...names),
    inMembers(names, ({ name }) => ({ name: `etcd-${name}`, node: undefined, peerUrls: [inSecondNetwork(name)] })),
    inReports(NODES, ({ peers }) => ({
      peers: new Map([...peers, ...names.map(name => [idOf(name), inSecondNetwork(name)])]),
    })),
    onNodes(['node001'], () => ({ status: healthy.cluster.members[0].status })),
    facts({ spares: [] }),
  );

test('status reports a member whose node is off neither as unknown nor as removed', () => {
  const { causes, advice, fallback } = statusAfter(offInSecondNetwork('node003'));
  expect(causes.map(({ kind }) => kind)).toEqual(['host-unknown']);
  expect(advice).toMatchObject({ command: null, reason: expect.stringContaining('It may be on node003') });
  expect(fallback?.plan[0]?.command).toBe(`quorate run remove-member -e id=${idOf('node003')}`);
});

test.each([true, false])(
  'status advises waiting for a majority that is powered off (members are listed: %s)',
  isListed => {
    const { plan, fallback } = statusAfter(
      offInSecondNetwork('node002', 'node003'),
      isListed ? all() : withoutMemberList,
    );
    expect(plan.flatMap(({ command }) => command ?? [])).toEqual([]);
    expect(fallback?.plan[0]?.command).toBe('quorate run snapshot-without-quorum -e node=node001 -e nodes=node001');
  },
);
