import { posix } from 'node:path';
import { ONLY_STATUS } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import { fileRisk } from '../../core/guard.ts';
import type { Host, Probe } from '../../core/host.ts';
import { onNode, shellCommand } from '../../core/manual-steps.ts';
import { type Change, converge } from '../../core/module.ts';
import type { Static } from '../../core/schema.ts';
import { accessOf, givenAccess } from '../../etcd/client/access.ts';
import { assumedData, isAssumedStopped } from '../../etcd/client/assumed.ts';
import { readWalDir } from '../../etcd/client/read-settings.ts';
import { type Marker, markerPath, readMarker } from '../../facts/copy-marker.ts';
import { REPLACE_COPY } from '../../host/scripts/move-data.ts';
import { isMemberData, type Listing, list, whyInUse } from '../common/directory-listing.ts';
import { pathRefusal, plainPath } from '../common/paths.ts';
import { runChecked } from '../common/run-checked.ts';
import { serviceRisk } from '../common/service-risk.ts';
import { serviceNamed } from '../common/services.ts';
import { differences, exceptFlags, type Transfer } from './compare.ts';
import { copy } from './copy.ts';
import { createMarker, whyStale } from './marker.ts';
import {
  pathError,
  refuseInUse,
  refuseLogDirectory,
  refuseNeighbours,
  refuseSource,
  refuseTarget,
  resolvePaths,
  validMarker,
} from './refusals.ts';
import { deletesOthers, type Params, params, returns } from './schema.ts';

