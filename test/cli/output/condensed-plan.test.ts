// A plan that is too long for the screen still names every host that loses something, directly above the question.
import { expect, test } from 'vitest';
import { renderPlannedChanges } from '../../../src/cli/output/planned-changes.ts';

const HOSTS = ['red', 'green', 'blue'];

const stepsWith = (risk: object) =>
  HOSTS.map(host => ({
    name: 'Clear the node',
    task: 'p0.t1',
    host,
    within: [],
    verdict: {
      kind: 'safe',
      reason: `${host} is not a member`,
      risk: { kind: 'service', hosts: [host], together: false, access: {}, ...risk },
    },
  }));

test.each([
  ['disks', { effect: 'wipe', wipesDisks: true }],
  ['data', { effect: 'wipe' }],
])('the last line of a condensed plan names each host whose %s are destroyed', (_, risk) => {
  const lines = renderPlannedChanges(stepsWith(risk), { rows: 2 }).trimEnd().split('\n');
  expect(lines.at(-1)).toMatch(/^Steps 1-3: /);
  for (const host of HOSTS) expect(lines.at(-1)).toContain(host);
});
