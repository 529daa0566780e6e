import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { examinationStubs } from '../../support/examination-stubs.ts';
import { SETTINGS_COMMAND, settingsPrinted } from '../../support/settings-printed.ts';

const SHOW = 'systemctl show --property=LoadState,ActiveState,SubState,MainPID,NRestarts,UnitFileState,Result -- etcd';

/** The output of `systemctl show`. `pid` is 0 if nothing runs. */
export function shown(
  active: string,
  sub: string,
  pid = 0,
  more: { restarts?: number; file?: string; load?: string } = {},
) {
  const { restarts = 0, file = 'disabled', load = 'loaded' } = more;
  return `MainPID=${pid}\nNRestarts=${restarts}\nResult=success\nLoadState=${load}\nActiveState=${active}\nSubState=${sub}\nUnitFileState=${file}\n`;
}

const running = (pid: number, restarts = 0): string => shown('active', 'running', pid, { restarts });
const failed = shown('failed', 'failed');

/** Gives one answer to each poll, and the last one from then on. A state that is not reached is polled eagerly at first. */
function polled(first: string, ...later: readonly string[]): NonNullable<ModuleCase['hosts']> {
  return polledUnit('etcd', first, ...later);
}

const times = (count: number, text: string): readonly string[] => Array.from({ length: count }, () => text);

const arrived = (megabytes: number): Answer => ({ stdout: `-rw------- 1 0 0 ${megabytes * 1e6} Jan 1 00:00 tmp123\n` });

const STATUS = 'systemctl status etcd';
const typedUntil = (until: string, command = STATUS) => [{ host: 'node003', command, until }];

/** Like `polled`, for another unit than etcd. */
export function polledUnit(unit: string, first: string, ...later: readonly string[]): NonNullable<ModuleCase['hosts']> {
  const answer: Answer = { stdout: first, later: later.map(stdout => ({ stdout })) };
  return { node003: { answers: { [SHOW.replace(/etcd$/, unit)]: answer } } };
}

/** etcd keeps its process 7, which runs with the first flag while its unit has the second one. */
function notRestarted(runsWith: string, configured: string): NonNullable<ModuleCase['hosts']> {
  const [unit, process] = [configured, runsWith].map(flag => settingsPrinted({ flags: [flag] }).split('== arguments'));
  return {
    node003: {
      answers: {
        ...examinationStubs({}),
        [SHOW]: running(7),
        [SETTINGS_COMMAND]: `${unit?.[0]}== arguments${process?.[1]}`,
      },
    },
  };
}

/** The host has been up for 100 s, and process 7 has been active since second 96. */
function activeForFourSeconds(first: string, ...later: readonly string[]): NonNullable<ModuleCase['hosts']> {
  const answers = {
    ...polled(first, ...later).node003?.answers,
    'systemctl show --property=ActiveState,MainPID,ActiveEnterTimestampMonotonic -- etcd':
      'ActiveState=active\nMainPID=7\nActiveEnterTimestampMonotonic=96000000\n',
    'cat /proc/uptime /proc/7/stat': `100.00 0\n7 (etcd) S ${'0 '.repeat(18)}9500 0\n`,
  };
  return { node003: { answers } };
}

