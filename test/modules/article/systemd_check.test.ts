import { describe, expect, test } from 'vitest';
import { Failure } from '../../../src/core/failure.ts';
import type { Risk } from '../../../src/core/guard.ts';
import type { Progress } from '../../../src/core/host.ts';
import { Mismatch } from '../../../src/core/modules/mismatch.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { systemdCheck } from '../../../src/modules/systemd_check/systemd_check.ts';
import { cases, polledUnit, shown } from '../../cases/modules/systemd_check.ts';
import { type ModuleRun, type Params, testRuns } from './memory-run.ts';
import { testParameters } from './parameters.ts';
import { argumentsFor, caseNamed } from './scripted.ts';

const SYSTEMD = { voters: 3, platform: 'systemd' } as const;
/** The first process that a host in memory starts. */
const FIRST_PID = 101;

function restart(cluster: MemoryCluster, ...nodes: readonly string[]): void {
  for (const node of nodes) cluster.machine(node).stop();
  for (const node of nodes) cluster.machine(node).start();
}

function failWithFullDisk(cluster: MemoryCluster): void {
  const machine = cluster.machine('node003');
  machine.isFull = true;
  restart(cluster, 'node003');
  machine.isRestarting = false;
}

const runs: readonly ModuleRun[] = [
  {
    name: 'does not wait for a unit that has been steady for long enough already, with `count_proven`',
    cluster: SYSTEMD,
    on: 'node001',
    params: { unit: 'etcd', enabled: true, stable_for: 6, count_proven: true },
    verify: ({ task }) => expect(task).toMatchObject({ status: 'ok', answer: 'yes', result: { waited: 0 } }),
  },
  {
    name: 'finds a unit inactive on a host without it',
    cluster: SYSTEMD,
    on: 'node004',
    params: { unit: 'etcd', state: 'inactive', timeout: 0 },
    verify: ({ task }) => expect(task).toMatchObject({ status: 'ok', result: { exists: false } }),
  },
  ...(
    [
      ['bcm', 120, 5],
      ['bcm', 0, 0],
      ['systemd', 120, 0],
    ] as const
  ).map(
    ([platform, timeout, waited]): ModuleRun => ({
      name: `counts a failed etcd as stopped after ${waited} s under ${platform}, with a timeout of ${timeout}`,
      cluster: { platform, voters: 3 },
      prepare: failWithFullDisk,
      on: 'node003',
      params: { unit: 'etcd', state: 'inactive', timeout },
      verify: ({ task }) => expect(task).toMatchObject({ status: 'ok', result: { state: 'failed', waited } }),
    }),
  ),
  {
    name: 'accepts the old process after `restart_within` if it has the settings of its unit',
    cluster: SYSTEMD,
    on: 'node001',
    params: { unit: 'etcd', other_than_pid: FIRST_PID, restart_within: 2 },
    verify: ({ task }) => expect(task).toMatchObject({ status: 'ok', result: { main_pid: FIRST_PID, waited: 2.5 } }),
  },
  {
    name: 'returns a failed unit with `accept_failed`',
    cluster: SYSTEMD,
    prepare: failWithFullDisk,
    on: 'node003',
    params: { unit: 'etcd', tolerate_for: 2, accept_failed: true },
    verify({ task, progress }) {
      expect(task).toMatchObject({ status: 'ok', result: { state: 'failed' } });
      expect(progress).toContain('etcd has failed; waiting in case it is started again');
    },
  },
  {
    name: 'names the cause for which etcd has failed',
    cluster: SYSTEMD,
    prepare: failWithFullDisk,
    on: 'node003',
    params: { unit: 'etcd', tolerate_for: 2 },
    verify: ({ run }) =>
      expect(run.error).toMatchObject({ code: 'task-failed', message: expect.stringContaining('no space left') }),
  },
  {
    name: 'fails before the timeout, with the state of the unit as its result, if etcd cannot come up',
    cluster: SYSTEMD,
    prepare: failWithFullDisk,
    on: 'node003',
    params: { unit: 'etcd' },
    verify: ({ task }) =>
      expect(task).toMatchObject({
        error: { code: 'timed-out', message: 'node003 cannot become healthy: no space left on device' },
        result: { state: 'failed', waited: expect.closeTo(20, -1) },
      }),
  },
  ...[{ unit: 'backup' }, { unit: 'etcd', state: 'inactive' }].map(
    (params): ModuleRun => ({
      name: `does not mention a member that is starting if it waits for ${JSON.stringify(params)}`,
      cluster: SYSTEMD,
      prepare(cluster) {
        cluster.slowDownStarts(60);
        restart(cluster, 'node002');
      },
      on: 'node003',
      params: { ...params, timeout: 12 },
      verify: ({ run }) =>
        expect(run.error?.message).toMatch(/after 12 s: the unit (does not exist|is active \(running\))$/),
    }),
  ),
  {
    name: 'does not say that no voter serves if the only one that is starting is the one that it waits for',
    cluster: { ...SYSTEMD, voters: 1 },
    prepare(cluster) {
      cluster.slowDownStarts(15);
      restart(cluster, 'node001');
    },
    on: 'node001',
    params: { unit: 'etcd' },
    verify: ({ progress }) => expect(progress.at(-1)).toBe('etcd is still starting on node001'),
  },
  {
    name: "shows how much of the leader's database has arrived in `data_dir`",
    cluster: SYSTEMD,
    prepare(cluster) {
      cluster.slowDownStarts(5);
      restart(cluster, 'node003');
      cluster.machine('node003').disk.writeText('/data/member/snap/tmp1', 'the first bytes');
    },
    on: 'node003',
    params: { unit: 'etcd', data_dir: '/data', db_size: 8e6 },
    verify({ task, progress }) {
      expect(task?.status).toBe('ok');
      expect(progress).toContain('node003 receives the database: 0 of 8 MB');
    },
  },
  ...(
    [
      ['the only member that is starting', ['node003'], 'etcd is still starting on node003'],
      [
        'that no voter serves while all start',
        ['node001', 'node002', 'node003'],
        'no voter serves: etcd is still starting on node001, node002, node003',
      ],
    ] as const
  ).map(
    ([what, nodes, text]): ModuleRun => ({
      name: `shows ${what}`,
      cluster: SYSTEMD,
      prepare(cluster) {
        cluster.slowDownStarts(15);
        restart(cluster, ...nodes);
      },
      on: 'node003',
      params: { unit: 'etcd' },
      verify: ({ task, progress }) => expect([task?.status, progress.at(-1)]).toEqual(['ok', text]),
    }),
  ),
];

