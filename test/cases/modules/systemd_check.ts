import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const SHOW = 'systemctl show --property=LoadState,ActiveState,SubState,MainPID,NRestarts,UnitFileState,Result -- etcd';

/** The output of `systemctl show`. `pid` is 0 if nothing runs. */
function shown(active: string, sub: string, pid = 0, more: { restarts?: number; file?: string; load?: string } = {}) {
  const { restarts = 0, file = 'disabled', load = 'loaded' } = more;
  return `MainPID=${pid}\nNRestarts=${restarts}\nResult=success\nLoadState=${load}\nActiveState=${active}\nSubState=${sub}\nUnitFileState=${file}\n`;
}

const running = (pid: number, restarts = 0): string => shown('active', 'running', pid, { restarts });
const failed = shown('failed', 'failed');

/** Gives one answer to each poll, and the last one from then on. A state that is not reached is polled eagerly at first. */
function polled(first: string, ...later: readonly string[]): NonNullable<ModuleCase['hosts']> {
  const answer: Answer = { stdout: first, later: later.map(stdout => ({ stdout })) };
  return { node003: { answers: { [SHOW]: answer } } };
}

const times = (count: number, text: string): readonly string[] => Array.from({ length: count }, () => text);

const arrived = (megabytes: number): Answer => ({ stdout: `-rw------- 1 0 0 ${megabytes * 1e6} Jan 1 00:00 tmp123\n` });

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
    expect: { result: { state: 'active', sub_state: 'running', main_pid: 4242, restarts: 0, waited: 0 }, sleptMs: 0 },
  },
  {
    name: 'checks an inactive unit once with `timeout: 0`',
    params: { unit: 'etcd', state: 'inactive', timeout: 0 },
    hosts: polled(shown('inactive', 'dead')),
    expect: { result: { state: 'inactive', exists: true, enabled: false } },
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
    expect: { result: { main_pid: 8 }, sleptMs: 700, progress: [/has not been restarted yet \(process 7\)/] },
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
];
