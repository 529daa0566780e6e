// However a playbook restarts the members, no two are down together, nothing is pending after a success, and a task that
// restarts nothing waits for nothing.
import { expect, test } from 'vitest';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { MACHINES } from '../../../src/stage/stage.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { shareOf } from '../../support/sweeps.ts';
import { said } from '../maintenance/watch.ts';
import { cancelRestarts, hasPendingRestart, install, WAYS } from './restart-ways.ts';

const MEMBERS = ['node001', 'node002', 'node003'];
const RESTART = { service: { name: 'etcd', state: 'restarted' } };
/** The time that a run may take without a restart, and the time in which BCM reacts. */
const [QUICK_S, REACTION_S] = [15, 40];

const scenes = MACHINES.flatMap(platform =>
  Object.entries(WAYS)
    .filter(([, { platforms = MACHINES }]) => platforms.includes(platform))
    .flatMap(([name, way]) =>
      ['nothing', ...(way.cancel ? ['a cancellation'] : []), ...(platform === 'kubeadm' ? [] : ['a restart'])].flatMap(
        next =>
          ['no', 'a true', 'a false'].flatMap(condition =>
            [1, 3].map(serial => ({ platform, name, way, next, condition, serial })),
          ),
      ),
    ),
);

function playOf({ platform, way, next, condition, serial }): string {
  const line = way.line?.replaceAll('HOST', '{{ inventory_hostname }}');
  const shell = condition === 'no' ? line : `if test -e /run/reboot-required; then\n${line}\nfi`;
  const first = way.task
    ? { ...way.task, when: condition !== 'a false' }
    : { shell: `${shell} # for {{ inventory_hostname }}`, ...way.keywords };
  const others = { nothing: [], 'a cancellation': [{ shell: way.cancel }], 'a restart': [RESTART] }[next];
  const play = JSON.stringify([{ hosts: 'etcd_members', gather_facts: false, serial, tasks: [first, ...others] }]);
  return `${play.replace('HEAD', platform === 'bcm' ? 'headnode' : 'localhost')}\n`;
}

/** Samples the cluster twice a second, also between the commands of a run. */
function followVoters(cluster: MemoryCluster): { fewest: number } {
  const voters = { fewest: MEMBERS.length };
  const sample = (): void => {
    voters.fewest = Math.min(voters.fewest, MEMBERS.filter(name => cluster.machine(name).server).length);
    cluster.clock.after(500, sample);
  };
  sample();
  return voters;
}

test.each(shareOf(scenes, { every: 7, turn: 0 }))(
  'on $platform: $name with $condition condition, followed by $next, with serial: $serial',
  async scene => {
    const { platform, way, next, condition, serial } = scene;
    const cluster = await memoryCluster({ platform, voters: 3 });
    install(cluster, '/bin/sh', async ([, line], machine) => {
      const member = /# for (\w+)$/.exec(line)?.[1];
      if (member === undefined) cancelRestarts(machine);
      else if (condition !== 'a false') await way.effect(cluster, cluster.machine(member));
    });
    const processesOf = () => MEMBERS.map(name => cluster.machine(name).server);
    const [before, voters] = [processesOf(), followVoters(cluster)];
    const run = await runOn(cluster, playOf(scene));
    const seconds = run.events.at(-1).durationMs / 1000;

    const isCancelled = next === 'a cancellation' && serial === 1;
    const restarts = condition !== 'a false' && !isCancelled;
    expect(voters.fewest, said(run)).toBeGreaterThanOrEqual(2);
    if (restarts && way.isLate) {
      expect(said(run)).toContain('(restart-pending)');
      expect(cluster.machines.filter(hasPendingRestart).length).toBe(1);
      expect(seconds).toBeLessThan(QUICK_S);
      return;
    }
    expect(run.outcome, said(run)).toBe('done');
    expect(cluster.machines.filter(hasPendingRestart).length).toBe(0);
    // Without `serial: 1`, the cancellation comes in time for one member.
    if (restarts && next !== 'a cancellation')
      expect(processesOf().filter(server => before.includes(server)).length).toBe(0);
    const reactionS = way.line?.startsWith('cmsh') ? MEMBERS.length * REACTION_S : 0;
    if (!restarts) expect(seconds).toBeLessThan(QUICK_S + reactionS);
  },
);
