// Counts the files, folders, processes, mounts and sockets on a lab host, except those that the cluster and the
// playbooks are meant to change. A run must not add any.
import { setTimeout as sleep } from 'node:timers/promises';
import type { TestLab } from '../../support/lab.ts';

/** The part of a lab that the count needs. */
type Hosts = Pick<TestLab, 'exec'>;

const KINDS = ['file', 'folder', 'process', 'mount', 'socket'] as const;
type Kind = (typeof KINDS)[number];

/** The count of each item, by `KIND NAME`. */
export type Tally = ReadonlyMap<string, number>;

/**
 * Prints one item per line: processes by program, listening Unix sockets, and ssh connections. The shell always counts
 * itself. It starts nothing in parallel, because the processes of a pipe may or may not be visible yet.
 */
const LOOK = `
find / /run /tmp /dev/shm -xdev -type d -printf 'folder %p\\n' -o -xdev -printf 'file %p\\n' 2>/dev/null
[ "$(hostname)" = headnode ] && find /cm/shared -mindepth 1 -type d -printf 'folder %p\\n' -o -mindepth 1 -printf 'file %p\\n'
processes=$(ps -e -o comm=)
printf '%s\\n' "$processes" | sed 's/^/process /'
cut -d ' ' -f 2 /proc/mounts | sed 's/^/mount /'
awk '$6 == "01" && $8 ~ "^/" { print "socket " $8 }' /proc/net/unix
awk '$4 == "01" && ($2 ~ ":0016$" || $3 ~ ":0016$") { print "socket of ssh" }' /proc/net/tcp
`;

/**
 * Items that are expected to change: those of etcd, BCM and systemd, journals, backups, and the campaign's own files.
 */
const MEANT = [
  /^(file|folder) \/(var\/log|var\/lib\/(etcd|systemd|dbus|quorate-writer)|run\/(systemd|log|cmd|credentials|host|user|utmp|mount))\b/,
  /^(file|folder) \/(var\/spool\/cmd|etc\/(systemd|rc\d\.d|\.pwd\.lock|machine-id)|cm\/local|root\/peak|root\/(tasks|connect)\.yml)\b/,
  /^folder \/run\/quorate$/,
  /^mount \/run\/credentials\//,
  /^folder \/root\/\.local(\/state(\/quorate(\/runs(\/[^/]+)?)?)?)?$/,
  /^file \/root\/\.local\/state\/quorate\/(runs\/[^/]+\/)?(journal\.jsonl|holder)$/,
  // The record of the cluster, which `quorate doc cluster-reset` describes.
  /^(file|folder) \/root\/\.local\/state\/quorate\/clusters(\/kube-default\.json)?$/,
  /^(file|folder) \/cm\/shared\/(backup|etcd-backups)(\/(?!.*(\/\.|\.partial)).*)?$/,
  // etcd runs wherever a playbook starts it, and the other processes are short-lived.
  /^process (etcd|sleep|systemctl|journalctl|cmsh)$/,
  /^socket \/run\/(systemd|cmd)\//,
];

/** A host that is off has an empty tally. */
async function tally(lab: Hosts, host: string): Promise<Tally> {
  const counts = new Map<string, number>();
  const { exitCode, stdout, stderr } = await lab.exec(host, ['sh', '-c', LOOK]);
  if (exitCode !== 0 && !stderr.includes(`${host} is off`)) throw new Error(`cannot look at ${host}: ${stderr}`);
  for (const line of stdout.split('\n').filter(Boolean))
    if (!MEANT.some(pattern => pattern.test(line))) counts.set(line, (counts.get(line) ?? 0) + 1);
  return counts;
}

export type Tallies = ReadonlyMap<string, Tally>;

export async function tallies(lab: Hosts, hosts: readonly string[]): Promise<Tallies> {
  return new Map(await Promise.all(hosts.map(async host => [host, await tally(lab, host)] as const)));
}

/** Lists the new items as `HOST: KIND NAME`, once for each additional instance. */
export function added(before: Tallies, now: Tallies): readonly string[] {
  return [...now].flatMap(([host, counts]) =>
    [...counts].flatMap(([thing, count]) =>
      Array.from({ length: Math.max(0, count - (before.get(host)?.get(thing) ?? 0)) }, () => `${host}: ${thing}`),
    ),
  );
}

/** Lists the new items after waiting until only permitted ones remain. */
export async function addedAtRest(
  lab: Hosts,
  before: Tallies,
  mayStay: (thing: string) => boolean,
  limitMs: number,
): Promise<readonly string[]> {
  for (const deadlineMs = Date.now() + limitMs; ; await sleep(1000)) {
    const more = added(before, await tallies(lab, [...before.keys()]));
    if (more.every(mayStay) || Date.now() > deadlineMs) return more;
  }
}

export type Counts = Readonly<Record<Kind, number>>;

export function countsOf(things: readonly string[]): Counts {
  const of = (kind: Kind) => things.filter(thing => thing.includes(`: ${kind} `)).length;
  return { file: of('file'), folder: of('folder'), process: of('process'), mount: of('mount'), socket: of('socket') };
}
