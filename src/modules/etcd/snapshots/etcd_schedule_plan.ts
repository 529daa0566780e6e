import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { observe } from '../../../core/module.ts';
import { type Static, Type } from '../../../core/schema.ts';
import { formatBytes } from '../../../core/units/bytes.ts';
import { accessOf } from '../../../etcd/client/access.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { readCluster } from '../../../etcd/client/read-cluster.ts';
import { readSchedule, type SnapshotSchedule } from '../../../facts/snapshots/schedule.ts';
import { directoriesOf } from '../../../platforms/registry.ts';

const params = Type.Object(
  {
    hosts: Type.Array(Type.String({ minLength: 1 }), { description: 'The hosts that may have the schedule.' }),
    every: Type.String({
      default: '',
      description: 'The hours between two snapshots; empty if they are not to change.',
    }),
    keep: Type.Integer({
      default: 0,
      minimum: 0,
      description: 'The number of snapshots to keep; 0 if it is not to change.',
    }),
    backup_dir: Type.String({
      default: '',
      description: 'The directory for the snapshots; empty if it is not to change.',
    }),
  },
  { additionalProperties: false },
);

const returns = Type.Object({
  every: Type.String(),
  keep: Type.Integer(),
  backup_dir: Type.String(),
  keeps_fewer: Type.Boolean({ description: 'Whether the schedule may delete snapshots that are kept now.' }),
  summary: Type.String({ description: 'The schedule and the space that it will need, in a sentence.' }),
});

const DEFAULT_HOURS = 6;
const DEFAULT_KEEP = 28;

export const etcdSchedulePlan = observe<typeof params, typeof returns>({
  name: 'etcd_schedule_plan',
  foresees: true,
  summary: 'Completes the inputs of `schedule-snapshots` with those of the present schedule, and works out its space.',
  description: [
    'An input that is not given keeps the value that it has on the hosts, even if the timer is stopped. If the hosts disagree, the one that',
    `keeps the most snapshots counts. A new schedule runs every ${DEFAULT_HOURS} hours and keeps ${DEFAULT_KEEP} snapshots.`,
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Only keep more',
      yaml: '- etcd_schedule_plan:\n    hosts: "{{ groups.etcd }}"\n    keep: 50\n  register: wanted',
    },
  ],
  async observe(probe, given) {
    const [present, databaseBytes] = await Promise.all([readPresent(probe, given.hosts), readDatabaseBytes(probe)]);
    const wanted = {
      every: given.every || String(present?.everyHours ?? DEFAULT_HOURS),
      keep: given.keep || (present?.keep ?? DEFAULT_KEEP),
      backup_dir: given.backup_dir || (present?.directory ?? directoriesOf(probe.cluster).backup_dir),
    };
    const keepsAsMany = present?.directory === wanted.backup_dir && present.keep <= wanted.keep;
    return { ...wanted, keeps_fewer: !keepsAsMany, summary: describe(wanted, databaseBytes) };
  },
});

/** The values are written into units, so a schedule with others than the playbook accepts is ignored. */
async function readPresent(probe: Probe, hosts: readonly string[]): Promise<SnapshotSchedule | undefined> {
  const found = await Promise.all(hosts.map(host => readSchedule(otherHost(probe, host), probe.cluster.name)));
  return found
    .filter(schedule => typeof schedule === 'object')
    .filter(({ directory, keep }) => /^\/[\w./-]+$/.test(directory) && Number.isInteger(keep) && keep > 0)
    .toSorted((a, b) => b.keep - a.keep)[0];
}

async function readDatabaseBytes(probe: Probe): Promise<number | undefined> {
  const view = await orNothing(() => readCluster(probe, accessOf(probe, {})));
  return view && Math.max(0, ...view.cluster.members.map(({ status }) => status?.dbSizeBytes ?? 0));
}

type Wanted = Pick<Static<typeof returns>, 'every' | 'keep' | 'backup_dir'>;

function describe({ every, keep, backup_dir }: Wanted, databaseBytes: number | undefined): string {
  const schedule = `a snapshot every ${every} h, of which ${backup_dir} keeps ${keep}`;
  if (databaseBytes === undefined)
    return `${schedule}. The space that they need is not known, because etcd does not answer`;
  // The oldest snapshot is deleted only after the next one is complete.
  return `${schedule}. At the present size of the database, they need ${formatBytes((keep + 1) * databaseBytes, ' ')}`;
}
