import { expect, test } from 'vitest';
import { expandRange, hostRanges } from '../../../../src/core/units/node-ranges.ts';

test.each([
  [[], ''],
  [['a'], 'a'],
  [['node1', 'node2'], 'node1,node2'],
  [['headnode', 'node008', 'node009', 'node010', 'gpu1'], 'headnode,node008..node010,gpu1'],
  [['node9', 'node10', 'node11', 'node13'], 'node9..node11,node13'],
  [['node3', 'node2', 'node1'], 'node3,node2,node1'],
  [['a1.site', 'a2.site', 'a3.site'], 'a1.site,a2.site,a3.site'],
  [['10.0.0.1', '10.0.0.2', '10.0.0.3'], '10.0.0.1..10.0.0.3'],
])('the hosts %j are abbreviated to the equivalent range %s', (names, text) => {
  expect(hostRanges(names)).toBe(text);
  expect(text === '' ? [] : text.split(',').flatMap(part => expandRange(part) ?? [])).toEqual(names);
});
