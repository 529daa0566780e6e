import type { Answer, ScriptedHost } from '../../src/sdk/testing/module-case.ts';
import { SETTINGS_COMMAND, settingsPrinted, UNIT_FILE } from './settings-printed.ts';

export const PROGRAM = '/usr/bin/etcd';
export const unitText = (flags: readonly string[]): string => `[Service]\nExecStart=${[PROGRAM, ...flags].join(' ')}\n`;
export const statOf = (path: string): string => `stat -L --format=%a %U:%G -- ${path}`;

export const memberFlags = (number: number): readonly string[] => [
  `--name=node00${number}`,
  '--data-dir=/var/lib/etcd',
  `--initial-advertise-peer-urls=https://10.141.0.${number}:2380`,
  `--advertise-client-urls=https://10.141.0.${number}:2379`,
];

interface Installed {
  /** Absent: the host has no unit. */
  readonly flags?: readonly string[];
  readonly state?: string;
  readonly answers?: Readonly<Record<string, string | Answer>>;
  readonly files?: Readonly<Record<string, string>>;
}

/** The host `node00N` of the platform `systemd`. */
export function systemdHost(number: number, { flags, state = 'active', answers, files }: Installed = {}): ScriptedHost {
  return {
    answers: {
      [SETTINGS_COMMAND]: settingsPrinted({ ...(flags && { flags }), program: PROGRAM, state }),
      'uname -n': `node00${number}\n`,
      'hostname -I': `192.168.7.${number} 10.141.0.${number}\n`,
      'systemctl show --property=UnitFileState -- etcd': `UnitFileState=${flags ? 'enabled' : ''}\n`,
      [statOf(UNIT_FILE)]: '644 root:root\n',
      [statOf('/var/lib/etcd')]: '700 root:root\n',
      [`test -x ${PROGRAM}`]: '',
      ...answers,
    },
    files: { ...(flags && { [UNIT_FILE]: unitText(flags) }), ...files },
  };
}
