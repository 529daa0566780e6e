// These cases use scripted cmsh output. test/modules/bcm/cmsh_device.test.ts uses the practice cluster's cmsh.
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const cmsh = (...script: readonly string[]): string =>
  `cmsh -n -Q -q --color no --hide-events -f @input <<< ${script.join('\n')}\n`;
const NODE = ['device', 'use node003'];
const PROPERTIES = cmsh(
  ...[...NODE, 'get hostname', 'get installmode', 'get hostname', 'get nextinstallmode', 'get hostname'],
  ...['get datanode', 'get hostname', 'status'],
);
const onPath = { 'test -x /cm/local/apps/cmd/bin/cmsh': { code: 1 } };
const BOOT = '/proc/sys/kernel/random/boot_id';
const FIRST = '00000000-0000-4000-8000-000000000001';
const SECOND = '00000000-0000-4000-8000-000000000002';
const properties = (mode = '', next = '', dataNode = 'yes'): string =>
  ['node003', mode, 'node003', next, 'node003', dataNode, 'node003', ''].join('\n');
const status = (text: string): string => `node003 ................. [${text}]\n`;
const UP = status('   UP   ');
const node = (bootId = FIRST) => ({ files: { [BOOT]: `${bootId}\n` } });
const access = { module: 'etcd/kube-default' };
const PROVISION = { node: 'node003', provision: 'FULL', other_than_boot: FIRST } as const;
const SET = cmsh(...NODE, 'set nextinstallmode FULL', 'commit');
const REBOOT = cmsh(...NODE, 'reboot');
const CONFIRM = cmsh('device', 'installerinteractions -w -n node003 --confirm');
const FULL = { what: 'node003: provisioning', after: 'FULL install, which wipes its disk' };

