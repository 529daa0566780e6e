// Members with names of their own in a second network: only a host that answers can tell that such an address is its own.
import { expect, test } from 'vitest';
import { statusReport } from '../../src/diagnosis/report.ts';
import type { Situation } from '../../src/diagnosis/situation.ts';
import { type FakeSite, healthySite, idOf, NOW_MS, nodeIn, situationOf } from './world.ts';

const inSecondNetwork = (url: string): string => url.replace('10.141.', '10.142.');

function withNodesOff(site: FakeSite, ...off: string[]): Situation {
  const status = situationOf(site).cluster?.members[0]?.status;
  for (const name of off) nodeIn(site, name).power = 'off';
  const { cluster, nodes, ...rest } = situationOf(site);
  const members = cluster?.members.map(member =>
    off.includes(member.name)
      ? { ...member, name: `etcd-${member.name}`, node: undefined, peerUrls: member.peerUrls.map(inSecondNetwork) }
      : member,
  );
  const logged = nodes.map(({ report, ...node }) => {
    const peers = new Map(report?.peers);
    for (const id of off.map(idOf)) peers.set(id, inSecondNetwork(peers.get(id) ?? ''));
    return { ...node, ...(report && { report: { ...report, peers } }), ...(report && status && { status }) };
  });
  return { ...rest, nodes: logged, cluster: cluster && members && { ...cluster, members } };
}

test('a member whose node is off is not taken for a stranger, nor its node for one that was removed', () => {
  const { causes, advice, fallback } = statusReport(withNodesOff(healthySite(3), 'node003'), {}, NOW_MS);
  expect(causes.map(({ kind }) => kind)).toEqual(['host-unknown']);
  expect(advice).toMatchObject({ command: null, reason: expect.stringContaining('It may be on node003') });
  expect(fallback?.plan[0]?.command).toBe(`quorate run remove-member -e id=${idOf('node003')}`);
});

test.each([true, false])('a majority that is off is waited for (members are listed: %s)', tellsWithoutQuorum => {
  const situation = withNodesOff({ ...healthySite(3), tellsWithoutQuorum }, 'node002', 'node003');
  const { plan, fallback } = statusReport(situation, {}, NOW_MS);
  expect(plan.flatMap(({ command }) => command ?? [])).toEqual([]);
  expect(fallback?.plan[0]?.command).toBe('quorate run snapshot-without-quorum -e node=node001 -e nodes=node001');
});
