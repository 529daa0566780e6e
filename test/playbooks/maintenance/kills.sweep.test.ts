// In `npm run sweeps`, each routine change is killed before and after its changes, and resumed. The platforms share those moments.
import { describe, expect, test } from 'vitest';
import type { PlatformName } from '../../../src/core/cluster.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { bringBack } from '../../../src/memory-cluster/events.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { type Inputs, runOn } from '../../support/memory-cluster/runs.ts';
import { exhaustive } from '../../support/sweeps.ts';
import { said, watch } from './watch.ts';

const RUNS: readonly (readonly [string, Inputs])[] = [
  ['rolling-restart', {}],
  ['rolling-restart', { reboot: true }],
  ['set-options', { options: { 'max-wals': 9 } }],
];

const PLATFORMS: readonly PlatformName[] = ['bcm', 'systemd', 'kubeadm'];
const STRIDE = exhaustive ? 1 : PLATFORMS.length;

describe.each(PLATFORMS)('on %s', platform => {
  test.each(RUNS)(
    '%s %j restarts each member once, and keeps the quorum',
    { timeout: 300_000 },
    async (playbook, inputs) => {
      for (let killAt = 1 + (PLATFORMS.indexOf(platform) % STRIDE); ; killAt += STRIDE) {
        const cluster = await memoryCluster({ voters: 3, platform });
        const watched = watch(cluster);
        let left = killAt;
        const at: AtMoment = moment => {
          watched.at(moment);
          const isChange = 'job' in moment ? moment.job.id.includes('.do-') : moment.event.type === 'changing';
          if (!isChange) return undefined;
          cluster.write();
          left -= 1;
          return left === 0 ? 'kill' : undefined;
        };
        const first = await runOn(cluster, playbook, inputs, { at });
        // A resume refuses to begin while the node of an interrupted reboot does not answer.
        if (cluster.nodes.some(({ isOn }) => !isOn)) await cluster.pass(15);
        const last = first.outcome === 'killed' ? await first.resume(watched) : first;
        expect([said(last), watched.starts], `kill ${killAt}`).toEqual(['', ['node002', 'node003', 'node001']]);
        expect(watched.fewestVoters).toBeGreaterThan(1);
        for (const { data } of cluster.healthyVoters)
          expect([...data.database.keys.keys()]).toEqual(expect.arrayContaining(cluster.acknowledged));
        if (last === first) return;
      }
    },
  );
});

describe.each(PLATFORMS)('on %s, a kill of', platform => {
  test.each(['shut-down-member', 'start-member'])(
    '%s during a repair is resumed',
    { timeout: 300_000 },
    async playbook => {
      for (let killAt = 1; ; killAt += 1) {
        const cluster = await memoryCluster({ voters: 3, platform });
        const inputs = { node: 'node001' };
        if (playbook === 'start-member') await runOn(cluster, 'shut-down-member', inputs);
        if (playbook === 'start-member' && platform !== 'bcm')
          cluster.clock.after(60_000, () => bringBack(cluster, 'node001'));
        const watched = watch(cluster);
        let left = killAt;
        const at: AtMoment = moment => {
          watched.at(moment);
          const isChange = 'job' in moment ? moment.job.id.includes('.do-') : moment.event.type === 'changing';
          if (!isChange) return undefined;
          cluster.write();
          left -= 1;
          return left === 0 ? 'kill' : undefined;
        };
        const first = await runOn(cluster, playbook, inputs, { at });
        const last = first.outcome === 'killed' ? await first.resume(watched) : first;
        const starts = playbook === 'start-member' ? ['node001'] : [];
        expect([said(last), watched.starts], `kill ${killAt}`).toEqual(['', starts]);
        expect(watched.fewestVoters).toBeGreaterThan(1);
        expect(cluster.healthyVoters).toHaveLength(2 + starts.length);
        if (last === first) return;
      }
    },
  );
});
