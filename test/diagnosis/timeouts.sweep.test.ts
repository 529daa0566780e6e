// A read that times out changes no verdict in silence, and never makes the advice more drastic.
import { describe, expect, test } from 'vitest';
import type { StatusReport } from '../../src/diagnosis/report.ts';
import { CHAPTERS, examineSite } from '../../src/doctor/report.ts';
import { type ClusterOptions, type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { cmshRead } from '../../src/platforms/bcm/read-cmsh.ts';
import { readBcmSite } from '../../src/platforms/bcm/site.ts';
import { withFailingReads, withReadsListed } from '../support/memory-cluster/failing-reads.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { SLOW_SITES } from '../support/memory-cluster/slow-sites.ts';
import { probeOn, statusOn } from '../support/memory-cluster/status.ts';
import { fixedTest, sweepSize } from '../support/sweeps.ts';

/** The model has no packages and no files of the system, about which only doctor asks. */
function answerAboutSystem([program, ...words]: readonly string[]): string | undefined {
  if (program === 'rpm') return `${words.at(-1)}-10.0-1.x86_64\n`;
  if (program === 'printenv' && words[0] === 'PATH') return '/usr/bin\n';
  if (program === 'ls' && words[0] === '-dL') return words.join('\n');
  return words.at(-1) === '/cm/shared' ? 'inode 2\n' : undefined;
}

async function clusterWith(options: Partial<ClusterOptions>, dead?: string): Promise<MemoryCluster> {
  const cluster = await memoryCluster({ voters: 3, ...options });
  const { findCommand } = cluster.platform;
  cluster.platform.findCommand = (argv, machine) => {
    const answer = answerAboutSystem(argv);
    return answer === undefined ? findCommand?.(argv, machine) : () => answer;
  };
  // A snapshot of 15 minutes would cost much and change nothing here.
  if (!options.site) await runOn(cluster, 'snapshot');
  cluster.clock.skip(3_600_000);
  if (dead) cluster.machine(dead).powerOff();
  await cluster.pass(30);
  return cluster;
}

async function doctorOn(cluster: MemoryCluster): Promise<string> {
  const { probe, running, inventory } = probeOn(cluster);
  const head = probe.peer('headnode');
  const hosts = [...inventory.hosts.keys()];
  const ask = (commands: readonly string[]) => head.read(cmshRead('cmsh', commands));
  const nodes = hosts.filter(name => name !== head.name);
  const examining = readBcmSite(head, 'cmsh', hosts).then(bcm =>
    examineSite({ head, cmsh: 'cmsh', nodes, bcm, ask }, [], CHAPTERS),
  );
  await running.until(examining);
  return (await examining).text;
}

const EVERY = sweepSize({ ci: 9, wide: 1, exhaustive: 1 });

/** Returns the undisturbed result, and one for each read, which hangs however often it is tried. */
async function withEachReadHanging<T>(cluster: MemoryCluster, look: (cluster: MemoryCluster) => Promise<T>) {
  const { storedRecord } = cluster;
  const { usual, reads } = await withReadsListed(() => look(cluster));
  const commands = reads.filter(({ program }) => program !== 'readFile');
  const trials = new Map<string, T>();
  for (const { text } of commands.filter((_, i) => i % EVERY === 0)) {
    cluster.storedRecord = storedRecord;
    trials.set(
      text,
      await withFailingReads(
        read => (read.text === text ? 'timeout' : undefined),
        () => look(cluster),
      ),
    );
  }
  expect(trials.size).toBeGreaterThan(3);
  return { usual, trials };
}

const stepsOf = ({ plan, fallback }: StatusReport) => [...plan, ...(fallback?.plan ?? [])];

const verdictOf = (report: StatusReport): string =>
  JSON.stringify([report.impact, report.causes.map(({ kind }) => kind), stepsOf(report).map(({ command }) => command)]);

/** The findings that only say that something is not known. */
const GAPS = ['not-examined', 'node-slow', 'members-unknown', 'node-unreachable', 'storage-hangs'];

/** Returns what is wrong with a report for which a read has timed out. */
function faultsOf(report: StatusReport, usual: StatusReport): readonly string[] {
  if (verdictOf(report) === verdictOf(usual)) return [];
  const isNamed = /in time|too slow/.test(JSON.stringify(report));
  const isAdvised = (steps: StatusReport['plan'], { run, command }: StatusReport['plan'][number]): boolean =>
    steps.some(step => step.command === command || (run && step.run?.playbook === run.playbook));
  const newSteps = [
    ...report.plan.filter(step => !isAdvised(usual.plan, step)),
    ...(report.fallback?.plan.filter(step => !isAdvised(stepsOf(usual), step)) ?? []),
  ];
  const known = [...GAPS, ...usual.causes.map(({ kind }) => kind)];
  return [
    ...(isNamed ? [] : [`no gap is named: ${verdictOf(report)}`]),
    ...([usual.impact.service, 'unknown'].includes(report.impact.service) ? [] : [report.impact.text]),
    ...report.causes.filter(({ kind }) => !known.includes(kind)).map(({ text }) => text),
    ...newSteps.flatMap(({ command }) => command ?? []),
  ];
}

const conclusionsOf = (text: string) => text.split('\n').filter(line => /^([✔✖?]|This site|It is not)/.test(line));

const INSTALLATIONS: readonly Partial<ClusterOptions>[] = [
  { bcm: '10' },
  { platform: 'systemd' },
  { platform: 'kubeadm' },
];

describe.each([
  ['a healthy cluster', undefined],
  ['a dead voter', 'node003'],
])('with %s', (_, dead) => {
  test.each(INSTALLATIONS)(
    'a timeout of any one read of status never silently changes the verdict on %j',
    async options => {
      const { usual, trials } = await withEachReadHanging(await clusterWith(options, dead), statusOn);
      const wrong = [...trials].flatMap(([read, report]) => faultsOf(report, usual).map(fault => `${fault} ← ${read}`));
      expect(wrong, `of ${trials.size} trials`).toEqual([]);
    },
  );

  test('doctor draws no new conclusion from a read that times out without naming the timeout', async () => {
    const { usual, trials } = await withEachReadHanging(await clusterWith({ bcm: '10' }, dead), doctorOn);
    const wrong = [...trials].filter(([, text]) => {
      const news = conclusionsOf(text).filter(line => !usual.includes(line));
      return (
        news.some(line => /^(No check stands|This site cannot)/.test(line)) ||
        (news.length > 0 && !text.includes('in time'))
      );
    });
    expect(
      wrong.map(([read]) => read),
      `of ${trials.size} trials`,
    ).toEqual([]);
  });

  const sites = sweepSize({ ci: SLOW_SITES.slice(-1), wide: SLOW_SITES, exhaustive: SLOW_SITES });
  test.each(INSTALLATIONS)('status gives the same verdicts on a slow site as on a fast one, on %j', async options => {
    const verdictsOn = async (cluster: MemoryCluster) => [
      verdictOf(await statusOn(cluster)),
      options.bcm && conclusionsOf(await doctorOn(cluster)),
    ];
    const usual = await verdictsOn(await clusterWith({ ...options, site: [] }, dead));
    for (const site of sites)
      expect(await verdictsOn(await clusterWith({ ...options, site }, dead)), `${site}`).toEqual(usual);
  });
});

describe('if etcdctl hangs on every host', () => {
  async function blindCluster(): Promise<MemoryCluster> {
    const cluster = await clusterWith({ platform: 'systemd' });
    cluster.hangs = (_, { argv }) => argv.some(word => word.endsWith('etcdctl')) && argv[0] !== 'test';
    return cluster;
  }

  fixedTest('status does not deny the quorum, and advises no command', async () => {
    const report = await statusOn(await blindCluster());
    expect(report.impact.service).toBe('unknown');
    expect(stepsOf(report).flatMap(({ command }) => command ?? [])).toEqual([]);
  });

  fixedTest('a guard refuses a restart as unseen', async () => {
    const play = '- hosts: node001\n  tasks: [systemd_service: { name: etcd, state: restarted }]\n';
    expect((await runOn(await blindCluster(), play)).error?.message).toMatch(/asked in time.*unseen/);
  });
});

fixedTest('a run stops if a check of a member that passed earlier now times out', async () => {
  const cluster = await clusterWith({ platform: 'systemd' });
  let restarts = 0;
  cluster.hangs = (_, { argv }) => {
    if (argv[0] === 'systemctl' && argv.includes('restart')) restarts += 1;
    return restarts > 0 && argv.includes('paths');
  };
  const { error } = await runOn(cluster, 'rolling-restart');
  expect(error?.message).toMatch(/does not end in time.*member-harmed/);
  expect(restarts).toBe(1);
});
