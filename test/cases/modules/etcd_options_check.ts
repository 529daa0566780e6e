import { TRY_SETTINGS } from '../../../src/host/scripts/try-settings.ts';
import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { SETTINGS_COMMAND, settingsPrinted } from '../../support/settings-printed.ts';

const PROGRAM = '/usr/bin/etcd';
const settings = settingsPrinted({ program: PROGRAM, flags: ['--name=node002', '--max-wals=5'] });
const scratch = (flags: string): string => `sh -c ${TRY_SETTINGS} try ${PROGRAM} ${flags} <<< `;
const on = (answers: Readonly<Record<string, string | Answer>>) => ({
  node002: { answers: { [SETTINGS_COMMAND]: settings, ...answers } },
});

/** The error messages are those of etcd 3.4.23 and 3.5.16. */
const LOGS = [
  '2026-12-26 21:34:15.819135 C | etcdmain: error parsing CompactionRetention: time: invalid duration "xx"',
  '{"level":"warn","msg":"failed to start etcd","error":"error parsing CompactionRetention: time: invalid duration \\"xx\\""}',
];

export const cases: readonly ModuleCase[] = [
  {
    name: 'computes the options of the role if one is set, and one with a separate value is removed',
    params: { options: { 'pre-vote': true, 'max-wals': null }, role_options: ['--max-wals', '5', '--metrics basic'] },
    hosts: on({ [`${PROGRAM} --version --pre-vote=true`]: '', [scratch('--pre-vote=true')]: '' }),
    expect: {
      result: {
        differs: true,
        previous: { 'pre-vote': null, 'max-wals': '5' },
        present: ['--pre-vote=true'],
        absent: [],
        role_options: ['--metrics basic', '--pre-vote=true'],
      },
    },
  },
  ...LOGS.map(log => ({
    name: `rejects a value with which a trial start fails: ${log.slice(0, 10)}`,
    params: { options: { 'auto-compaction-retention': 'xx' } },
    hosts: on({
      [`${PROGRAM} --version --auto-compaction-retention=xx`]: '',
      [scratch('--max-wals=5 --auto-compaction-retention=xx')]: { code: 3, stdout: `starting\n${log}\n` },
    }),
    expect: {
      failure: { code: 'invalid-value', message: /: error parsing CompactionRetention: time: invalid duration "xx"$/ },
    },
  })),
  {
    name: 'suggests the experimental- prefix if this version needs it',
    params: { options: { 'corrupt-check-time': '1h' } },
    hosts: on({
      [`${PROGRAM} --version --corrupt-check-time=1h`]: {
        code: 2,
        stderr: 'flag provided but not defined: -corrupt-check-time',
      },
      [`${PROGRAM} --help`]: "  --experimental-corrupt-check-time '0s'\n    Duration between checks.\n",
    }),
    expect: { failure: { code: 'invalid-value', hint: /^did you mean experimental-corrupt-check-time\?$/ } },
  },
  {
    name: 'makes no trial start if etcd runs in a container',
    params: { options: { 'max-wals': 5 } },
    hosts: on({ [SETTINGS_COMMAND]: `== container\n|${PROGRAM}\n${settings}` }),
    expect: { result: { differs: false, tried: false } },
  },
];
