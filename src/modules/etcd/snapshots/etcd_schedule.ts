import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { observe } from '../../../core/module.ts';
import { closedObject, type Static, Type } from '../../../core/schema.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { readSchedule, type SnapshotSchedule } from '../../../facts/snapshots/schedule.ts';
import { readText } from '../../../host/read-file.ts';
import { NO_OPTIONS, optionFields, readOptions } from './schedule-options.ts';

const params = closedObject({
  hosts: Type.Array(Type.String({ minLength: 1 }), { description: 'The hosts to ask, in order of preference.' }),
});

const returns = Type.Object({
  hosts: Type.Array(Type.String(), { description: 'The hosts on which the schedule is active.' }),
  etcd_cluster: Type.String(),
  every: Type.String({ description: 'The hours between two snapshots, or `never` if there is no schedule.' }),
  keep: Type.Integer(),
  backup_dir: Type.String(),
  command: Type.String({ description: 'The program that gets each snapshot, or `none`.' }),
  addresses: Type.Array(Type.String(), { description: 'The nodes that a head node asks for a snapshot.' }),
  ...optionFields,
});

type Inputs = Omit<Static<typeof returns>, 'hosts' | 'etcd_cluster' | 'addresses'>;

const NO_SCHEDULE: Inputs = {
  every: 'never',
  keep: 0,
  backup_dir: '',
  command: 'none',
  options: NO_OPTIONS,
  rclone_config_on: '',
};
const PLAIN_PATH = /^\/[\w./+-]+$/;

export const etcdSchedule = observe<typeof params, typeof returns>({
  name: 'etcd_schedule',
  foresees: true, // Also runs in check mode after skipped changes.
  summary: 'Finds the hosts that take scheduled snapshots, and returns the inputs that `schedule-snapshots` was given.',
  description: 'The inputs are those of the first such host. Hosts that do not answer are left out.',
  params,
  returns,
  examples: [
    { title: 'Ask the members', yaml: '- etcd_schedule:\n    hosts: "{{ groups.etcd }}"\n  register: schedule' },
  ],
  async observe(probe, { hosts }) {
    const etcd_cluster = probe.cluster.name;
    const answers = await Promise.all(hosts.map(host => readSchedule(otherHost(probe, host), etcd_cluster)));
    const active = hosts.flatMap((host, i) => {
      const schedule = answers[i];
      return typeof schedule === 'object' && schedule.isActive ? [{ host, schedule }] : [];
    });
    const [first] = active;
    const inputs = first ? await readInputs(otherHost(probe, first.host), first.schedule) : NO_SCHEDULE;
    return {
      hosts: active.map(({ host }) => host),
      etcd_cluster,
      addresses: first?.schedule.addresses ?? [],
      ...inputs,
    };
  },
});

/**
 * Converts a host's snapshot schedule to playbook inputs. They are written into units on other hosts, so values that
 * the playbook would not accept are rejected.
 */
async function readInputs(host: Probe, { unit, everyHours, keep, directory }: SnapshotSchedule): Promise<Inputs> {
  const command = (await readText(host, `/usr/local/sbin/${unit}.command`))?.trim();
  const hasPlainPaths = PLAIN_PATH.test(directory) && (command === undefined || PLAIN_PATH.test(command));
  if (!hasPlainPaths || !Number.isInteger(keep) || keep < 1)
    throw new Failure(
      'task-failed',
      `the schedule of snapshots on ${host.name} has settings that quorate does not write`,
      {
        choices: [{ purpose: 'Install it again', command: { playbook: 'schedule-snapshots' } }],
      },
    );
  return {
    every: String(everyHours),
    keep,
    backup_dir: directory,
    command: command ?? 'none',
    ...(await readOptions(host)),
  };
}
