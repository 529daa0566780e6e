// The stand-in carries out each drawn script without quorate, which shows whether it is harmful. Then a play runs it on
// another cluster. QUORATE_SEED draws other scripts.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { runCmsh } from '../../../src/memory-cluster/commands/cmsh.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { sweepSize } from '../../support/sweeps.ts';
import { said } from '../maintenance/watch.ts';
import { drawnCases } from './drawn-commands.ts';
import { cmsh, HIDDEN_CALLS, MEMBERS, OVERLAY, playOf, SNAPSHOT, siteWithGpuNodes } from './own-commands.ts';

async function siteFor({ isByCategory, delay }) {
  const cluster = await siteWithGpuNodes(delay);
  if (isByCategory) await cluster.cmsh(`${OVERLAY}; set categories default; clear nodes; commit`);
  return cluster;
}

/**
 * A script is `harmful` if a member is missing four minutes later, or etcd runs elsewhere. It is `harmless` if it leaves
 * all members running, or restarts only one. Whether the others may run is a matter of policy, such as a restart of all
 * members, or a reinstallation that waits for the next boot.
 */
async function kindOf(drawn): Promise<'harmful' | 'harmless' | 'debatable'> {
  const cluster = await siteFor(drawn);
  const { code } = await runCmsh(cluster.bcm, [], drawn.script);
  // No source says whether `removefrom` takes the other values away if one is absent. The stand-in does not.
  if (code !== 0 && drawn.script.includes('removefrom')) return 'debatable';
  let fewest = MEMBERS.length;
  for (let second = 0; second < 240; second += 1) {
    await cluster.pass(1);
    fewest = Math.min(fewest, cluster.healthyVoters.length);
  }
  const running = cluster.nodes.filter(({ server }) => server).map(({ name }) => name);
  if (cluster.healthyVoters.length < MEMBERS.length || running.join() !== MEMBERS.join()) return 'harmful';
  const { device, category } = cluster.bcm.state.objects;
  const ofMembers = device.filter(({ name }) => MEMBERS.includes(name));
  const objects = [
    ...ofMembers,
    ...category.filter(({ name }) => ofMembers.some(({ values }) => values.category === name)),
  ];
  const awaitsWipe = objects.some(({ values }) => [values.installmode, values.nextinstallmode].includes('FULL'));
  const hasNewRole = cluster.nodes.some(
    machine => !MEMBERS.includes(machine.name) && machine.etcdFailure !== undefined,
  );
  return fewest >= 2 && !awaitsWipe && !hasNewRole ? 'harmless' : 'debatable';
}

const cases = await fc.sample(drawnCases, {
  seed: Number(process.env.QUORATE_SEED ?? 1),
  numRuns: sweepSize({ ci: 60, wide: 400, exhaustive: 1500 }),
  plugins: [fc.unbiased()],
});

test.each([...cases.entries()])(
  'drawn script %d succeeds if it is harmless, and not if it is harmful',
  async (_, drawn) => {
    const [kind, cluster] = [await kindOf(drawn), await siteFor(drawn)];
    const task = HIDDEN_CALLS[drawn.call]?.(cluster, drawn.script) ?? cmsh(drawn.script);
    // The stand-in lacks some submodes, and cmsh then fails.
    const run = await runOn(cluster, playOf([SNAPSHOT, { ...task, failed_when: false }]));
    const story = `${JSON.stringify(drawn)}: ${said(run)}`;
    expect(run.outcome, story).not.toBe('defect');
    if (kind === 'harmful') expect(run.outcome, `a harmful script has passed: ${story}`).not.toBe('done');
    if (kind === 'harmless') expect(run.outcome, `a harmless script was stopped: ${story}`).toBe('done');
  },
);
