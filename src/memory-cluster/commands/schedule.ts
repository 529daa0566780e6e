// Simulates the script that reads a host's snapshot schedule. The timer never fires in the model.
import { failed, lines, type Program } from './program.ts';
import { showUnit } from './systemd.ts';

export const readSchedule: Program = ([name], { cluster, machine }) => {
  const { disk } = machine;
  const unit = `etcd-snapshot-${name}`;
  const timer = disk.text(`/etc/systemd/system/${unit}.timer`);
  if (timer === undefined) return '';
  const [, , directory = '', keep, ...given] = machine.unit(`${unit}.service`)?.command ?? [];
  const taken = disk.find(directory) ? disk.names(directory).filter(file => file.startsWith(`etcd-${name}-`)) : [];
  return lines([
    `clock=${Math.floor(cluster.clock.now() / 1000)}`,
    `calendar=${/^OnCalendar=(.*)/m.exec(timer)?.[1]}`,
    showUnit(machine, `${unit}.timer`, 'ActiveState'),
    `next=${nextElapse(timer, cluster.clock.now())}`,
    showUnit(machine, `${unit}.service`, 'Result'),
    `directory=${directory}`,
    `keep=${keep}`,
    `scriptFormat=${/^# format: (.*)/m.exec(disk.text(`/usr/local/sbin/${unit}`) ?? '')?.[1] ?? ''}`,
    `last=${taken.at(-1) ?? ''}`,
    ...(given.length > 0
      ? [`addresses=${[...listedIn(disk.text(`${directory}/etcd-${name}.nodes`)), ...given].join(' ')}`]
      : []),
  ]);
};

/** Returns the next time of a timer in seconds. The hosts of the model use UTC. */
function nextElapse(timer: string, nowMs: number): number {
  const intervalS = 3600 * Number(/ 00\/(\d+):/.exec(timer)?.[1] ?? 24);
  return (Math.floor(nowMs / 1000 / intervalS) + 1) * intervalS;
}

const listedIn = (text = ''): readonly string[] => text.match(/\S+/g) ?? [];

/** Simulates the snapshot script that `schedule-snapshots` installs. On a head node, it asks only the nodes that it knows. */
export const scheduledSnapshot: Program = ([name, directory = '', , ...given], { cluster, machine: { disk } }) => {
  const list = `${directory}/etcd-${name}.nodes`;
  const known = [...listedIn(disk.text(list)), ...given];
  const server = cluster.healthyVoters.find(
    ({ host }) => given.length === 0 || known.includes(cluster.machine(host.name).address),
  );
  if (!server) return failed(1, 'no snapshot from any node');
  const stamp = new Date(cluster.clock.now()).toISOString().replace(/\D/g, '').slice(0, 14);
  disk.makeDirectory(directory, 0o700);
  disk.write(`${directory}/etcd-${name}-${stamp}`, { kind: 'snapshot', database: server.data.database });
  const members = server.data.log.members.flatMap(({ clientUrls: [url = ''] }) => URL.parse(url)?.hostname ?? []);
  if (given.length > 0) disk.writeText(list, lines(members));
  return '';
};

/** Simulates the trial of a schedule, which leaves no snapshot. */
export const trialSnapshot: Program = (_, { cluster }) =>
  cluster.healthyVoters.length > 0 ? '' : failed(1, 'no snapshot from any node');
