import type { Host } from '../core/host.ts';
import { Type } from '../core/schema.ts';
import { readCommand } from '../host/read-command.ts';

/** `20260401083000`, `20260401083000-2` for a second file of the same second, or `20260401T083000Z`. These sort by time. */
const TIMESTAMP = /^\d{8}T?\d{6}(Z|-\d)?$/;

export const keepParam = (what: string) =>
  Type.Integer({
    default: 0,
    minimum: 0,
    description: `How many of the newest ${what} to keep. Older ones are deleted after a new one is complete; 0 keeps all.`,
  });

/**
 * Deletes entries of `directory` named `prefix` plus a timestamp, except the `keep` newest, which include `fresh`, the path just created.
 * Returns the deleted paths. Entries that cannot be deleted are left without an error.
 */
export async function deleteOlder(
  host: Host,
  directory: string,
  { keep, prefix, fresh }: { readonly keep: number; readonly prefix: string; readonly fresh: string },
): Promise<readonly string[]> {
  if (keep === 0) return [];
  const { stdout } = await host.read(readCommand(['ls', '-A', '-1', '--', directory]));
  const paths = stdout
    .split('\n')
    .filter(name => name.startsWith(prefix) && TIMESTAMP.test(name.slice(prefix.length)))
    .map(name => `${directory}/${name}`);
  const older = paths
    .filter(path => path !== fresh)
    .sort()
    .reverse()
    .slice(keep - 1);
  if (older.length === 0) return [];
  const { code } = await host.run(['rm', '-rf', '--', ...older]);
  return code === 0 ? older : [];
}
