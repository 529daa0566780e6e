// Checks that `rsync_dir` makes before it copies: what the directories contain, whether they are in use, and how they
// differ.

import { digest } from '../../core/digest.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { readCommand } from '../../host/read-command.ts';
import type { Listing } from '../common/directory-listing.ts';
import { onlyFilesVanished } from './errors.ts';

/** The rsync flags for copying to any file system. `--archive` implies the article's `-r`. */
export const PLAIN_FLAGS: readonly string[] = ['--archive', '--hard-links'];
export const COPY_FLAGS: readonly string[] = [...PLAIN_FLAGS, '--acls', '--xattrs'];

/**
 * rsync's line for a file that differs only in its ACL or its extended attributes, which the target may not support.
 */
const ONLY_ATTRIBUTES = /^\.[fdL]\.{7}[.a][.x] /;

/** One run of rsync. */
export interface Transfer {
  readonly from: string;
  readonly to: string;
  /** A subdirectory to exclude, because another transfer copies it. */
  readonly except?: string;
}

export const exceptFlags = ({ except }: Transfer): readonly string[] =>
  except === undefined ? [] : [`--exclude=/${except}/`];

/** Compares directories with rsync and checksums. Returns one line per difference. */
export async function differences(
  probe: Probe,
  transfers: readonly Transfer[],
  exact: boolean,
): Promise<readonly string[]> {
  return (await Promise.all(transfers.map(transfer => compare(probe, transfer, exact)))).flat();
}

async function compare(probe: Probe, transfer: Transfer, exact: boolean): Promise<readonly string[]> {
  const { from, to } = transfer;
  const argv = [
    'rsync',
    ...COPY_FLAGS,
    ...(exact ? ['--delete'] : []),
    ...exceptFlags(transfer),
    '--checksum',
    '--dry-run',
    '--itemize-changes',
    '--',
    `${from}/`,
    `${to}/`,
  ];
  const out = await probe.read(readCommand(argv));
  if (onlyFilesVanished(out)) return [`files vanished from ${from}`];
  if (out.code !== 0) {
    throw new Failure(
      'unknown-state',
      `rsync on ${probe.name} cannot compare ${from} and ${to}: ${out.stderr.trim()}`,
      {
        choices: [{ purpose: 'Check that rsync is installed', command: `ssh ${probe.name} rsync --version` }],
      },
    );
  }
  return out.stdout
    .split('\n')
    .filter(line => line !== '' && !line.startsWith('created directory ') && !ONLY_ATTRIBUTES.test(line));
}

/** A SHA-256 over the relative paths and SHA-256 checksums of all files. */
export async function digestOf(probe: Probe, path: string, { entries }: Listing): Promise<string> {
  const files = entries.filter(entry => !entry.endsWith('/')).sort();
  const words = ['sha256sum', '--', ...files.map(file => `${path}/${file}`)];
  const out = await probe.read(readCommand(words));
  if (out.code !== 0) {
    throw new Failure('unknown-state', `${path} on ${probe.name} cannot be read: ${out.stderr.trim()}`);
  }
  return digest('sha256', out.stdout.replaceAll(`${path}/`, '')).toString('hex');
}
