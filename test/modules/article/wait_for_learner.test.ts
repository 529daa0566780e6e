import { describe, expect, test } from 'vitest';
import type { Progress } from '../../../src/core/host.ts';
import { waitForLearner } from '../../../src/modules/wait_for_learner/wait_for_learner.ts';
import { cases } from '../../cases/modules/wait_for_learner.ts';
import { peerUrlOf } from '../../support/etcd-stubs.ts';
import {
  addLearner,
  EXPLICIT_ACCESS,
  EXPLICIT_ETCDCTL,
  type ModuleRun,
  startLearner,
  testRuns,
  VERSIONED_MODULE,
} from './memory-run.ts';
import { testParameters } from './parameters.ts';
import { argumentsFor, caseNamed } from './scripted.ts';

const SYSTEMD = { voters: 1, platform: 'systemd' } as const;

const runs: readonly ModuleRun[] = [
  {
    name: 'finds a learner in sync with the endpoints, the certificates and the etcdctl that the task names',
    cluster: { voters: 1 },
    prepare: cluster => startLearner(cluster, 'node002'),
    params: { peer_url: peerUrlOf('node002'), max_lag: 0, polls: 5, ...EXPLICIT_ACCESS },
    verify({ task, run }) {
      expect(task).toMatchObject({
        answer: 'yes',
        result: { name: 'node002', role: 'learner', lag: 0, waited_ms: 4000 },
      });
      expect(run.commands).toContainEqual(expect.stringContaining(`node002: ${EXPLICIT_ETCDCTL}`));
    },
  },
  {
    name: "looks for the leader's snapshot in `data_dir` while a learner does not start",
    cluster: { voters: 1 },
    prepare: cluster => addLearner(cluster, 'node002'),
    params: {
      name: 'node002',
      peer_url: peerUrlOf('node002'),
      stall: 2,
      timeout: 60,
      data_dir: '/data',
      environment_module: VERSIONED_MODULE,
    },
    verify({ run }) {
      expect(run.error?.code).toBe('stalled');
      expect(run.commands).toContainEqual(expect.stringMatching(/^node002: ls .* \/data\/member\/snap$/));
    },
  },
  {
    name: "fails before `stall` has passed if a firewall keeps the leader from the learner's peer port",
    cluster: SYSTEMD,
    async prepare(cluster) {
      await startLearner(cluster, 'node002');
      cluster.etcd.closedPeerPorts.add('node002');
      cluster.etcd.settle();
    },
    params: { name: 'node002', timeout: 90 },
    verify: ({ run }) => expect(run.error?.message).toMatch(/^node002 cannot become healthy: .*2380/),
  },
  {
    name: "fails before `stall` has passed if a firewall closes the learner's client port",
    cluster: SYSTEMD,
    async prepare(cluster) {
      await startLearner(cluster, 'node002');
      cluster.machine('node002').isClientPortClosed = true;
    },
    params: { name: 'node002', timeout: 90 },
    verify: ({ run }) => expect(run.error?.message).toMatch(/^node002 cannot become healthy: .*2379/),
  },
  {
    name: "fails before `stall` has passed if a firewall closes a voter's client port",
    cluster: { ...SYSTEMD, voters: 3 },
    prepare: cluster => Object.assign(cluster.machine('node002'), { isClientPortClosed: true }),
    params: { name: 'node002', timeout: 90 },
    verify: ({ run }) => expect(run.error?.message).toMatch(/^node002 cannot become healthy: .*2379/),
  },
  ...(
    [
      ['goes on after etcdctl has hung for a shorter time than its limits', { stall: 3000 }, undefined],
      [
        'says that nothing is known if etcdctl hangs for longer than `timeout`',
        { stall: 3000, timeout: 60 },
        'unknown-state',
      ],
    ] as const
  ).map(
    ([name, limits, code]): ModuleRun => ({
      name,
      cluster: SYSTEMD,
      async prepare(cluster) {
        await startLearner(cluster, 'node002');
        const untilMs = cluster.clock.now() + 600_000;
        cluster.hangs = (_, { argv }) => argv.includes('--write-out=json') && cluster.clock.now() < untilMs;
      },
      params: { name: 'node002', ...limits },
      verify: ({ run }) => expect(run.error?.code).toBe(code),
    }),
  ),
];

testRuns(waitForLearner, runs);
testParameters(waitForLearner, { cases, runs, notInManualCommands: ['polls', 'stall', 'timeout', 'data_dir'] });

describe('the progress bar', () => {
  async function fractionsIn(name: string): Promise<readonly (number | undefined)[]> {
    const [host, params] = argumentsFor(waitForLearner, caseNamed(cases, name));
    const shown: Progress[] = [];
    await waitForLearner.observe({ ...host, progress: (progress: Progress) => shown.push(progress) }, params);
    return shown.map(({ fraction }) => fraction);
  }

  test("shows the share of the leader's log that the learner has", async () => {
    expect(await fractionsIn('shows the lag while it catches up')).toEqual([0.188, 0.9, 0.995, 0.995]);
  });

  test('is empty while the leader has committed nothing', async () => {
    expect(await fractionsIn('accepts a learner of a leader that has committed nothing')).toEqual([0]);
  });
});