testRuns(systemdCheck, runs);
testParameters(systemdCheck, {
  cases,
  runs,
  notInManualCommands: ['timeout', 'enabled', 'tolerate_for', 'count_proven', 'accept_failed', 'data_dir', 'db_size'],
});

async function progressIn(name: string): Promise<readonly Progress[]> {
  const [host, params] = argumentsFor(systemdCheck, caseNamed(cases, name));
  const shownSoFar: Progress[] = [];
  await systemdCheck.observe({ ...host, progress: (progress: Progress) => shownSoFar.push(progress) }, params);
  return shownSoFar;
}

test('the progress bar shows the share of `stable_for` that has passed', async () => {
  const fractions = (await progressIn('a restart by systemd restarts the stability period')).map(one => one.fraction);
  expect(fractions).toEqual([0, 0, 1 / 3, 2 / 3]);
});

test('the wait for a restart shows `restart_within` as its limit', async () => {
  const name = 'accepts the old process after `restart_within` if a restart would not change its settings';
  expect((await progressIn(name))[0]).toEqual({ text: 'waiting for the restart of etcd', limitMs: 2500 });
});

test('the step by hand asks for another process even if the old one is not known before the run', () => {
  const [{ cluster }, params] = argumentsFor(systemdCheck, { params: { unit: 'etcd' } });
  const place = { host: 'node003', cluster, etcdHosts: [], unknown: ['other_than_pid'] };
  expect(systemdCheck.byHand(params, place)[0]?.until).toContain('with another Main PID than before');
});

