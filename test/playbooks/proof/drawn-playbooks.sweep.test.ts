// Runs playbooks whose tasks come in a drawn order, and judges each run from the in-memory cluster's own state.
// QUORATE_SEED draws other cases.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { sweepSize } from '../../support/sweeps.ts';
import { pathOf } from '../maintenance/certificate-site.ts';
import { said } from '../maintenance/watch.ts';
import { drawnCases, forgetsStart, isSpoiled, playbookOf, spoilsFile } from './drawn-playbooks.ts';
import { withHiddenEffects } from './hidden-effects.ts';

/** Follows the model, gives a harmful file its effect, and notes the most members that were harmed at one time. */
function observe(cluster, effect, file) {
  const effects = withHiddenEffects(cluster);
  const spoiled = new Set();
  const isHarmed = ({ name, server }) => {
    const inForce = effects.inForce.get(name) ?? 'harmless';
    // A restart ends a wrong quota, and the firewall does not stand between the only member and its own host.
    if (inForce === 'tiny-quota') return server?.settings.quotaBytes === 8;
    return inForce === 'stops' || (inForce !== 'harmless' && observer.members.length > 1);
  };
  const observer = {
    members: cluster.healthyVoters.map(({ host }) => host.name),
    mostHarmed: [],
    harmed: () => observer.members.filter(name => isHarmed(cluster.machine(name))),
    look() {
      for (const { name, disk } of cluster.nodes) {
        if (spoiled.has(name) || !isSpoiled(disk, file)) continue;
        spoiled.add(name);
        effects.apply(name, effect);
      }
      const listed = cluster.healthyVoters[0]?.data.log.members.filter(({ isLearner }) => !isLearner);
      observer.members =
        listed?.map(({ peerUrls: [url] }) => cluster.findMachine(new URL(url).hostname).name) ?? observer.members;
      if (observer.harmed().length > observer.mostHarmed.length) observer.mostHarmed = observer.harmed();
    },
  };
  return observer;
}

const isEdgeOfChange = event => event?.type === 'changing' || (event?.type === 'ended' && event.status === 'changed');

const seed = Number(process.env.QUORATE_SEED ?? 100);
const cases = await fc.sample(drawnCases, {
  seed,
  numRuns: sweepSize({ ci: 40, wide: 150, exhaustive: 500 }),
  plugins: [fc.unbiased()],
});

test.each([...cases.entries()])('random playbook %d keeps the safety invariants', async (_, drawn) => {
  const { platform, voters, effect, killedAfter } = drawn;
  const cluster = await memoryCluster({ platform, voters });
  const file = pathOf(cluster, 'node001', 'peer-trusted-ca-file');
  const { text, members } = playbookOf(drawn, { path: file, text: cluster.machine('node001').disk.text(file) });
  const observer = observe(cluster, effect, file);
  let edges = 0;
  let serving = [];
  const at = ({ event }) => {
    observer.look();
    // BCM may restart a member by itself a moment later.
    if (event?.type === 'run-ended') serving = cluster.healthyVoters.map(({ host }) => host.name).toSorted();
    return isEdgeOfChange(event) && edges++ === killedAfter ? 'kill' : undefined;
  };

  const first = await runOn(cluster, text, {}, { at });
  const run = first.outcome === 'killed' ? await first.resume({ at, decide: async () => 'again' }) : first;
  const story = `${platform}, ${voters} voters, ${effect}, ${first.outcome} at ${killedAfter}: ${said(run)}\n${text}`;

  expect(run.outcome, story).not.toBe('defect');
  expect(observer.mostHarmed.slice(1), `harm has reached a second member: ${story}`).toEqual([]);
  if (run.outcome === 'done') {
    expect([serving, observer.harmed()], `exit code 0 is false: ${story}`).toEqual([members, []]);
  }
  // A guard may refuse the plan of a harmless playbook, as when it stops all members at once. Once begun, it must finish.
  const isHarmless = effect === 'harmless' || !(text.includes(effect) || spoilsFile(text));
  // The plan lacks the stop of a member that the run adds, so the guard refuses that only when it is reached.
  const isOnNewMember = ({ type, verdict, where }) =>
    type === 'judged' && verdict.kind === 'refused' && Number(where.on.at(-1)) > voters;
  if (isHarmless && !drawn.plays.some(forgetsStart) && edges > 0 && !run.events.some(isOnNewMember))
    expect(run.outcome, `a harmless playbook is blamed: ${story}`).toBe('done');
});
