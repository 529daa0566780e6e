import { READ_MEMBER_DATA } from '../../src/host/scripts/read-member-data.ts';
import { READ_SETTINGS } from '../../src/host/scripts/read-settings.ts';
import { bytesOf } from '../../src/memory-cluster/commands/bytes.ts';

export const UNIT_FILE = '/etc/systemd/system/etcd.service';

/** The command with which `readSettings` asks a host. */
export const SETTINGS_COMMAND = `sh -c ${READ_SETTINGS} settings etcd`;

export interface EtcdOnHost {
  /** Absent: the host has no unit. */
  readonly flags?: readonly string[];
  readonly program?: string;
  /** systemd's ActiveState. etcd runs if it is `active`, the default. */
  readonly state?: string;
  /** A loaded drop-in, `recovery.conf`, with these `NAME=VALUE`. */
  readonly variables?: readonly string[];
}

/** Returns the output of `SETTINGS_COMMAND` on a host whose etcd is started by a plain unit. */
export function settingsPrinted(etcd: EtcdOnHost): string {
  const { flags, program = '/cm/local/apps/etcd/current/bin/etcd', state = 'active', variables = [] } = etcd;
  const section = (title: string, lines: readonly string[]): string =>
    `== ${title}\n${lines.map(line => `|${line}\n`).join('')}`;
  if (!flags) return `${section('loaded', ['LoadState=not-found', 'ActiveState=inactive'])}== end\n`;
  const command = [program, ...flags];
  const environment = `Environment=${variables.join(' ')}`;
  const start = `ExecStart={ path=${program} ; argv[]=${command.join(' ')} ; ignore_errors=no }`;
  return [
    section('loaded', ['LoadState=loaded', `ActiveState=${state}`, start, environment]),
    section(`unit ${UNIT_FILE}`, ['[Service]', `ExecStart=${command.join(' ')}`]),
    variables.length > 0 ? section(`drop-in ${UNIT_FILE}.d/recovery.conf`, ['[Service]', environment]) : '',
    state === 'active' ? section('arguments 4711', command) + section('environment', variables) : '',
    '== end\n',
  ].join('');
}

/** The command with which a survey asks a host about this data directory. */
export const dataCommand = (dataDir: string): string =>
  `sh -c ${READ_MEMBER_DATA} data ${dataDir} ${dataDir}/member/wal`;

/** Returns the output of `dataCommand`. Without `owner`, the directory is empty. */
export function dataPrinted(owner?: { readonly memberId: string; readonly clusterId: string }): string {
  const log = owner && { ...owner, term: 1, index: 1, members: [], removedIds: [] };
  return `clock=0\nwal=${log ? bytesOf({ kind: 'log', log }).toString('hex') : ''}\nend=yes\n`;
}
