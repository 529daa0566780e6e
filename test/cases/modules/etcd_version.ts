import { OLD_DATA } from '../../../src/host/scripts/read-member-data.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { etcdStubsOn, NODE1, NODE2 } from '../../support/etcd-stubs.ts';
import { SETTINGS_COMMAND, settingsPrinted } from '../../support/settings-printed.ts';

const PROGRAM = '/cm/local/apps/etcd/current/bin/etcd';
const SEARCH = `sh -c ${OLD_DATA} sh /var/lib/etcd /var/lib/etcd/member/wal ${NODE1.id} ${NODE2.id}`;

/** `versions` are those that node001 and node002 run. */
const node = (
  program: string,
  said = '',
  { versions = ['3.4.23', '3.4.23'], flag = '--debug=true', answers = {} } = {},
) => ({
  node002: {
    answers: {
      ...etcdStubsOn('node002', { members: [NODE1, NODE2].map((member, i) => ({ ...member, version: versions[i] })) }),
      [SETTINGS_COMMAND]: settingsPrinted({ program, flags: ['--data-dir=/var/lib/etcd', flag] }),
      [`${PROGRAM} --version`]: said,
      [`${PROGRAM} --version --data-dir=/var/lib/etcd ${flag}`]: said,
      ...answers,
    },
  },
});
const version = (text: string): string => `etcd Version: ${text}\nGit SHA: GitNotFound\n`;

const to36 = (found: string) =>
  node(PROGRAM, version('3.6.14'), { versions: ['3.5.33', '3.5.33'], answers: { [SEARCH]: found } });

export const cases: readonly ModuleCase[] = [
  {
    name: 'a script that starts a container is not run',
    params: { running: '3.5.16' },
    hosts: {
      node002: {
        answers: { [SETTINGS_COMMAND]: `== container\n|${PROGRAM}\n${settingsPrinted({ flags: [] })}` },
      },
    },
    expect: { failure: { code: 'task-failed', message: /starts etcd in a container/, hint: /such as kubespray/ } },
  },
  {
    name: 'reports a flag of the member that the installed version does not know',
    params: { running: '3.6.14' },
    hosts: node(PROGRAM, version('3.7.4'), {
      flag: '--experimental-initial-corrupt-check=true',
      answers: {
        [`${PROGRAM} --version --data-dir=/var/lib/etcd --experimental-initial-corrupt-check=true`]: {
          code: 2,
          stderr: 'flag provided but not defined: -experimental-initial-corrupt-check\nUsage:\n',
        },
      },
    }),
    expect: {
      result: {
        problem:
          'the installed etcd would not start: flag provided but not defined: -experimental-initial-corrupt-check. First remove or correct --experimental-initial-corrupt-check in the options of the role Etcd::Host',
      },
    },
  },
  {
    name: 'allows 3.6 if all v2 writes precede the last raft snapshot',
    params: { running: '3.5.33' },
    hosts: to36('snapshot 0000000000000002-0000000000000100.snap\nv2-write 5 0 128 2 0\n'),
    expect: { result: { problem: '', warnings: [] } },
  },
  {
    name: 'reports a problem for 3.6 if a v2 write follows the last raft snapshot',
    params: { running: '3.5.33' },
    hosts: to36('snapshot 0000000000000002-0000000000000100.snap\nv2-write 5 0 129 2 0\n'),
    expect: {
      result: {
        problem:
          'its write-ahead log has writes of the v2 API, with which 3.6 does not start. Delete all v2 keys, then restart each member once with --snapshot-count=1',
      },
    },
  },
  {
    name: 'allows a downgrade while another member has not been updated',
    params: { running: '3.6.14' },
    hosts: node(PROGRAM, version('3.5.33'), { versions: ['3.5.33', '3.6.14'] }),
    expect: { result: { differs: true, problem: '' } },
  },
  {
    name: 'reports that a newer version is installed than is running',
    params: { running: '3.4.23' },
    hosts: node(PROGRAM, version('3.5.16'), { versions: ['3.5.16', '3.4.23'] }),
    expect: { result: { installed: '3.5.16', differs: true, problem: '' } },
  },
  {
    name: 'does not begin an update to 3.5 if the data do not show that authentication is off',
    params: { running: '3.4.23' },
    hosts: node(PROGRAM, version('3.5.16')),
    expect: {
      result: {
        problem:
          'whether authentication is on cannot be checked for 3.5: /var/lib/etcd/member/snap/db cannot be read: it has no header',
      },
    },
  },
  {
    name: 'reports no difference if the installed version is running',
    params: { running: '3.5.16' },
    hosts: node(PROGRAM, version('3.5.16')),
    expect: { result: { installed: '3.5.16', differs: false, problem: '' } },
  },
  {
    name: 'reports a problem if the installed version is older',
    params: { running: '3.5.16' },
    hosts: node(PROGRAM, version('3.4.23'), { versions: ['3.5.16', '3.5.16'] }),
    expect: {
      result: {
        installed: '3.4.23',
        differs: true,
        problem: '3.4.23 is older than 3.5.16, and etcd may not read the data of a newer version',
      },
    },
  },
  {
    name: 'fails if the unit does not start etcd',
    params: { running: '3.4.23' },
    hosts: node('/bin/true'),
    expect: { failure: { code: 'task-failed', message: /^node002 has no unit that starts etcd$/ } },
  },
  {
    name: 'fails if the program does not print its version',
    params: { running: '3.4.23' },
    hosts: node(PROGRAM),
    expect: { failure: { code: 'task-failed', message: /does not report its version/ } },
  },
];
