// How long the walk of `quorate plan --simulate` takes, without looking at hosts: `node bench/simulate.ts`. It should take less than
// a second. The cluster is one of the tests; the processor's time tells how much of a slow walk is the machine's being busy.

import { CachingConnections } from '../src/runner/recovery/simulation/caching-connections.ts';
import { run } from '../src/runner/run.ts';
import { simulate } from '../src/runner/simulate.ts';
import { checkOn } from '../test/support/memory-cluster/runs.ts';
import { clusterOf } from '../test/support/memory-cluster/states.ts';

const scenes = [
  ['extend-to-three', 'one', { nodes: ['node001', 'node002', 'node003'] }],
  ['migrate-member', 'three', { from: 'node001', to: 'node004' }],
  ['add-member', 'two', { node: 'node003' }],
  ['remove-member', 'three', { node: 'node003' }],
  ['preflight', 'three', {}],
] as const;

for (const [name, state, inputs] of scenes) {
  const { plan, deps } = await checkOn(await clusterOf(state), name, inputs);
  const remembered = new CachingConnections(deps);
  await run(plan, remembered.filledBy(deps));
  const before = process.cpuUsage();
  const report = await simulate(plan, deps, remembered, { stopwatch: () => performance.now() });
  const { user, system } = process.cpuUsage(before);
  await remembered.close();
  const cells = [
    `${report?.durationMs.toFixed(0)} ms`,
    `processor ${((user + system) / 1000).toFixed(0)} ms`,
    `${report?.boundaries} boundaries`,
    `${report?.states} states`,
  ];
  console.log(name.padEnd(20) + cells.map(cell => cell.padStart(18)).join(''));
}
