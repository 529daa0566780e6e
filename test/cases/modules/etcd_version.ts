import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { SETTINGS_COMMAND, settingsPrinted } from '../../support/settings-printed.ts';

const PROGRAM = '/cm/local/apps/etcd/current/bin/etcd';
const node = (program: string, said = '') => ({
  node002: {
    answers: { [SETTINGS_COMMAND]: settingsPrinted({ program, flags: [] }), [`${PROGRAM} --version`]: said },
  },
});
const version = (text: string): string => `etcd Version: ${text}\nGit SHA: GitNotFound\n`;

export const cases: readonly ModuleCase[] = [
  {
    name: 'another one is installed',
    params: { running: '3.4.23' },
    hosts: node(PROGRAM, version('3.5.16')),
    expect: { result: { installed: '3.5.16', differs: true, problem: '' } },
  },
  {
    name: 'the same',
    params: { running: '3.5.16' },
    hosts: node(PROGRAM, version('3.5.16')),
    expect: { result: { installed: '3.5.16', differs: false, problem: '' } },
  },
  {
    name: 'an older one',
    params: { running: '3.5.16' },
    hosts: node(PROGRAM, version('3.4.23')),
    expect: {
      result: {
        installed: '3.4.23',
        differs: true,
        problem: '3.4.23 is older than 3.5.16, and etcd may not read the data of a newer version',
      },
    },
  },
  {
    name: 'a unit that starts something else',
    params: { running: '3.4.23' },
    hosts: node('/bin/true'),
    expect: { failure: { code: 'task-failed', message: /^node002 has no unit that starts etcd$/ } },
  },
  {
    name: 'a program that says nothing',
    params: { running: '3.4.23' },
    hosts: node(PROGRAM),
    expect: { failure: { code: 'task-failed', message: /does not tell its version/ } },
  },
];
