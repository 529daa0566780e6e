// Implements the `keep` parameter. An older snapshot or data directory is deleted only if a newer one provably
// continues its history.
import { posix } from 'node:path';
import type { Host, Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { type Static, Type } from '../../core/schema.ts';
import { formatBytes } from '../../core/units/bytes.ts';
import { compareDatabases, databaseIn, readDatabaseOn } from '../../etcd/client/stored-database.ts';
import type { MissingWrites } from '../../etcd/model/database/compare.ts';
import { EMPTY_REVISION } from '../../etcd/model/survey/clusters.ts';
import { diskUsage } from '../../host/disk-usage.ts';
import { readCommand } from '../../host/read-command.ts';

/**
 * Matches the timestamps in names, which sort chronologically: `20260401083000`, `20260401083000-2` (a second file in
 * the same second) or `20260401T083000Z`.
 */
const TIMESTAMP = /^\d{8}T?\d{6}(Z|-\d)?$/;

export const keepParam = (what: string) =>
  Type.Integer({
    default: 0,
    minimum: 0,
    description: `How many of the newest ${what} to keep; 0 keeps all. An older one is deleted only if a newer one continues its data.`,
  });

const keptSchema = Type.Object({
  path: Type.String(),
  size: Type.Integer({ description: 'Bytes on the disk.' }),
  why: Type.String(),
});

/** The fields of a module's result that say what `keep` did. */
export const retentionFields = {
  deleted: Type.Array(Type.String(), { description: 'The older ones that were deleted because of `keep`.' }),
  kept: Type.Array(keptSchema, { description: 'Those that stay beyond `keep`, because they may be the last copy.' }),
};

export interface Retention {
  readonly deleted: string[];
  readonly kept: Static<typeof keptSchema>[];
}

export const NOTHING_DELETED: Retention = { deleted: [], kept: [] };

export interface Series {
  readonly keep: number;
  /**
   * The path of the entry that was just created. Older entries are in the same directory, and their names differ only
   * in the trailing timestamp.
   */
  readonly fresh: string;
  readonly prefix: string;
  readonly holds: 'snapshots' | 'directories';
}

/** Deletes the older snapshots or data directories that share the new one's history, keeping the `keep` newest. */
export async function applyRetention(host: Host, series: Series): Promise<Retention> {
  const older = series.keep === 0 ? [] : await olderEntries(host, series);
  if (older.length < series.keep || older.length === 0) return NOTHING_DELETED;
  const doubts = await findDoubts(host, series, older);
  const surplus = older.filter(path => !doubts.has(path)).slice(series.keep - 1);
  const removal = surplus.length > 0 ? await host.run(['rm', '-rf', '--', ...surplus]) : undefined;
  const isRemoved = removal?.code === 0;
  const staying = new Map([...doubts, ...(isRemoved ? [] : surplus.map(path => [path, 'rm has failed'] as const))]);
  const sizes = await diskUsage(host, [...staying.keys()]);
  return {
    deleted: isRemoved ? surplus : [],
    kept: [...staying].map(([path, why]) => ({ path, size: sizes.get(path) ?? 0, why })),
  };
}

/** Lists the entries in `directory` that `keep` may delete once `added` new ones are there, the oldest first. */
export async function findSurplus(
  host: Probe,
  directory: string,
  { keep, prefix, added }: Pick<Series, 'keep' | 'prefix'> & { readonly added: number },
): Promise<readonly string[]> {
  if (keep === 0) return [];
  const older = await olderEntries(host, { fresh: posix.join(directory, 'new'), prefix });
  return older.slice(Math.max(0, keep - added)).toReversed();
}

/** Names the entries of several series for a plan. Returns undefined if there are none. */
export function describeSurplus(directory: string, series: readonly (readonly string[])[]): string | undefined {
  const ranges = series.flatMap(paths => {
    const names = paths.map(path => posix.basename(path));
    return names.length > 2 ? `the ${names.length} from ${names[0]} to ${names.at(-1)}` : names;
  });
  return ranges.length === 0 ? undefined : `\`keep\` may delete in ${directory}: ${ranges.join(', ')}`;
}

/** Lists the earlier entries of a series, newest first. */
async function olderEntries(
  host: Probe,
  { fresh, prefix }: Pick<Series, 'fresh' | 'prefix'>,
): Promise<readonly string[]> {
  const directory = posix.dirname(fresh);
  const { stdout } = await host.read(readCommand(['ls', '-A', '-1', '--', directory]));
  return stdout
    .split('\n')
    .filter(name => name.startsWith(prefix) && TIMESTAMP.test(name.slice(prefix.length)))
    .filter(name => name !== posix.basename(fresh))
    .map(name => posix.join(directory, name))
    .sort()
    .reverse();
}

const UNREADABLE = {
  snapshots: 'it cannot be read',
  directories: 'it may hold data, but has no readable database at member/snap/db',
};

function doubtAbout(missing: MissingWrites): string | undefined {
  if (missing.isOtherHistory) return 'it is of another history';
  if (missing.kind === 'none') return undefined;
  return missing.kind === 'some' ? 'it has writes that the newer ones lack' : missing.why;
}

/**
 * Returns the entries that may hold the last copy of some data, each with the reason. Each entry is compared with the
 * next newer one in the same history, because the members may have been replaced one by one.
 */
async function findDoubts(host: Host, series: Series, older: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const read = (path: string) => readDatabaseOn(host, series.holds === 'snapshots' ? path : databaseIn(path));
  const doubts = new Map<string, string>();
  let successor = await read(series.fresh);
  for (const path of older) {
    if (series.holds === 'directories' && (await hasNoFiles(host, path))) continue;
    const data = await read(path);
    if ('why' in data || 'why' in successor) {
      doubts.set(path, 'why' in data ? UNREADABLE[series.holds] : 'the newest one has no data to compare it with');
      continue;
    }
    const doubt = doubtAbout(await compareDatabases(data, successor));
    if (doubt !== undefined) doubts.set(path, doubt);
    else if (data.value.revision > EMPTY_REVISION) successor = data;
  }
  return doubts;
}

/** True only if a search of the whole directory has succeeded and found nothing but directories. */
async function hasNoFiles(host: Host, directory: string): Promise<boolean> {
  const { code, stdout } = await host.read(readCommand(['find', directory, '!', '-type', 'd', '-print', '-quit']));
  return code === 0 && stdout === '';
}

/** Describes what was deleted and what was kept beyond `keep`. Returns undefined if there is nothing to report. */
export function describeRetention({ deleted, kept }: Retention, host: string): string | undefined {
  const deletion = deleted.length > 0 ? [`because of \`keep\`, deleted on ${host}: ${deleted.join(', ')}`] : [];
  if (kept.length === 0) return deletion[0];
  const removal = shellCommand(['ssh', host, shellCommand(['rm', '-r', '--', ...kept.map(({ path }) => path)])]);
  return [
    ...deletion,
    `these stay on ${host} beyond \`keep\`, because each may be the last copy of its data:`,
    ...kept.map(({ path, size, why }) => `${path} (${formatBytes(size)}): ${why}`),
    'To delete them:',
    `  ${removal}`,
  ].join('\n');
}
