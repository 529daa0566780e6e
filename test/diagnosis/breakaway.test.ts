import { expect, test } from 'vitest';
import { runningBreakaway, withoutBreakawayClaims } from '../../src/diagnosis/checks/breakaway.ts';
import { statusReport } from '../../src/diagnosis/report.ts';
import type { NodeState } from '../../src/diagnosis/situation.ts';
import type { NodeReport } from '../../src/facts/host/node-report.ts';
import { after, idOf, NOW_MS } from './edits.ts';

interface Told {
  /** The cluster ID in the node's data. */
  readonly cluster?: string;
  readonly state?: string;
  readonly atBoot?: string;
  /** The nodes whose members are missing from its database. */
  readonly removed?: readonly string[];
  readonly outside?: true;
}

/** Three nodes with data of members, and what differs on each. */
function nodesWith(told: Readonly<Record<string, Told>>): readonly NodeState[] {
  return after().nodes.map(node => {
    const { cluster: clusterId = 'c1', state = 'active', removed = [], outside, atBoot } = told[node.name] ?? {};
    if (!node.report) return node;
    const memberIds = node.database.memberIds.filter(id => !removed.map(idOf).includes(id));
    const { data, unit } = node.report;
    const report: NodeReport = {
      ...node.report,
      unit: { ...unit, state, atBoot },
      data: { ...data, owner: { memberId: idOf(node.name), clusterId } },
    };
    return { ...node, report, database: { ...node.database, memberIds }, role: outside ? null : undefined };
  });
}

const others = ['node001', 'node002'];
const retired = { state: 'inactive', atBoot: 'disabled' };

test.each<[string, Readonly<Record<string, Told>>, unknown]>([
  ['all are one cluster', {}, undefined],
  ['one with another cluster ID is left to the survey', { node003: { cluster: 'c2' } }, undefined],
  [
    'one was started with --force-new-cluster, and the others end',
    { node003: { removed: others }, node001: { state: 'failed' }, node002: { state: 'failed' } },
    'node003',
  ],
  ['one that is apart and does not run harms nobody', { node003: { cluster: 'c2', state: 'inactive' } }, undefined],
  [
    'the first one of a cluster that is restored, the others still with their old data',
    { node001: { cluster: 'c2' }, node002: { state: 'inactive' }, node003: { state: 'inactive' } },
    undefined,
  ],
  [
    'two that were removed one after the other: the second one took part in it',
    { node003: { removed: others }, node002: { removed: ['node001', 'node002'], state: 'failed' } },
    undefined,
  ],
  [
    'two that were removed long ago, and that BCM does not run',
    { node003: { removed: others }, node001: { outside: true }, node002: { outside: true } },
    undefined,
  ],
  [
    'two were removed in turn, and the second ended before it had stored its own removal',
    { node003: { removed: others }, node002: { removed: ['node001'], state: 'failed' } },
    undefined,
  ],
  [
    'the others were disabled for a recovery on purpose',
    { node003: { removed: others }, node001: retired, node002: retired },
    undefined,
  ],
  ['a database that lacks its own member is out of date', { node003: { removed: [...others, 'node003'] } }, undefined],
])('status decides whether a member has broken away into its own cluster: %s', (_, told, node) => {
  expect(runningBreakaway(nodesWith(told))?.name).toBe(node);
});

test("a breakaway member's claims about the other members are ignored", () => {
  const nodes = nodesWith({ node003: { removed: others, state: 'inactive' } }).map(node =>
    node.report ? { ...node, report: { ...node.report, signs: new Set(['removed'] as const) } } : node,
  );
  const signs = withoutBreakawayClaims(nodes).map(({ report }) => [
    [...(report?.signs ?? [])],
    report?.data.isSplitOff,
  ]);
  expect(signs).toEqual([
    [[], undefined],
    [[], undefined],
    [['removed'], true],
  ]);
});

test('the real members are not taken for leftovers if the breakaway member has given the member list', () => {
  const situation = after();
  const cluster = { ...situation.cluster, members: situation.cluster.members.slice(2) };
  const nodes = nodesWith({ node003: { removed: others } });
  const { causes, plan } = statusReport({ ...situation, cluster, nodes }, {}, NOW_MS);
  expect(causes.map(({ kind }) => kind)).toEqual(['cluster-apart']);
  expect(plan.flatMap(({ command }) => command ?? [])).toEqual(['ssh node003 systemctl stop etcd']);
});
