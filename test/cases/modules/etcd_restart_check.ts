import { TRY_SETTINGS } from '../../../src/host/scripts/try-settings.ts';
import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { SETTINGS_COMMAND, settingsPrinted } from '../../support/settings-printed.ts';

const PROGRAM = '/usr/bin/etcd';
const BOOT = 'cat /proc/sys/kernel/random/boot_id /proc/1/stat';
const boot = (id: string): string => `${id}\n1 (systemd) S ${'0 '.repeat(18)}7 0\n`;
const PROCESS = {
  [BOOT]: boot('a'),
  'systemctl show --property=LoadState,ActiveState,SubState,MainPID,NRestarts,UnitFileState,Result -- etcd':
    'LoadState=loaded\nActiveState=active\nMainPID=812\nUnitFileState=enabled\n',
};
const settings = settingsPrinted({ program: PROGRAM, flags: ['--name=node002'], variables: ['ETCD_LOG_LEVEL=loud'] });

const node002 = (scratch: Answer) => ({
  answers: {
    [SETTINGS_COMMAND]: settings,
    [`sh -c ${TRY_SETTINGS} try ${PROGRAM} ETCD_LOG_LEVEL=loud <<< `]: scratch,
    ...PROCESS,
  },
});

export const cases: readonly ModuleCase[] = [
  {
    name: 'fails if etcd would not start with its current settings',
    params: {},
    hosts: { node002: node002({ code: 3, stdout: 'panic: unknown level "loud"\n\ngoroutine 1\n' }) },
    expect: { failure: { code: 'task-failed', message: /would not start again: unknown level "loud"$/ } },
  },
  {
    name: 'makes no trial start if etcd runs in a container',
    params: { running: '3.5.16' },
    hosts: { node002: { answers: { ...PROCESS, [SETTINGS_COMMAND]: `== container\n|${PROGRAM}\n${settings}` } } },
    expect: { result: { boot: '', process: 'a 7 812', is_this_machine: false } },
  },
  ...['a', 'b'].map(id => ({
    name: `before a reboot, recognizes the control machine by its boot ID (${id})`,
    params: { reboot: true },
    hosts: { node002: node002({}), localhost: { answers: { [BOOT]: boot(id) } } },
    expect: { result: { boot: 'a 7', is_this_machine: id === 'a' } },
  })),
];