export const cases: readonly ModuleCase[] = [
  {
    name: 'the time limit counts from when the database last grew',
    params: { unit: 'etcd', timeout: 1, data_dir: '/data', db_size: 20e6 },
    hosts: {
      node003: {
        answers: {
          [SHOW]: shown('activating', 'start', 42),
          'ls -A -n -- /data/member/snap': { ...arrived(1), later: [2, 3, 4, 5, 6, 7, 8, 9].map(arrived) },
        },
      },
    },
    expect: {
      failure: { code: 'timed-out' },
      sleptMs: 6500,
      progress: [/^node003 receives the database: 8 of 20 MB, 8s left$/],
    },
  },
  {
    name: 'succeeds at once for an active unit',
    params: { unit: 'etcd' },
    hosts: polled(running(4242)),
    expect: {
      byHand: typedUntil('it is active (running); BCM may need minutes'),
      result: { state: 'active', sub_state: 'running', main_pid: 4242, restarts: 0, waited: 0 },
      sleptMs: 0,
    },
  },
  {
    name: 'checks an inactive unit once with `timeout: 0`',
    params: { unit: 'etcd', state: 'inactive', timeout: 0 },
    hosts: polled(shown('inactive', 'dead')),
    expect: {
      byHand: typedUntil('it is stopped', `${STATUS}; ! systemctl is-active --quiet etcd`),
      result: { state: 'inactive', exists: true, enabled: false },
    },
  },
  {
    name: 'a missing unit counts as inactive',
    params: { unit: 'etcd', state: 'inactive', timeout: 0 },
    hosts: polled(shown('inactive', 'dead', 0, { load: 'not-found', file: '' })),
    expect: { result: { state: 'inactive', exists: false } },
  },
  {
    name: 'a failed unit counts as inactive',
    params: { unit: 'etcd', state: 'inactive', timeout: 0 },
    hosts: polled(failed),
    expect: { result: { state: 'failed' } },
  },
  {
    name: 'a unit that systemd is about to restart does not count as inactive',
    params: { unit: 'etcd', state: 'inactive', timeout: 0 },
    hosts: polled(shown('activating', 'auto-restart')),
    expect: {
      failure: {
        code: 'task-failed',
        message: /^etcd on node003 is not inactive: the unit is activating \(auto-restart\)$/,
        hint: /journalctl -u etcd/,
      },
      result: { state: 'activating' },
    },
  },
  {
    name: 'waits for a missing unit until the timeout',
    params: { unit: 'etcd', timeout: 2 },
    hosts: polled(shown('inactive', 'dead', 0, { load: 'not-found' })),
    expect: {
      failure: { code: 'timed-out', message: /^etcd on node003 is not active after 2 s: the unit does not exist$/ },
      sleptMs: 2000,
      progress: [/^waiting until BCM starts etcd$/],
    },
  },
  {
    name: 'waits for `stable_for`, and reports its progress',
    params: { unit: 'etcd', stable_for: 6, timeout: 10 },
    hosts: polled(shown('activating', 'start'), running(7)),
    expect: {
      byHand: typedUntil('it is active (running), and stays so for 6 s; BCM may need minutes'),
      result: { main_pid: 7, waited: 6.1 },
      sleptMs: 6100,
      progress: [/^the unit etcd is activating \(start\)$/, /^etcd is active, steady for 0 of 6 s$/, /5 of 6 s$/],
    },
  },
  {
    name: 'a new main process restarts the stability period',
    params: { unit: 'etcd', stable_for: 3 },
    hosts: polled(running(7), running(7), running(8)),
    expect: { result: { main_pid: 8 }, sleptMs: 5000 },
  },
  {
    name: 'a restart by systemd restarts the stability period',
    params: { unit: 'etcd', stable_for: 3 },
    hosts: polled(running(7), running(7, 1)),
    expect: { result: { restarts: 1 }, sleptMs: 4000 },
  },
  {
    name: 'a unit that becomes active just before the timeout still gets its stability period',
    params: { unit: 'etcd', stable_for: 3, timeout: 2 },
    hosts: polled(failed, ...times(4, failed), running(9)),
    expect: { result: { main_pid: 9 }, sleptMs: 5000 },
  },
  {
    name: 'times out if the unit keeps restarting',
    params: { unit: 'etcd', stable_for: 3, timeout: 2 },
    hosts: polled(running(1), running(2), running(3), running(4), running(5), running(6), running(7)),
    expect: {
      failure: { code: 'timed-out', message: /the unit was not active for 3 s without interruption$/ },
      sleptMs: 5000,
    },
  },
  {
    name: 'tolerates a failed unit for the first 90 s (section 6.3 of the article)',
    params: { unit: 'etcd' },
    hosts: polled(failed, ...times(62, failed), running(9)),
    expect: {
      result: { main_pid: 9, waited: 60.5 },
      progress: [/^etcd has failed; waiting until BCM starts it again$/],
    },
  },
  ...[
    ['etcd.service', /waiting until BCM starts it again$/],
    ['backup', /^backup has failed; waiting in case it is started again/],
  ].map(([unit, progress]) => ({
    name: `the progress says who may start ${unit} again`,
    params: { unit },
    hosts: {
      node003: { answers: { [SHOW.replace(/etcd$/, unit)]: { stdout: failed, later: [{ stdout: running(9) }] } } },
    },
    expect: { result: { main_pid: 9 }, progress: [progress] },
  })),
  {
    name: 'a unit that is enabled only until the next boot is not enabled',
    params: { unit: 'etcd', enabled: true, timeout: 0 },
    hosts: polled(shown('active', 'running', 9, { file: 'enabled-runtime' })),
    expect: { failure: { code: 'task-failed', message: /is not enabled$/ } },
  },
  {
    name: 'fails if the unit is still failed after 90 s',
    params: { unit: 'etcd' },
    hosts: polled(failed),
    expect: { failure: { code: 'task-failed', message: /not active after 90 s: the unit is failed/ }, sleptMs: 90_000 },
  },
  {
    name: 'waits for another process than the one noted before',
    params: { unit: 'etcd', other_than_pid: 7 },
    hosts: polled(running(7), running(7), shown('inactive', 'dead'), running(8)),
    expect: {
      byHand: typedUntil('it is active (running), with another Main PID than before; BCM may need minutes'),
      result: { main_pid: 8 },
      sleptMs: 700,
      progress: [/has not been restarted yet \(process 7\)/],
    },
  },
  {
    name: 'succeeds for an enabled unit with `enabled: true`',
    params: { unit: 'etcd', enabled: true },
    hosts: polled(shown('active', 'running', 5, { file: 'enabled' })),
    expect: { result: { enabled: true } },
  },
  {
    name: 'fails for a disabled unit with `enabled: true`',
    params: { unit: 'etcd', enabled: true, timeout: 0 },
    hosts: polled(running(5)),
    expect: {
      failure: { code: 'task-failed', message: /^etcd on node003 is not active and enabled: the unit is not enabled$/ },
    },
  },
  {
    name: 'fails with the error of systemctl',
    params: { unit: 'etcd' },
    hosts: { node003: { answers: { [SHOW]: { code: 1, stderr: 'Failed to connect to bus\n' } } } },
    expect: { failure: { code: 'command-failed', message: /^systemctl on node003: Failed to connect to bus$/ } },
  },
  {
    name: 'succeeds for a disabled unit with `enabled: false`',
    params: { unit: 'etcd', enabled: false },
    hosts: polled(running(5)),
    expect: { result: { enabled: false } },
  },
  {
    name: 'fails for an enabled unit with `enabled: false`',
    params: { unit: 'etcd', enabled: false, timeout: 0 },
    hosts: polled(shown('active', 'running', 5, { file: 'enabled' })),
    expect: { failure: { code: 'task-failed', message: /is not active and not enabled: the unit is enabled$/ } },
  },
  {
    name: 'accepts an enabled unit if `enabled` is omitted',
    params: { unit: 'etcd', timeout: 0 },
    hosts: polled(shown('active', 'running', 5, { file: 'enabled' })),
    expect: { result: { enabled: true } },
  },
  {
    name: 'names only the state of a unit for which systemd reports no detail',
    params: { unit: 'etcd', timeout: 0 },
    hosts: polled(shown('deactivating', '')),
    expect: { failure: { code: 'task-failed', message: /: the unit is deactivating$/ } },
  },
  {
    name: 'waits until a unit that is being stopped is inactive',
    params: { unit: 'etcd', state: 'inactive' },
    hosts: polled(running(7), shown('deactivating', 'stop', 7), shown('inactive', 'dead')),
    expect: {
      progress: [/^the unit etcd is active \(running\)$/, /^the unit etcd is deactivating \(stop\)$/],
      result: { state: 'inactive' },
    },
  },
  ...[failed, shown('inactive', 'dead')].map(
    (stopped, index): ModuleCase => ({
      name: `waits until the timeout for ${index === 0 ? 'a failed' : 'a stopped'} unit that is to be inactive and enabled`,
      params: { unit: 'etcd', state: 'inactive', enabled: true, tolerate_for: 1, timeout: 3 },
      hosts: polled(stopped),
      expect: { progress: [/^the unit etcd is not enabled$/], failure: { code: 'timed-out' }, sleptMs: 3000 },
    }),
  ),
  {
    name: 'does not expect BCM to start another unit than etcd',
    params: { unit: 'backup' },
    hosts: polledUnit('backup', shown('inactive', 'dead'), running(9)),
    expect: {
      byHand: typedUntil('it is active (running); BCM may need minutes', 'systemctl status backup'),
      progress: [/^waiting until backup is started$/],
    },
  },
  {
    name: 'explains that the first starts of a new member fail',
    params: { unit: 'etcd', db_size: 1000 },
    hosts: polled(failed, running(9)),
    expect: { progress: [/^etcd is not up yet; BCM needs several attempts to start a new member$/] },
  },
  {
    name: 'fails for a failed unit after `tolerate_for`',
    params: { unit: 'backup', tolerate_for: 4 },
    hosts: polledUnit('backup', failed),
    expect: { failure: { code: 'task-failed' }, result: { state: 'failed', waited: 4 }, sleptMs: 4000 },
  },
  {
    name: 'times out for a failed unit if `timeout` is shorter than `tolerate_for`, even with `accept_failed`',
    params: { unit: 'backup', timeout: 2, accept_failed: true },
    hosts: polledUnit('backup', failed),
    expect: { failure: { code: 'timed-out' }, sleptMs: 2000 },
  },
  {
    name: 'returns a unit that is still failed after `tolerate_for` with `accept_failed`',
    params: { unit: 'backup', tolerate_for: 4, accept_failed: true },
    hosts: polledUnit('backup', failed),
    expect: { result: { state: 'failed', waited: 4 } },
  },
  {
    name: '`tolerate_for` does not end the wait for a unit that is starting',
    params: { unit: 'backup', tolerate_for: 1, timeout: 3, accept_failed: true },
    hosts: polledUnit('backup', shown('activating', 'start', 9)),
    expect: { failure: { code: 'timed-out' }, sleptMs: 3000 },
  },
  {
    name: 'fails if the old process still runs at the timeout',
    params: { unit: 'etcd', other_than_pid: 7, timeout: 3 },
    hosts: notRestarted('--name=a', '--name=a'),
    expect: { failure: { code: 'timed-out', message: /has not been restarted yet \(process 7\)$/ } },
  },
  {
    name: 'accepts the old process after `restart_within` if a restart would not change its settings',
    params: { unit: 'etcd', other_than_pid: 7, restart_within: 2.5 },
    hosts: notRestarted('--name=a', '--name=a'),
    expect: {
      byHand: typedUntil(
        'it is active (running), with another Main PID than before or still the same after 2.5 s; BCM may need minutes',
      ),
      progress: [/^waiting for the restart of etcd$/],
      result: { main_pid: 7, waited: 2.5 },
    },
  },
  {
    name: 'does not accept the old process after `restart_within` if it runs with other settings than its unit has',
    params: { unit: 'etcd', other_than_pid: 7, restart_within: 1, timeout: 3 },
    hosts: notRestarted('--snapshot-count=1', '--snapshot-count=2'),
    expect: { failure: { code: 'timed-out', message: /has not been restarted yet/ } },
  },
  {
    name: 'shows the state of the new process once the restart has begun',
    params: { unit: 'etcd', other_than_pid: 7, restart_within: 30 },
    hosts: polled(shown('activating', 'start', 8), running(8)),
    expect: { progress: [/^the unit etcd is activating \(start\)$/], result: { main_pid: 8 } },
  },
  {
    name: 'the time for which a unit must stay steady does not count towards the timeout that a database has extended',
    params: { unit: 'etcd', timeout: 1, stable_for: 2, data_dir: '/data' },
    hosts: {
      node003: {
        answers: {
          [SHOW]: {
            stdout: shown('activating', 'start', 42),
            later: [...times(6, shown('activating', 'start', 42)), running(42)].map(stdout => ({ stdout })),
          },
          'ls -A -n -- /data/member/snap': { ...arrived(1), later: [2, 3, 4, 5, 6, 7].map(arrived) },
        },
      },
    },
    expect: { result: { state: 'active', waited: 6.5 } },
  },
  {
    name: 'looks for an arriving database only while the unit is starting',
    params: { unit: 'etcd', data_dir: '/data' },
    hosts: polled(shown('inactive', 'dead'), running(9)),
    expect: { result: { main_pid: 9 } },
  },
  ...(
    [
      ['counts the time for which the unit has been active with `count_proven`', { count_proven: true }, [], 2000],
      ['does not count the time before the task without `count_proven`', {}, [], 6000],
      ['does not trust the age of a process that appears during the wait', { count_proven: true }, [running(6)], 7000],
    ] as const
  ).map(
    ([name, params, earlier, sleptMs]): ModuleCase => ({
      name,
      params: { unit: 'etcd', stable_for: 6, ...params },
      hosts: activeForFourSeconds(...earlier, running(7)),
      expect: { sleptMs },
    }),
  ),
];
