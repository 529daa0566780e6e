import { expect, test } from 'vitest';
import { runningBreakaway, withoutHearsay } from '../../src/diagnosis/checks/breakaway.ts';
import type { NodeReport } from '../../src/diagnosis/node-report.ts';
import type { NodeState } from '../../src/diagnosis/situation.ts';
import { healthySite, idOf, situationOf } from './world.ts';

interface Told {
  /** The ID of the cluster of its data. */
  readonly cluster?: string;
  readonly state?: string;
  /** Of which nodes its log tells that their members were removed. */
  readonly removed?: readonly string[];
  readonly outside?: true;
}

/** Three nodes with data of members, and what differs on each. */
function nodesWith(told: Readonly<Record<string, Told>>): readonly NodeState[] {
  return situationOf(healthySite(3)).nodes.map(node => {
    const { cluster: clusterId = 'c1', state = 'active', removed = [], outside } = told[node.name] ?? {};
    if (!node.report) return node;
    const ids = new Set(removed.map(idOf));
    const { data, unit } = node.report;
    const report: NodeReport = {
      ...node.report,
      unit: { ...unit, state },
      data: { ...data, owner: { memberId: idOf(node.name), clusterId } },
      removed: { sinceStart: ids, ever: ids },
    };
    return { ...node, report, ...(outside ? { role: null } : {}) };
  });
}

const others = ['node001', 'node002'];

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
])('%s', (_, told, node) => {
  expect(runningBreakaway(nodesWith(told))?.name).toBe(node);
});

test('what one that is apart says of the others does not count', () => {
  const nodes = nodesWith({ node003: { removed: others, state: 'inactive' } }).map(node =>
    node.report ? { ...node, report: { ...node.report, signs: new Set(['removed'] as const) } } : node,
  );
  const signs = withoutHearsay(nodes).map(({ report }) => [...(report?.signs ?? [])]);
  expect(signs).toEqual([[], [], ['removed', 'other-cluster']]);
});