export const cases: readonly ModuleCase[] = [
  {
    name: 'reads a node without changing it, and ignores a remark after its status',
    params: { node: 'node003' },
    hosts: {
      headnode: {
        answers: { ...onPath, [PROPERTIES]: properties('AUTO') + status('   UP   ] (health check failed)') },
      },
      node003: node(),
    },
    expect: {
      changes: 'same',
      result: { status: 'UP', install_mode: 'AUTO', next_install_mode: '', data_node: true, boot_id: FIRST },
    },
  },
  {
    name: 'reads a node that is not in the inventory',
    params: { node: 'node003' },
    hosts: { headnode: { answers: { ...onPath, [PROPERTIES]: properties() + status('  DOWN  ') } } },
    expect: { changes: 'same', result: { status: 'DOWN', boot_id: '' } },
  },
  {
    name: 'fails for a node that BCM does not know',
    params: { node: 'node003' },
    hosts: {
      headnode: {
        answers: { ...onPath, [PROPERTIES]: { code: 1, stderr: "Unable to find Device 'node003' (type 'list' …)\n" } },
      },
      node003: node(),
    },
    expect: { failure: { code: 'bcm-refused', message: /has no node node003/ } },
  },
  {
    name: 'sets a mode in one commit, and reads it back',
    params: { node: 'node003', install_mode: 'NOSYNC', next_install_mode: '' },
    hosts: {
      headnode: {
        answers: {
          ...onPath,
          [PROPERTIES]: { stdout: properties('AUTO', 'FULL') + UP, later: [{ stdout: properties('NOSYNC', '') + UP }] },
          [cmsh(...NODE, 'set installmode NOSYNC', 'clear nextinstallmode', 'commit')]: '',
        },
      },
      node003: node(),
    },
    expect: {
      changes: [
        { what: 'node003: installmode', before: 'AUTO', after: 'NOSYNC' },
        { what: 'node003: nextinstallmode', before: 'FULL', after: 'none' },
      ],
      risks: [
        {
          kind: 'configuration',
          overlay: 'install modes of node003',
          becomes: { installMode: 'NOSYNC', nextInstallMode: '' },
          summary: 'NOSYNC',
        },
      ],
      runs: [`headnode: ${cmsh(...NODE, 'set installmode NOSYNC', 'clear nextinstallmode', 'commit')}`],
      result: { install_mode: 'NOSYNC', next_install_mode: '' },
    },
  },
  {
    name: 'provisions by setting the mode, rebooting and confirming, and declares a wipe to the guards',
    params: PROVISION,
    hosts: {
      headnode: {
        answers: {
          ...onPath,
          [PROPERTIES]: {
            stdout: properties() + UP,
            later: [
              ...['   UP   ', '  DOWN  ', ' INSTALLING '].map(text => ({
                stdout: properties('', 'FULL') + status(text),
              })),
              { stdout: properties() + UP },
            ],
          },
          [SET]: '',
          [REBOOT]: 'Reboot in progress for: node003\n',
          [CONFIRM]: '',
        },
      },
      node003: node(),
    },
    expect: {
      changes: [
        { what: 'node003: nextinstallmode', before: 'none', after: 'FULL' },
        { ...FULL, before: 'UP' },
      ],
      risks: [
        {
          kind: 'service',
          effect: 'wipe',
          hosts: ['node003'],
          together: false,
          access,
          wipesDisks: true,
          reinstalls: true,
        },
      ],
      runs: [`headnode: ${SET}`, `headnode: ${REBOOT}`, `headnode: ${CONFIRM}`],
      progress: [/node003 is booting into the installer .*DOWN/, /node003 is being installed .*INSTALLING/],
      // The file with the boot ID does not change in this case.
      failure: { code: 'not-settled' },
    },
  },
  {
    name: 'does not reboot if BCM has not stored the install mode',
    params: PROVISION,
    hosts: {
      headnode: {
        answers: { ...onPath, [PROPERTIES]: properties() + UP, [SET]: '' },
      },
      node003: node(),
    },
    expect: {
      changes: [
        { what: 'node003: nextinstallmode', before: 'none', after: 'FULL' },
        { ...FULL, before: 'UP' },
      ],
      runs: [`headnode: ${SET}`],
      failure: { code: 'bcm-refused', message: /was set to FULL, but is none/, hint: /was not rebooted/ },
    },
  },
  {
    name: 'changes nothing if the node has rebooted, its mode is cleared and the files are gone',
    params: { ...PROVISION, gone: ['/var/lib/etcd/member'] },
    hosts: {
      headnode: { answers: { ...onPath, [PROPERTIES]: properties() + UP } },
      node003: { ...node(SECOND), answers: { 'test -e /var/lib/etcd/member': { code: 1 } } },
    },
    expect: { changes: 'same', result: { boot_id: SECOND } },
  },
  {
    name: 'provisions a node that has rebooted but still has the files',
    params: { ...PROVISION, gone: ['/var/lib/etcd/member'], confirm: false },
    hosts: {
      headnode: {
        answers: {
          ...onPath,
          [PROPERTIES]: {
            stdout: properties() + UP,
            later: [{ stdout: properties('', 'FULL') + UP }, { stdout: properties() + UP }],
          },
          [SET]: '',
          [REBOOT]: '',
        },
      },
      node003: { ...node(SECOND), answers: { 'test -e /var/lib/etcd/member': { code: 0 } } },
    },
    expect: {
      changes: [
        { what: 'node003: nextinstallmode', before: 'none', after: 'FULL' },
        { ...FULL, before: 'UP' },
      ],
      runs: [`headnode: ${SET}`, `headnode: ${REBOOT}`],
      failure: { code: 'not-settled' },
    },
  },
  {
    name: 'provisioned already, and not reported as up yet: waits, and installs nothing again',
    params: PROVISION,
    hosts: {
      headnode: {
        answers: {
          ...onPath,
          [PROPERTIES]: { stdout: properties() + status('  DOWN  '), later: [{ stdout: properties() + UP }] },
        },
      },
      node003: node(SECOND),
    },
    expect: { changes: [{ ...FULL, before: 'DOWN' }], runs: [], result: { boot_id: SECOND } },
  },
  {
    name: 'continues with a node that is already being installed, without a reboot',
    params: { ...PROVISION, timeout: 0 },
    hosts: {
      headnode: {
        answers: { ...onPath, [PROPERTIES]: properties('', 'FULL') + status(' INSTALLING '), [CONFIRM]: '' },
      },
      node003: node(SECOND),
    },
    expect: {
      changes: [{ ...FULL, before: 'INSTALLING' }],
      runs: [`headnode: ${CONFIRM}`],
      failure: { code: 'timed-out', message: /the FULL install of node003 has not finished within 0 s/ },
    },
  },
  {
    name: 'waits until it is up',
    params: { node: 'node003', status: 'up' },
    hosts: {
      headnode: {
        answers: {
          ...onPath,
          [PROPERTIES]: { stdout: properties() + status('  DOWN  '), later: [{ stdout: properties() + UP }] },
        },
      },
      node003: node(),
    },
    expect: { changes: 'same', result: { status: 'UP' }, progress: [/node003 is DOWN/], sleptMs: 2000 },
  },
  {
    name: 'rejects `provision` without `gone` or `other_than_boot`',
    params: { node: 'node003', provision: 'FULL' },
    expect: { failure: { code: 'invalid-value', message: /gone or other_than_boot/ } },
  },
  {
    name: 'lint rejects `gone` without `provision`',
    params: { node: 'node003', gone: ['/x'] },
    expect: { lint: [{ at: ['gone'], severity: 'error' }] },
  },
  {
    name: 'lint rejects `next_install_mode` together with `provision`',
    params: { ...PROVISION, next_install_mode: 'FULL' },
    expect: { lint: [{ at: ['next_install_mode'], severity: 'error' }] },
  },
];
