// The files that make up a schedule of snapshots on one host.
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { type Static, Type } from '../../../core/schema.ts';
import { readText } from '../../../host/read-file.ts';
import { etcdctlVariables } from './etcdctl_environment.ts';
import { optionFields } from './schedule-options.ts';

const UNITS = '/etc/systemd/system';

export const scheduleParams = {
  schedule: Type.Object({
    every: Type.String({ pattern: '^\\d+$' }),
    keep: Type.Integer({ minimum: 1 }),
    backup_dir: Type.String({ pattern: '^/[\\w./+-]+$' }),
    command: Type.String({ description: 'Empty if it is not to change; `none` removes it.' }),
    options: optionFields.options,
  }),
  member_addresses: Type.Array(Type.String(), {
    description: "The addresses that a head node asks for a snapshot. Empty on a member's host.",
  }),
  script: Type.String({ description: 'The local file with the script that takes a snapshot.' }),
  offsite_script: Type.String({ description: 'The local file with the part of it that sends a copy.' }),
  rclone_config: Type.String({
    default: '',
    description: "The configuration of rclone. If it is empty, root's is used.",
  }),
};

const filesSchema = Type.Object(scheduleParams);
type Given = Static<typeof filesSchema>;

export interface ScheduleFile {
  readonly path: string;
  /** Undefined if the file must not exist. */
  readonly text: string | undefined;
  readonly mode: number;
}

export const scriptOf = (unit: string): string => `/usr/local/sbin/${unit}`;
export const serviceOf = (unit: string): string => `${UNITS}/${unit}.service`;

/** Returns the files with which the service `unit` takes a snapshot. `installed` is the unit of the present schedule. */
export async function serviceFiles(
  probe: Probe,
  given: Given,
  { unit, installed }: { readonly unit: string; readonly installed: string },
): Promise<readonly ScheduleFile[]> {
  const { schedule, member_addresses, rclone_config } = given;
  const script = scriptOf(unit);
  const sendsCopies = schedule.options.remote !== '';
  const options = Object.entries(schedule.options).map(([name, value]) => `${name}=${value}\n`);
  const variables = member_addresses.length === 0 ? await etcdctlVariables(probe) : undefined;
  return [
    { path: script, text: localText(probe, 'script'), mode: 0o755 },
    { path: `${script}.env`, text: variables?.text, mode: 0o600 },
    { path: `${script}.command`, text: await commandText(probe, schedule.command, installed), mode: 0o644 },
    { path: `${script}.options`, text: options.toSorted().join(''), mode: 0o644 },
    { path: `${script}.offsite`, text: sendsCopies ? localText(probe, 'offsite_script') : undefined, mode: 0o644 },
    { path: `${script}.rclone.conf`, text: (sendsCopies && rclone_config) || undefined, mode: 0o600 },
    { path: serviceOf(unit), text: serviceText(probe.cluster.name, script, given), mode: 0o644 },
  ];
}

function localText(probe: Probe, parameter: string): string {
  const file = probe.files.get(parameter);
  if (!file) throw new Failure('invalid-value', `the file of ${parameter} cannot be read`);
  return new TextDecoder().decode(file.bytes);
}

async function commandText(probe: Probe, command: string, installed: string): Promise<string | undefined> {
  if (command === '') return await readText(probe, `${scriptOf(installed)}.command`);
  return command === 'none' ? undefined : `${command}\n`;
}

function serviceText(cluster: string, script: string, { schedule, member_addresses }: Given): string {
  const command = [script, cluster, schedule.backup_dir, schedule.keep, ...member_addresses];
  return `# Written by: quorate run schedule-snapshots
[Unit]
Description=Snapshot of the etcd cluster ${cluster}
After=network-online.target etcd.service
RequiresMountsFor=${schedule.backup_dir}

[Service]
Type=oneshot
ExecStart=${command.join(' ')}
`;
}

export function timerFile(cluster: string, unit: string, every: string): ScheduleFile {
  const hours = every === '24' ? '00' : `00/${every}`;
  const text = `# Written by: quorate run schedule-snapshots
[Unit]
Description=Snapshot of the etcd cluster ${cluster}, every ${every} h

[Timer]
OnCalendar=*-*-* ${hours}:00:00
Persistent=true

[Install]
WantedBy=timers.target
`;
  return { path: `${UNITS}/${unit}.timer`, text, mode: 0o644 };
}
