import { expect, test } from 'vitest';
import { mayOverlap } from '../../../src/core/events/touched.ts';
import { modules } from '../../../src/modules/index.ts';
import { touchedBy } from '../../../src/runner/interpreter/state/touched.ts';

type Call = readonly [module: string, params: object];

const touched = ([name, params]: Call) =>
  touchedBy({ task: { module: modules.find(one => one.name === name) }, params });
const unit = (name: string): Call => ['systemd', { name }];
const file = (path: string): Call => ['file', { path }];

test.each<[Call, Call, boolean]>([
  [unit('cron'), unit('nginx'), false],
  [unit('cron'), file('/etc/cron'), false],
  [unit('cron'), ['service', { name: 'cron.service' }], true],
  [unit('backup.timer'), unit('backup.service'), true],
  [unit('cron'), unit('multi-user.target'), true],
  [unit('cron'), unit('cro*'), true],
  [unit('cron'), ['systemd', { daemon_reload: true }], true],
  [file('/etc/a'), ['copy', { dest: '/etc/ab' }], false],
  [file('/etc/a'), ['copy', { dest: '/etc/b/../a/c' }], true],
  [file('/etc/a'), file('/'), true],
  [file('/etc/a'), file('b'), true],
  [file('/etc/a'), ['command', { cmd: 'release' }], true],
])('whether %j and %j may reverse each other is %s', (one, other, expected) => {
  expect(mayOverlap(touched(one), touched(other))).toBe(expected);
  expect(mayOverlap(touched(other), touched(one))).toBe(expected);
});
