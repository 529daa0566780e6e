import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { observe } from '../../../core/module.ts';
import { closedObject, type Static, Type } from '../../../core/schema.ts';
import { formatBytes } from '../../../core/units/bytes.ts';
import { accessOf } from '../../../etcd/client/access.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { readCluster } from '../../../etcd/client/read-cluster.ts';
import { readSchedule } from '../../../facts/snapshots/schedule.ts';
import { describeCluster } from '../../../platforms/describe.ts';
import { directoriesOf, platformOf } from '../../../platforms/registry.ts';
import {
  completeOptions,
  NO_OPTIONS,
  type Options,
  optionFields,
  optionsParam,
  readOptions,
} from './schedule-options.ts';

const params = closedObject({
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
  options: optionsParam,
});

const returns = Type.Object({
  every: Type.String(),
  keep: Type.Integer(),
  backup_dir: Type.String(),
  keeps_fewer: Type.Boolean({ description: 'Whether the schedule may delete snapshots that are kept now.' }),
  keeps_fewer_copies: Type.Boolean({ description: 'The same for the copies on the remote.' }),
  ...optionFields,
  summary: Type.String({ description: 'The schedule and the space that it will need, in a sentence.' }),
});

const DEFAULT_HOURS = 6;
const DEFAULT_KEEP = 28;

export const etcdSchedulePlan = observe<typeof params, typeof returns>({
  name: 'etcd_schedule_plan',
  foresees: true, // Also runs in check mode after skipped changes.
  summary: 'Completes the inputs of `schedule-snapshots` with those of the present schedule, and works out its space.',
  description: [
    'An input that is not given keeps the value that it has on the hosts, even if the timer is stopped. If the hosts disagree, the one that',
    `keeps the most snapshots counts. A new schedule runs every ${DEFAULT_HOURS} hours, and keeps as many as the site's defaults say, or ${DEFAULT_KEEP}.`,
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
    const before = present ? await readOptions(otherHost(probe, present.host)) : undefined;
    const old = before?.options ?? NO_OPTIONS;
    const options = completeOptions(given.options, old);
    const wanted = {
      every: given.every || String(present?.everyHours ?? DEFAULT_HOURS),
      keep: given.keep || present?.keep || probe.cluster.keep || DEFAULT_KEEP,
      backup_dir: given.backup_dir || (present?.directory ?? directoriesOf(probe.cluster).backup_dir),
      options: { ...options, api_hosts: await apiHostsFor(probe, options) },
    };
    const keepsDays = Number(options.keep_days) >= Number(old.keep_days);
    const keepsAsMany = keepsDays && present?.directory === wanted.backup_dir && present.keep <= wanted.keep;
    return {
      ...wanted,
      rclone_config_on: before?.rclone_config_on ?? '',
      keeps_fewer: !keepsAsMany,
      keeps_fewer_copies: deletesCopies(options) && !(keepsDays && keepsAsManyCopies(options, old)),
      summary: describe(wanted, databaseBytes),
    };
  },
});

const deletesCopies = ({ remote, remote_keep }: Options): boolean => remote !== '' && remote_keep !== '0';

const keepsAsManyCopies = (wanted: Options, old: Options): boolean =>
  deletesCopies(old) && old.remote === wanted.remote && Number(old.remote_keep) <= Number(wanted.remote_keep);

/** A head node may have to fetch the files of Kubernetes from another host. A member's host uses its own. */
async function apiHostsFor(probe: Probe, { kubernetes_files }: Options): Promise<string> {
  if (kubernetes_files !== 'true' || !platformOf(probe.cluster).traits.has_head_node) return '';
  return (await describeCluster(probe)).api_hosts.join();
}

/** The values are written into units, so a schedule with others than the playbook accepts is ignored. */
async function readPresent(probe: Probe, hosts: readonly string[]) {
  const found = await Promise.all(hosts.map(host => readSchedule(otherHost(probe, host), probe.cluster.name)));
  return hosts
    .flatMap((host, i) => (typeof found[i] === 'object' ? [{ ...found[i], host }] : []))
    .filter(({ directory, keep }) => /^\/[\w./-]+$/.test(directory) && Number.isInteger(keep) && keep > 0)
    .toSorted((a, b) => b.keep - a.keep)[0];
}

async function readDatabaseBytes(probe: Probe): Promise<number | undefined> {
  const view = await orNothing(() => readCluster(probe, accessOf(probe, {})));
  return view && Math.max(0, ...view.cluster.members.map(({ status }) => status?.dbSizeBytes ?? 0));
}

type Wanted = Pick<Static<typeof returns>, 'every' | 'keep' | 'backup_dir' | 'options'>;

function describe({ every, keep, backup_dir, options }: Wanted, databaseBytes: number | undefined): string {
  const days = Number(options.keep_days);
  const daily = days > 0 ? `, and the last of each of ${days} days` : '';
  const copied = options.remote === '' ? '' : `, with a copy in ${options.remote}`;
  const schedule = `a snapshot every ${every} h${copied}, of which ${backup_dir} keeps ${keep}${daily}`;
  if (databaseBytes === undefined)
    return `${schedule}. The space that they need is not known, because etcd does not answer`;
  // The oldest snapshot is deleted only after the next one is complete.
  const count = keep + 1 + Math.max(0, days - Math.floor((keep * Number(every)) / 24));
  return `${schedule}. At the present size of the database, they need ${formatBytes(count * databaseBytes, ' ')}`;
}