describe('after skipped changes, a dry run finds that a wait on node003', () => {
  const RUNNING = shown('active', 'running', 7);
  const STOPPED = shown('inactive', 'dead');
  const MISSING = shown('inactive', 'dead', 0, { load: 'not-found' });
  const stop = (host: string): Risk => ({
    kind: 'service',
    effect: 'stop',
    hosts: [host],
    together: false,
    access: {},
  });
  const losesRole: Risk = { ...stop('node003'), mayRestart: { by: 'BCM', hosts: ['node001'], withinMs: 1 } };
  const joinsOverlay = (host: string): Risk => ({ kind: 'configuration', overlay: 'etcd', starts: [host] });

  interface Site {
    /** The unit on node003, and that on the members node001 and node002. */
    readonly unit: string;
    readonly onMembers?: readonly [string, string];
    readonly isEtcdHost?: true;
    readonly assumed?: readonly Risk[];
    readonly unknown?: readonly string[];
  }

  /** Returns `passes`, `may fail`, or the part of the site because of which the wait is certain to fail. */
  async function forecast(params: Params, { unit, onMembers = [MISSING, MISSING], ...site }: Site): Promise<string> {
    const hostWith = (state: string) => polledUnit(String(params.unit), state).node003;
    const scene = {
      params,
      hosts: { node003: hostWith(unit), node001: hostWith(onMembers[0]), node002: hostWith(onMembers[1]) },
      groups: { etcd: ['node001', 'node002', site.isEtcdHost ? 'node003' : 'unreachable'] },
      assumed: site.assumed ?? [],
    };
    try {
      await systemdCheck.precheck(...argumentsFor(systemdCheck, scene), site.unknown ?? []);
      return 'passes';
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      expect(error.hint).toContain('`delegate_to`');
      return error instanceof Mismatch ? error.subject.kind : 'may fail';
    }
  }

  const [etcd, etcdStopped, backup] = [{ unit: 'etcd' }, { unit: 'etcd', state: 'inactive' }, { unit: 'backup' }];

  test.each<[string, Params, Site]>([
    ['for a unit that exists', backup, { unit: STOPPED }],
    ['for a missing unit to be inactive', { ...backup, state: 'inactive' }, { unit: MISSING }],
    ['for another unit than etcd to stop', { ...backup, state: 'inactive' }, { unit: RUNNING, isEtcdHost: true }],
    ['for a mount, which appears by itself', { unit: 'var-lib-etcd.mount' }, { unit: MISSING }],
    [
      'for a unit that comes with the overlay of the members',
      backup,
      { unit: MISSING, onMembers: [MISSING, RUNNING], assumed: [stop('node001'), joinsOverlay('node003')] },
    ],
    ['for a state that is not known yet', backup, { unit: MISSING, unknown: ['state'] }],
    ['for an etcd to stop that is stopped', etcdStopped, { unit: STOPPED, isEtcdHost: true }],
    ['for an etcd to stop whose role was taken away before the run', etcdStopped, { unit: RUNNING }],
    ['for an etcd whose unit exists', etcd, { unit: STOPPED }],
    ['for an etcd whose role was given before the run', etcd, { unit: MISSING, isEtcdHost: true }],
    ['for an etcd that an earlier task starts', etcd, { unit: MISSING, assumed: [joinsOverlay('node003')] }],
    [
      'for an etcd that an earlier task only stops, as BCM starts it again',
      etcd,
      { unit: RUNNING, assumed: [stop('node003')] },
    ],
    [
      'for an etcd that loses its role and gets it back',
      etcd,
      { unit: RUNNING, assumed: [losesRole, joinsOverlay('node003')] },
    ],
  ])('may end %s', async (_, params, site) => {
    expect(await forecast(params, site)).toBe('passes');
  });

  test.each<[string, Params, Site, string]>([
    ['for a unit that does not exist', backup, { unit: MISSING }, 'units'],
    ['for a unit that only begins like a mount', { unit: 'a.mount.service' }, { unit: MISSING }, 'units'],
    [
      'for a unit of the members that no overlay brings',
      backup,
      { unit: MISSING, onMembers: [RUNNING, RUNNING], assumed: [stop('node001')] },
      'units',
    ],
    ['for a unit that the members lack too', backup, { unit: MISSING, assumed: [joinsOverlay('node003')] }, 'units'],
    ['for an etcd to stop that nothing stops', etcdStopped, { unit: RUNNING, isEtcdHost: true }, 'process'],
    [
      'for an etcd that is started only elsewhere',
      etcd,
      { unit: MISSING, assumed: [joinsOverlay('node004')] },
      'setup',
    ],
    ['for an etcd whose role an earlier task takes away', etcd, { unit: RUNNING, assumed: [losesRole] }, 'may fail'],
  ])('is in vain %s', async (_, params, site, cause) => {
    expect(await forecast(params, site)).toBe(cause);
  });
});