interface State {
  readonly host: string;
  readonly src: string;
  readonly dest: string;
  /** The directory of the write-ahead log. Empty if the log is in its default place, `member/wal`. */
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
    'Uses rsync as in section 7 of the article, with `-aHAX` (`-a` includes `-r`), and with `--delete` if the copy has a marker or you ask for it. Both directories are on',
    'the same host, so shared storage must be mounted there. Files are compared by their checksums, and a complete copy is not made again.',
    '',
    "A member's data are first copied to `dest.partial`, verified, and then renamed. The previous copy is kept as `dest.previous`. The marker",
    '`dest.marker.json` next to the copy records the member, its cluster, its last log entry and term, and a checksum of the files.',
    'A write-ahead log in a directory of its own (`wal_dir`) is copied too, as `member/wal` of the copy, and put back from there.',
    'With `marker: check`, the copy is restored only if its files match the marker, the member is still listed and is stopped, **the leader has not',
    'changed since**, and the copy contains everything that the leader knows the member to have acknowledged. A stale copy would undo acknowledged',
    'writes, and etcd would not notice. A new leader does not know what the member had acknowledged. Then the copy cannot be verified: add',
    'the member again instead.',
    '',
    'The task fails if the source is empty or is not what `marker` says, if the data are in use (according to the unit `unless_active` and to the lock on',
    'the database), if one directory is inside the other, for system directories, and if `dest` contains something unexpected: with `write`, anything but a copy',
    'or a member; with `check`, anything but a member; with `none` and `delete`, nothing that `src` has too. Unrelated files in `dest.partial` or `dest.previous` fail it as well.',
    '',
    'With `marker: none`, the source may be in use: files that vanish or change during the copy do not fail the task.',
    '',
    'The guards treat restoring data as wiping a member. ACLs and extended attributes are copied if the target takes them, and never count as a difference.',
  ].join('\n'),
  params,
  returns,
  // The plan warns if the platform may delete these files.
  keeps: ({ marker, dest }, host) =>
    marker === 'write' ? [{ host, path: `${dest}/`, what: "the copy of the member's data" }] : [],
  asStep({ marker, src, dest }) {
    if (marker === 'none') return undefined;
    return { text: marker === 'write' ? `to ${dest}` : `from ${src}, unless that copy is stale` };
  },
  // The only paths that a dry run must assume to have changed.
  writes: ({ dest, wal_dir }) =>
    [dest, `${plainPath(dest)}.previous`, markerPath(plainPath(dest)), wal_dir].filter(Boolean),
  leaves: ({ copies = [] }, host) => copies.map(path => ({ host, path })), // The run's summary lists these files.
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
    const error = pathError(plainPath(src), plainPath(dest));
    return error === undefined ? [] : [{ at: ['dest'], severity: 'error', message: error }];
  },
  async observe(probe, given, applied) {
    const [src, dest] = await resolvePaths(probe, given);
    const [source, target] = await Promise.all([list(probe, src), list(probe, dest)]);
    const walDir = await walDirOf(probe, given);
    const log = walDir === '' ? undefined : await list(probe, walDir);
    refuseSource(probe, src, log && given.marker === 'write' ? withLog(source, log) : source, given);
    if (log && given.marker === 'check') refuseLogDirectory(probe, walDir, log);
    await refuseTarget(probe, { dest, source, target }, given);
    // This comes last, because a dry run finds the data in use and gets no further.
    if (given.marker !== 'none') await refuseInUse(probe, { src, source, dest, target }, given);
    const stale = given.marker === 'check' ? await whyStale(probe, src, source, accessOf(probe, given)) : undefined;
    if (stale !== undefined && given.on_stale === 'fail') throw staleCopy(probe, src, stale);
    const hasLog = !log || (given.marker === 'write' ? isMemberData(target) : log.exists);
    // In a dry run, the member's data are still there although an earlier task would have wiped them.
    const isWiped = given.marker === 'check' && probe.check && assumedData(probe, probe.name) === false;
    const isComparable = target.exists && hasLog && !isWiped && stale === undefined;
    // A source that is in use may have changed again since it was copied.
    const isDone = applied !== undefined && copiedStates.has(applied);
    const lines =
      isComparable && !isDone
        ? await differences(probe, transfersOf(given, { src, dest, walDir }), deletesOthers(given))
        : [];
    const copied = isComparable && lines.length === 0;
    if (given.marker === 'write' && !copied) await refuseNeighbours(probe, dest, source);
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
  // A dry run has not yet stopped the member, taken the snapshot or made the copy that this task reads.
  async assume(probe, given) {
    const [src, dest] = await resolvePaths(probe, given);
    // The guards would take a restore for the wipe of a running member, although an unknown step may have stopped it.
    if (given.marker === 'check' && !(await wouldBeStopped(probe, dest, given))) return undefined;
    const state = { host: probe.name, src, dest, walDir: await walDirOf(probe, given), copied: false, stale: '' };
    return { state, changes: [{ what: dest, after: `as ${src}` }] };
  },
  risks(given, { host, dest }) {
    if (given.marker !== 'check') return [fileRisk(host, [dest])];
    return [{ ...serviceRisk('wipe', [host], givenAccess(given)), replaced: true }];
  },
  byHand: (given, { host }, state) =>
    transfersOf(given, state).flatMap(transfer => {
      const words = shellCommand([
        ...(deletesOthers(given) ? ['--delete'] : []),
        ...exceptFlags(transfer),
        `${transfer.from}/`,
        `${transfer.to}/`,
      ]);
      return [
        { host, command: `mkdir -p${given.marker === 'write' ? ' -m 0700' : ''} ${shellCommand([transfer.to])}` },
        { host, command: `rsync -aHAXPc ${words}` },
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
      await copy(host, transfer, { exact: deletesOthers(given), sparse: false, mayVanish: given.marker === 'none' });
    if (given.marker === 'none') copiedStates.add(state);
    return undefined;
  },
});

async function wouldBeStopped(probe: Probe, dest: string, { unless_active }: Params): Promise<boolean> {
  if (isAssumedStopped(probe, probe.name)) return true;
  return (await whyInUse(probe, dest, await list(probe, dest), unless_active)) === undefined;
}

/**
 * The observed states for which rsync is known to have finished a copy that uses no marker. If rsync's result was lost,
 * the state is not in this set.
 */
const copiedStates = new WeakSet<State>();

const WAL_PATH = 'member/wal';

async function walDirOf(probe: Probe, { marker, src, dest, wal_dir, unless_active }: Params): Promise<string> {
  if (marker === 'none') return '';
  const walDir = await readWalDir(probe, plainPath(marker === 'write' ? src : dest), plainPath(wal_dir), unless_active);
  const error = walDir === '' ? undefined : pathRefusal(walDir, true);
  if (error !== undefined) throw new Failure('invalid-value', error);
  return walDir;
}

/**
 * Returns the listing that the copy of a data directory will have, with the separate write-ahead log placed in
 * `member/wal`.
 */
function withLog(data: Listing, log: Listing): Listing {
  const others = data.entries.filter(entry => !entry.startsWith(`${WAL_PATH}/`));
  return { ...data, entries: [...others, ...log.entries.map(entry => `${WAL_PATH}/${entry}`)] };
}

/**
 * Lists the rsync runs for a copy. The write-ahead log goes first, because writing it changes the modification time of
 * its parent directory.
 */
function transfersOf({ marker }: Params, paths: Pick<State, 'src' | 'dest' | 'walDir'>): readonly Transfer[] {
  const { src: from, dest: to, walDir } = paths;
  if (walDir === '') return [{ from, to }];
  const log =
    marker === 'write' ? { from: walDir, to: `${to}/${WAL_PATH}` } : { from: `${from}/${WAL_PATH}`, to: walDir };
  return [log, { from, to, except: WAL_PATH }];
}

function staleCopy(probe: Probe, src: string, why: string): Failure {
  const replace = { playbook: 'replace-failed-member', inputs: { node: probe.name, despite_data: true } };
  return new Failure('task-failed', `the copy ${src} must not be restored on ${probe.name}: ${why}`, {
    choices: [
      {
        purpose:
          'Unless the member can start with the data that it has, replace it, so that it gets its data from the others',
        command: replace,
      },
      // Only a check of the whole cluster shows whether the member can start, and whether the others have a quorum.
      ONLY_STATUS,
    ],
    result: { stale: why },
  });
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

async function backUp(host: Host, given: Params, { src, dest, walDir, copied }: State): Promise<void> {
  if (!copied) {
    const partial = `${dest}.partial`;
    // The data contains Kubernetes secrets.
    await runChecked(host, ['mkdir', '-p', '-m', '0700', '--', posix.dirname(dest), partial]);
    if (walDir !== '') await runChecked(host, ['mkdir', '-p', '--', `${partial}/${WAL_PATH}`]);
    const transfers = transfersOf(given, { src, dest: partial, walDir });
    for (const transfer of transfers) await copy(host, transfer, { exact: true, sparse: true });
    const [first] = await differences(host, transfers, true);
    if (first !== undefined) {
      throw new Failure('task-failed', `${src} on ${host.name} changed while it was copied: ${first}`, {
        note: 'something is writing to it',
        choices: [
          {
            purpose: 'To see whether that service runs',
            command: onNode(host, serviceNamed(host, given.unless_active).commands.status),
          },
        ],
      });
    }
    await runChecked(host, ['sh', '-c', REPLACE_COPY, 'sh', dest]);
  }
  const marker = await createMarker(host, dest);
  await host.writeFile(markerPath(dest), new TextEncoder().encode(`${JSON.stringify(marker, undefined, 2)}\n`), 0o600);
}
