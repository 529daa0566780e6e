// A change of a setting that fails or is killed anywhere leaves what worked as it was, or its printed command restores it.
import { expect, test } from 'vitest';
import { Failure } from '../../../src/core/failure.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { connect, execute } from '../../../src/memory-cluster/connection.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { sweepSize } from '../../support/sweeps.ts';
import { scenarioFor } from '../scenarios.ts';
import { runsOn, staged } from '../staged.ts';
import { nextOf } from './operator.ts';

const PLAYBOOKS = 'set-options raise-quota renew-certificate rotate-authority update-api-servers update-peer-url';
const NEW_SCHEDULE = { every: '3', keep: 40, keep_days: '7', backup_dir: '/cm/shared/other' };
const SETTLE_S = 200;

/** How many of each run's operations are made to fail. */
const SAMPLE = sweepSize({ ci: 2, wide: 25, exhaustive: Number.POSITIVE_INFINITY });

async function withSchedule(platform) {
  const cluster = await memoryCluster({ platform, voters: 3 });
  await runOn(cluster, 'schedule-snapshots', { every: '12' });
  return { cluster, inputs: NEW_SCHEDULE };
}

const JOBS = ['bcm', 'systemd', 'kubeadm'].flatMap(platform => [
  { playbook: 'schedule-snapshots', platform, prepare: () => withSchedule(platform) },
  ...PLAYBOOKS.split(' ').flatMap(playbook => {
    const scenario = scenarioFor(playbook, 3);
    if (!runsOn(scenario, platform)) return [];
    return [{ playbook, platform, allow: scenario.allow, prepare: () => staged(scenario, platform) }];
  }),
]);

/** Runs the job, and disturbs the command or write with this number among those that its changes make. */
async function disturb(job, way, number) {
  const { cluster, inputs } = await job.prepare();
  const before = await whatWorks(cluster);
  const schedulesBefore = schedulesOf(cluster);
  let [operations, isChanging, isKilled] = [0, false, false];
  const fails = () => {
    const isDue = isChanging && ++operations === number;
    isKilled ||= isDue && way === 'kill';
    return isDue && way === 'failure';
  };
  const at = ({ event }) => {
    if (event?.type === 'changing' || event?.type === 'ended') isChanging = event.type === 'changing';
    return isKilled ? 'kill' : undefined;
  };
  const connectWithFault = async (...place) => {
    const connection = await connect(...place);
    return {
      ...connection,
      execute: async job =>
        fails() ? { code: 1, stdout: '', stderr: 'I/O error\n', durationMs: 0 } : connection.execute(job),
      writeFile: (...file) =>
        fails() ? Promise.reject(new Failure('command-failed', 'I/O error')) : connection.writeFile(...file),
    };
  };
  const run = await runOn(cluster, job.playbook, inputs, { allow: job.allow, at, connect: connectWithFault });
  isChanging = false;
  await cluster.pass(SETTLE_S);
  return { cluster, inputs, run, before, schedulesBefore, operations };
}

const hostsOf = cluster => [cluster.machine('headnode'), ...cluster.nodes];

/** By host, the contents of the files of its schedule. */
const schedulesOf = cluster =>
  hostsOf(cluster).map(({ disk }) =>
    disk
      .allFiles()
      .filter(({ path }) => /\/etcd-snapshot-[\w-]+(\.(service|timer|options|command|env))?$/.test(path))
      .map(({ path, entry }) => `${path}: ${entry.text}`)
      .toSorted()
      .join('\n'),
  );

async function whatWorks(cluster) {
  const works = cluster.healthyVoters.map(({ host }) => `the member on ${host.name}`);
  if (cluster.apiHost && cluster.isApiServerReady) works.push('the API server');
  for (const machine of hostsOf(cluster)) {
    const timer = [...machine.pids.keys()].find(unit => /^etcd-snapshot-.*timer$/.test(unit));
    const argv = ['systemctl', 'start', timer?.replace('timer', 'service')];
    if (timer && (await execute(cluster, machine, { argv })).code === 0) works.push(`the schedule on ${machine.name}`);
  }
  return works;
}

/** Types the first printed command that changes something. After a kill, `status` and the next run print the resume. */
async function typeNext({ cluster, run, inputs }, { playbook, allow }) {
  const next =
    run.outcome === 'killed' ? 'quorate resume' : nextOf(run).find(line => /^quorate (resume|undo|run)\b/.test(line));
  if (next === undefined) return;
  if (next.startsWith('quorate run')) {
    const [, other] = /^quorate run (\w\S+)/.exec(next) ?? [];
    const given = Object.fromEntries([...next.matchAll(/-e (\w+)=(\S+)/g)].map(([, name, value]) => [name, value]));
    await runOn(cluster, other ?? playbook, other ? given : { ...inputs, ...given }, { allow });
  } else await run.resume({ allow, undoes: next.startsWith('quorate undo') });
  await cluster.pass(SETTLE_S);
}

for (const job of JOBS)
  test.each(['failure', 'kill'])(
    `on ${job.platform}, a %s in ${job.playbook} breaks nothing that worked`,
    async way => {
      const usual = await disturb(job, way, 0);
      expect(usual.run.error).toBeUndefined();
      const step = Math.max(1, Math.floor(usual.operations / SAMPLE));
      for (let number = Math.ceil(step / 2); number <= usual.operations; number += step) {
        const trial = await disturb(job, way, number);
        const place = `operation ${number}: ${trial.run.error?.message}; ${nextOf(trial.run)}`;
        for (const [host, files] of schedulesOf(trial.cluster).entries())
          expect.soft([trial.schedulesBefore[host], schedulesOf(usual.cluster)[host]], place).toContain(files);
        const findBroken = async () => {
          const works = await whatWorks(trial.cluster);
          return trial.before.filter(thing => !works.includes(thing));
        };
        if ((await findBroken()).length > 0) await typeNext(trial, job);
        expect.soft(await findBroken(), place).toEqual([]);
      }
    },
  );
