import { posix } from 'node:path';
import { commandFor } from '../../core/commands/next-command.ts';
import { Failure } from '../../core/failure.ts';
import type { Host, Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import type { Change } from '../../core/module.ts';
import { converge } from '../../core/module.ts';
import { type Static, Type } from '../../core/schema.ts';
import { accessOf, givenAccess } from '../../etcd/client/access.ts';
import { readWalDir } from '../../etcd/client/read-settings.ts';
import { accessParams } from '../../etcd/client/schemas.ts';
import { walDirParam } from '../etcd/wal-dir-param.ts';
import { PATH, pathRefusal, plainPath } from '../paths.ts';
import { runChecked } from '../run-checked.ts';
import { serviceNamed } from '../services.ts';
import {
  differences,
  digestOf,
  exceptFlags,
  isMemberData,
  type Listing,
  list,
  realPath,
  type Transfer,
  whyInUse,
} from './rsync_dir-compare.ts';
import { copy } from './rsync_dir-copy.ts';
import { createMarker, type Marker, markerPath, readMarker, whyStale } from './rsync_dir-marker.ts';

const params = Type.Object(
  {
    src: Type.String({ ...PATH, description: 'The directory whose contents to copy.' }),
    dest: Type.String({ ...PATH, description: 'The destination directory, on the same host.' }),
    delete: Type.Boolean({ default: true, description: 'Delete files that exist only in `dest`.' }),
    marker: Type.Enum(['write', 'check', 'none'], {
      default: 'none',
      description:
        "`write`: `src` is a member's data, and a marker is written next to the copy. `check`: `src` is such a copy, and is restored only if its marker proves that it is not stale. `none`: `src` is not a member's data.",
    }),
    on_stale: Type.Enum(['fail', 'leave'], {
      default: 'fail',
      description:
        'With `check`: whether a stale copy fails the task, or is left unused. With `leave`, `stale` in the result says why.',
    }),
    wal_dir: walDirParam,
    unless_active: Type.String({
      default: 'etcd',
      pattern: '^[A-Za-z0-9@:._\\\\-]+$',
      description: "The systemd unit that must not run while a member's data is copied.",
    }),
    ...accessParams,
  },
  { additionalProperties: false },
);

const returns = Type.Object({
  src: Type.String(),
  dest: Type.String(),
  stale: Type.String({
    description: 'With `check` and `on_stale: leave`: why the copy was not restored; otherwise empty.',
  }),
  member_id: Type.String({ description: "The member ID from the marker, in hex; empty if it is not a member's data." }),
  last_index: Type.Integer({
    description: "The last entry of the raft log in the copy; 0 if it is not a member's data.",
  }),
  copies: Type.Optional(
    Type.Array(Type.String(), {
      description: 'With `marker: write`, if a copy was made: the paths of the new and the previous copy.',
    }),
  ),
});

type Params = Static<typeof params>;

interface State {
  readonly host: string;
  readonly src: string;
  readonly dest: string;
  /** Empty unless the member keeps its write-ahead log outside `member/wal`. */
  readonly walDir: string;
  /** True if the copy is complete, so that at most the marker is missing. */
  readonly copied: boolean;
  readonly stale: string;
}

export const rsyncDir = converge<typeof params, typeof returns, State>({
  name: 'rsync_dir',
  summary:
    "Copies a directory on a host with rsync. Copies a member's data only while etcd is stopped, and restores only copies that are not stale.",
  description: [
    'Uses rsync as in section 7 of the article, with `-aHAX` (`-a` includes `-r`), and with `--delete` unless you disable it. Both directories are on',
    'the same host, so shared storage must be mounted there. A second rsync with checksums verifies the result. A complete copy is not made again.',
    '',
    "A member's data is first copied to `dest.partial`, verified, and then renamed. The previous copy is kept as `dest.previous`. The marker",
    '`dest.marker.json` next to the copy records the member, its cluster, its last log entry and term, and a checksum of the files.',
    'A write-ahead log in a directory of its own (`wal_dir`) is copied too, as `member/wal` of the copy, and put back from there.',
    'With `marker: check`, the copy is restored only if its files match the marker, the member is still listed and is stopped, **the leader has not',
    'changed since**, and the copy contains everything that the leader knows the member to have acknowledged. A stale copy would undo acknowledged',
    'writes, and etcd would not notice. A new leader does not know what the member had acknowledged. Then the copy cannot be verified: add',
    'the member again instead.',
    '',
    'The task fails if the source is empty or is not what `marker` says, if the data is in use (according to the unit `unless_active` and to the lock on',
    'the database), if one directory is inside the other, for system directories, and if `dest` contains something unexpected: with `write`, anything but a copy',
    'or a member; with `check`, anything but a member; with `none`, nothing that `src` has too.',
    '',
    'With `marker: none`, the source may be in use: files that vanish or change during the copy do not fail the task.',
    '',
    'The guards treat restoring data as wiping a member. If the source has ACLs or extended attributes, both file systems must support them.',
  ].join('\n'),
  params,
  returns,
  leaves: ({ copies = [] }, host) => copies.map(path => ({ host, path })),
  examples: [
    {
      title: "Back up a stopped member's data (7.1)",
      yaml: [
        '- rsync_dir:',
        '    src: /var/lib/etcd',
        '    dest: /cm/shared/etcd-backups/node003/etcd',
        '    marker: write',
        '  delegate_to: node003',
      ].join('\n'),
    },
    {
      title: 'Restore it (7.2)',
      yaml: [
        '- rsync_dir:',
        '    src: /cm/shared/etcd-backups/node003/etcd',
        '    dest: /var/lib/etcd',
        '    marker: check',
        '  delegate_to: node003',
      ].join('\n'),
    },
  ],
  guarded: true,
  lint: given => {
    const { src, dest } = given;
    if (typeof src !== 'string' || typeof dest !== 'string') return [];
    const wrong = wrongPaths(plainPath(src), plainPath(dest));
    return wrong === undefined ? [] : [{ at: ['dest'], severity: 'error', message: wrong }];
  },
  async observe(probe, given, applied) {
    const [src, dest] = await resolvePaths(probe, given);
    const [source, target] = await Promise.all([list(probe, src), list(probe, dest)]);
    const walDir = await walDirOf(probe, given);
    const log = walDir === '' ? undefined : await list(probe, walDir);
    refuseSource(probe, src, log && given.marker === 'write' ? withLog(source, log) : source, given);
    if (log && given.marker === 'check') refuseLogDirectory(probe, walDir, log);
    if (given.marker !== 'none') await refuseInUse(probe, { src, source, dest, target }, given);
    await refuseTarget(probe, { dest, source, target }, given);
    const stale = given.marker === 'check' ? await whyStale(probe, src, source, accessOf(probe, given)) : undefined;
    if (stale !== undefined && given.on_stale === 'fail') throw staleCopy(probe, src, stale);
    const hasLog = !log || (given.marker === 'write' ? isMemberData(target) : log.exists);
    const isComparable = target.exists && hasLog && stale === undefined;
    // A source that is in use may have changed again since it was copied.
    const isDone = applied !== undefined && copiedStates.has(applied);
    const lines =
      isComparable && !isDone ? await differences(probe, transfersOf(given, { src, dest, walDir }), given.delete) : [];
    const copied = isComparable && lines.length === 0;
    const state: State = { host: probe.name, src, dest, walDir, copied, stale: stale ?? '' };
    const marker = given.marker === 'write' ? await validMarker(probe, dest, target, copied) : undefined;
    const known = given.marker === 'check' ? await readMarker(probe, src) : marker;
    const result = resultOf(given, state, known);
    if (stale !== undefined) return { kind: 'same', state, result };
    const changes: readonly Change[] = [
      ...(copied ? [] : [changeOf(dest, src, isComparable, lines)]),
      ...(given.marker === 'write' && !marker ? [{ what: markerPath(dest), after: 'written' }] : []),
    ];
    if (changes.length === 0) return { kind: 'same', state, result };
    return { kind: 'differs', state, changes, foreseen: { src: given.src, dest: given.dest, stale: '' } };
  },
  risks: (given, { host }) =>
    given.marker === 'check'
      ? [
          {
            kind: 'service',
            effect: 'wipe',
            hosts: [host],
            replaced: true,
            together: false,
            access: givenAccess(given),
          },
        ]
      : [],
  byHand: (given, { host }, state) =>
    transfersOf(given, state).flatMap(transfer => {
      const words = shellCommand([
        ...(given.delete ? ['--delete'] : []),
        ...exceptFlags(transfer),
        ...[`${transfer.from}/`, `${transfer.to}/`],
      ]);
      return [
        { host, command: `mkdir -p${given.marker === 'write' ? ' -m 0700' : ''} ${shellCommand([transfer.to])}` },
        { host, command: `rsync -aHAXP ${words}` },
        { host, command: `rsync -aHAXnci ${words}`, until: 'it prints nothing, which means that both are equal' },
      ];
    }),
  async apply(host, given, state) {
    const { dest } = state;
    if (given.marker === 'write') {
      await backUp(host, given, state);
      return { copies: [dest, `${dest}.previous`] };
    }
    const transfers = transfersOf(given, state);
    await runChecked(host, ['mkdir', '-p', '--', ...transfers.map(({ to }) => to)]);
    for (const transfer of transfers)
      await copy(host, transfer, { exact: given.delete, sparse: false, mayVanish: given.marker === 'none' });
    if (given.marker === 'none') copiedStates.add(state);
    return undefined;
  },
  settleMs: () => 0,
});

/**
 * The observed states for which rsync is known to have finished a copy that uses no marker. If rsync's result was lost,
 * the state is not in this set.
 */
const copiedStates = new WeakSet<State>();

const LOG = 'member/wal';

async function walDirOf(probe: Probe, { marker, src, dest, wal_dir, unless_active }: Params): Promise<string> {
  if (marker === 'none') return '';
  const walDir = await readWalDir(probe, plainPath(marker === 'write' ? src : dest), plainPath(wal_dir), unless_active);
  const wrong = walDir === '' ? undefined : pathRefusal(walDir, true);
  if (wrong !== undefined) throw new Failure('invalid-value', wrong);
  return walDir;
}

/**
 * Returns the listing that the copy of a data directory will have, with the separate write-ahead log placed in
 * `member/wal`.
 */
function withLog(data: Listing, log: Listing): Listing {
  const others = data.entries.filter(entry => !entry.startsWith(`${LOG}/`));
  return { ...data, entries: [...others, ...log.entries.map(entry => `${LOG}/${entry}`)] };
}

/**
 * Lists the rsync runs for a copy. The write-ahead log goes first, because writing it changes the modification time of
 * its parent directory.
 */
function transfersOf({ marker }: Params, paths: Pick<State, 'src' | 'dest' | 'walDir'>): readonly Transfer[] {
  const { src: from, dest: to, walDir } = paths;
  if (walDir === '') return [{ from, to }];
  const log = marker === 'write' ? { from: walDir, to: `${to}/${LOG}` } : { from: `${from}/${LOG}`, to: walDir };
  return [log, { from, to, except: LOG }];
}

/** Refuses a write-ahead log directory that contains unrelated files, because a restore would delete them. */
function refuseLogDirectory(probe: Probe, walDir: string, { entries }: Listing): void {
  const others = entries.filter(entry => !/\.(wal|tmp|broken)$|^lost\+found\//.test(entry));
  if (others.length === 0) return;
  throw new Failure(
    'task-failed',
    `${walDir} on ${probe.name} contains something else: ${others.slice(0, 3).join(', ')}`,
    {
      hint: 'choose another wal_dir, or move its contents away',
    },
  );
}

/** Checks both paths, before and after resolving links. Returns the resolved paths. */
async function resolvePaths(probe: Probe, given: Params): Promise<readonly [string, string]> {
  const written = wrongPaths(plainPath(given.src), plainPath(given.dest));
  if (written !== undefined) throw new Failure('invalid-value', written);
  const [src, dest] = await Promise.all([realPath(probe, given.src), realPath(probe, given.dest)]);
  const wrong = wrongPaths(src, dest);
  if (wrong !== undefined) throw new Failure('invalid-value', wrong);
  return [src, dest];
}

function wrongPaths(src: string, dest: string): string | undefined {
  const refused = pathRefusal(src, true) ?? pathRefusal(dest, true);
  if (refused !== undefined) return refused;
  if (src === dest) return `${src} would be copied onto itself`;
  if (dest.startsWith(`${src}/`)) return `${dest} is inside ${src}`;
  return src.startsWith(`${dest}/`) ? `${src} is inside ${dest}` : undefined;
}

function refuseSource(probe: Probe, src: string, source: Listing, { marker }: Params): void {
  const at = `${src} on ${probe.name}`;
  const refused = (why: string, hint: string): Failure => new Failure('task-failed', `${at} ${why}`, { hint });
  if (!source.exists)
    throw refused('does not exist', `check that its file system is mounted: ssh ${probe.name} ls -ld ${src}`);
  if (source.entries.length === 0) {
    throw refused(
      'is empty, so copying it would erase the destination',
      'check that its file system is mounted: findmnt',
    );
  }
  if (marker !== 'none' && !isMemberData(source)) {
    throw refused(
      "is not a member's data: member/snap/db or member/wal is missing",
      'set src to the data directory of etcd',
    );
  }
  if (marker === 'none' && source.entries.includes('member/snap/db')) {
    throw refused("is a member's data, which needs a marker", 'add marker: write, or marker: check to restore it');
  }
}

interface Directories {
  readonly src: string;
  readonly source: Listing;
  readonly dest: string;
  readonly target: Listing;
}

async function refuseInUse(
  probe: Probe,
  { src, source, dest, target }: Directories,
  { unless_active }: Params,
): Promise<void> {
  const why =
    (await whyInUse(probe, src, source, unless_active)) ?? (await whyInUse(probe, dest, target, unless_active));
  if (why === undefined) return;
  throw new Failure('task-failed', `${why}. A copy of a running member would be incomplete`, {
    hint: 'take the node out of its configuration overlay first, which stops etcd; quorate run backup-member does that',
  });
}

/** Refuses a destination with unexpected contents, which is probably the wrong directory. */
async function refuseTarget(
  probe: Probe,
  { dest, source, target }: Omit<Directories, 'src'>,
  given: Params,
): Promise<void> {
  const held = target.entries.filter(entry => entry !== 'lost+found/');
  if (held.length === 0 || !given.delete) return;
  const isOurs = {
    write: async () => isMemberData(target) || (await readMarker(probe, dest)) !== undefined,
    check: async () => held.includes('member/'),
    none: async () => source.entries.some(entry => held.includes(entry)),
  };
  if (await isOurs[given.marker]()) return;
  throw new Failure('task-failed', `${dest} on ${probe.name} contains something else: ${held.slice(0, 3).join(', ')}`, {
    hint: 'choose another dest, or move its contents away',
  });
}

function staleCopy(probe: Probe, src: string, why: string): Failure {
  return new Failure('task-failed', `the copy ${src} must not be restored on ${probe.name}: ${why}`, {
    hint: `replace the member, so that it gets its data from the others: ${commandFor(probe, { playbook: 'replace-failed-member', inputs: { node: probe.name } })}`,
    result: { stale: why },
  });
}

/** The marker of a complete copy, if it exists and matches the files. */
async function validMarker(probe: Probe, dest: string, target: Listing, copied: boolean): Promise<Marker | undefined> {
  const marker = copied ? await readMarker(probe, dest) : undefined;
  return marker && marker.files_sha256 === (await digestOf(probe, dest, target)) ? marker : undefined;
}

function changeOf(dest: string, src: string, exists: boolean, lines: readonly string[]): Change {
  const after = `as ${src}`;
  if (!exists) return { what: dest, before: 'absent', after };
  const deleted = lines.filter(line => line.startsWith('*deleting')).length;
  return { what: dest, before: `${lines.length - deleted} entries differ, ${deleted} to delete`, after };
}

function resultOf(given: Params, { stale }: State, marker: Marker | undefined): Static<typeof returns> {
  const { src, dest } = given;
  return { src, dest, stale, member_id: marker?.member_id ?? '', last_index: marker?.last_index ?? 0 };
}

/** Renames `$1.partial` to `$1`, and an existing `$1` to `$1.previous`, with its marker. If this is interrupted, a copy without a marker is never restored. */
const REPLACE = [
  'set -e',
  'sync -f "$1.partial" 2>/dev/null || sync',
  'if [ -e "$1" ]; then',
  '  rm -rf -- "$1.previous" "$1.previous.marker.json"',
  '  [ ! -e "$1.marker.json" ] || mv -T -- "$1.marker.json" "$1.previous.marker.json"',
  '  mv -T -- "$1" "$1.previous"',
  'fi',
  'mv -T -- "$1.partial" "$1"',
].join('\n');

async function backUp(host: Host, given: Params, { src, dest, walDir, copied }: State): Promise<void> {
  if (!copied) {
    const partial = `${dest}.partial`;
    // The data contains Kubernetes secrets.
    await runChecked(host, ['mkdir', '-p', '-m', '0700', '--', posix.dirname(dest), partial]);
    if (walDir !== '') await runChecked(host, ['mkdir', '-p', '--', `${partial}/${LOG}`]);
    const transfers = transfersOf(given, { src, dest: partial, walDir });
    for (const transfer of transfers) await copy(host, transfer, { exact: true, sparse: true });
    const [first] = await differences(host, transfers, true);
    if (first !== undefined) {
      throw new Failure('task-failed', `${src} on ${host.name} changed while it was copied: ${first}`, {
        hint: `something is writing to it; check ssh ${host.name} ${serviceNamed(host, given.unless_active).commands.status}`,
      });
    }
    await runChecked(host, ['sh', '-c', REPLACE, 'sh', dest]);
  }
  const marker = await createMarker(host, dest);
  await host.writeFile(markerPath(dest), new TextEncoder().encode(`${JSON.stringify(marker, undefined, 2)}\n`), 0o600);
}
