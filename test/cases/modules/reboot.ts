import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const BOOT = 'cat /proc/sys/kernel/random/boot_id /proc/1/stat';
const boot = (id: string, start: number) => `${id}\n1 (systemd (x)) S ${'0 '.repeat(18)}${start} 0\n`;
const access = {};

export const cases: readonly ModuleCase[] = [
  {
    name: 'reboots, and waits until the host has a new boot ID',
    params: {},
    hosts: {
      node001: {
        answers: {
          [BOOT]: { stdout: boot('a', 1), later: [{ stdout: boot('a', 1) }, { stdout: boot('b', 1) }] },
          'systemctl reboot': { lost: true },
          whoami: 'root\n',
        },
      },
    },
    expect: {
      repeat: 'never',
      risks: [
        {
          kind: 'service',
          effect: 'restart',
          hosts: ['node001'],
          reboots: true,
          together: false,
          access,
        },
      ],
      runs: ['node001: systemctl reboot', 'node001: whoami'],
      result: { rebooted: true, elapsed: 2 },
    },
  },
  {
    name: 'detects the reboot of a container, whose kernel keeps its boot ID',
    params: { reboot_command: 'reboot now' },
    hosts: {
      node001: {
        answers: {
          [BOOT]: { stdout: boot('a', 1), later: [{ stdout: boot('a', 2) }] },
          'reboot now': '',
          whoami: 'root\n',
        },
      },
    },
    expect: { runs: ['node001: reboot now', 'node001: whoami'], result: { rebooted: true, elapsed: 0 } },
  },
  {
    name: 'does not reboot a host that has rebooted since the given boot',
    params: { boot: 'a 1' },
    hosts: { node001: { answers: { [BOOT]: boot('b', 1) } } },
    expect: { runs: [], result: { rebooted: true, elapsed: 0 } },
  },
  {
    name: 'times out if the host does not restart',
    params: { reboot_timeout: 4 },
    hosts: { node001: { answers: { [BOOT]: boot('a', 1), 'systemctl reboot': '' } } },
    expect: {
      runs: ['node001: systemctl reboot'],
      failure: { code: 'timed-out', message: /^node001 did not come back within 4 s: it has not restarted$/ },
    },
  },
  {
    name: 'fails if the reboot command fails',
    params: {},
    hosts: {
      node001: { answers: { [BOOT]: boot('a', 1), 'systemctl reboot': { code: 1, stderr: 'Access denied\n' } } },
    },
    expect: {
      runs: ['node001: systemctl reboot'],
      failure: { code: 'command-failed', message: /Access denied$/ },
    },
  },
];
