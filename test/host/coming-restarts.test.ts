import { expect, test } from 'vitest';
import { parseComingRestarts } from '../../src/host/coming-restarts.ts';
import { section } from '../../src/memory-cluster/commands/program.ts';

const NOW_S = Date.UTC(2030, 0, 1) / 1000;
const parse = (...sections) =>
  parseComingRestarts([section(`clock ${NOW_S} 1000.00`), ...sections, section('complete')].join(''));

function timer({
  next = '',
  at = '',
  state = 'waiting',
  sinceS = 990,
  unit = 'a.service',
  command = 'systemctl reboot',
}) {
  const booted = ['Id=timers.target', 'SubState=active', 'ActiveEnterTimestampMonotonic=5000000', ''];
  const own = [`Unit=${unit}`, `NextElapseUSecRealtime=${at}`, `NextElapseUSecMonotonic=${next}`, 'Id=a.timer'];
  return [
    section('timers', [...booted, ...own, `SubState=${state}`, `ActiveEnterTimestampMonotonic=${sinceS * 1e6}`]),
    section('triggered', [`ExecStart={ path=/bin/x ; argv[]=${command} ; ignore_errors=no ; pid=0 }`, 'Id=a.service']),
  ];
}

test.each([
  [
    'a scheduled reboot',
    [section(`scheduled ${NOW_S - 3}`, [`USEC=${(NOW_S + 60) * 1e6}`, 'MODE=reboot'])],
    { ageMs: 3000, dueInMs: 60_000, reboots: true, cancel: 'shutdown -c' },
  ],
  [
    'a reboot that has begun',
    [section('jobs', ['7 reboot.target   start waiting', '9 shutdown.target start waiting'])],
    { reboots: true },
  ],
  ['a reboot that an inhibitor delays', [section('logind', ['b true'])], { kind: 'shutdown' }],
  [
    'a restart that is queued',
    [section('jobs', ['7 etcd.service restart running'])],
    { what: 'the restart of etcd.service' },
  ],
  [
    'a timer',
    timer({ next: '6h 16min 40.5s' }),
    { ageMs: 10_000, dueInMs: 21_600_500, cancel: 'systemctl stop a.timer' },
  ],
  ['a timer with a date', timer({ next: '0', at: 'Tue 2030-01-01 03:00:00 UTC' }), { dueInMs: 10_800_000 }],
  ['a timer of reboot.target', timer({ next: '20min', unit: 'reboot.target' }), { dueInMs: 200_000, reboots: true }],
  [
    'a timer whose shell is running',
    timer({ next: 'infinity', state: 'running', command: '/bin/sh -c sleep 9 && systemctl restart etcd' }),
    { dueInMs: undefined, reboots: false },
  ],
  [
    'a job of at',
    [section(`at a0001a${(NOW_S / 60 + 5).toString(16).padStart(8, '0')} ${NOW_S}`, ['sync', 'reboot'])],
    { dueInMs: 300_000, cancel: 'atrm 26' },
  ],
  ['a shell in the background', [section('process 77 99900', ['/bin/sh /run/x '])], { ageMs: 1000, cancel: 'kill 77' }],
  [
    'a program that is to reboot',
    [section('process 77 99900', ['timeout 60 flock /run/x reboot '])],
    { reboots: true },
  ],
])('%s is coming', (_, sections, restart) => {
  expect(parse(...sections)).toMatchObject([restart]);
});

test.each([
  ['a warning of shutdown -k', [section(`scheduled ${NOW_S}`, ['USEC=1', 'MODE=dry-reboot'])]],
  ['an inhibitor without a shutdown', [section('logind', ['b false'])]],
  ['a start that is queued', [section('jobs', ['7 backup.service start running'])]],
  ['a timer of something else', timer({ next: '1h', command: '/usr/local/sbin/etcd-snapshot' })],
  ['a timer that has elapsed', timer({ state: 'elapsed' })],
  ['a timer that the boot has started', timer({ next: '1w', sinceS: 4 })],
  ['a daemon that a line has started', [section('process 77 99900', ['/opt/agent --serve '])]],
])('%s is no restart', (_, sections) => {
  expect(parse(...sections)).toEqual([]);
});

test('output without its last line is no answer', () => {
  expect(parseComingRestarts(section('jobs', ['7 backup.service start running']))).toBeUndefined();
});
