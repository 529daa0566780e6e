// Lists the copies that a schedule has sent off the site. Whoever may write to the remote can forge all of this.
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { compareTexts } from '../../../core/value.ts';
import { readCommand } from '../../../host/read-command.ts';
import { LIST_COPIES } from '../../../host/scripts/snapshots.ts';
import { timeInName } from '../../model/copies/time.ts';
import { lastLine } from '../client.ts';

export interface OffsiteCopy {
  /** The remote and the name, as the input `snapshot` takes them. */
  readonly path: string;
  readonly cluster: string;
  /** The host that sent it. */
  readonly host: string;
  readonly takenMs: number;
  /** The size after compression. */
  readonly sizeBytes: number;
  /** Null if its side file cannot be read, or is missing, as it is until the copy is complete. */
  readonly revision: number | null;
  /** The identity key of the data; empty if they had none yet. */
  readonly identity: string;
  readonly clusterId: string;
  readonly hasKubernetesFiles: boolean;
}

export const COPY_ENDING = '.tar.gz.age';

/** A remote of rclone's configuration, with a path. Remotes that are defined on the fly can run programs. */
export const REMOTE = /^\w[\w.-]*:[\w./+-]*$/;

const NAME = /^etcd-([\w.-]+)-\d{14}-([\w.-]+)\.tar\.gz\.age$/;
const LIMIT_MS = 300_000;

/**
 * Lists the copies in a remote, the newest first. `configuration` is a file that rclone uses if it exists, and `only` is
 * the name of the one copy that is wanted. Throws Failure `command-failed` if the remote cannot be read.
 */
export async function listCopies(
  host: Pick<Probe, 'name' | 'read'>,
  remote: string,
  { configuration = '', only }: { readonly configuration?: string; readonly only?: string } = {},
): Promise<readonly OffsiteCopy[]> {
  if (!REMOTE.test(remote))
    throw new Failure('invalid-value', `${remote} is not a remote of rclone`, { note: 'write it as NAME:PATH' });
  if (only !== undefined && !NAME.test(only)) return [];
  const argv = ['sh', '-c', LIST_COPIES, 'sh', remote, configuration, only?.slice(0, -COPY_ENDING.length) ?? '*'];
  const { code, stdout, stderr } = await host.read(readCommand(argv, { timeoutMs: LIMIT_MS }));
  if (code === 0) return parseCopies(remote, stdout);
  throw new Failure('command-failed', `${remote} cannot be listed on ${host.name}: ${withoutTime(lastLine(stderr))}`, {
    choices: [{ purpose: 'rclone must be installed there, and know that remote', command: `rclone lsf ${remote}` }],
  });
}

export const withoutTime = (logLine: string): string => logLine.replace(/^\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d /, '');

export function parseCopies(remote: string, output: string): readonly OffsiteCopy[] {
  const [files = '', sideFiles = ''] = output.split(/^== side files\n/m, 2);
  const records = new Map(sideFiles.split(/^name=/m).map(text => [text.split('\n', 1)[0], text]));
  const copies = files.split('\n').flatMap((line): readonly OffsiteCopy[] => {
    const [size, name = ''] = line.split(' ');
    const [, cluster, host = ''] = NAME.exec(name) ?? [];
    const takenMs = timeInName(name);
    if (cluster === undefined || takenMs === undefined) return [];
    const lines = records.get(name)?.split('\n') ?? [];
    const field = (key: string): string => lines.find(one => one.startsWith(`${key}=`))?.slice(key.length + 1) ?? '';
    return [
      {
        path: /[:/]$/.test(remote) ? remote + name : `${remote}/${name}`,
        cluster,
        host,
        takenMs,
        sizeBytes: Number(size),
        revision: Number(field('revision')) || null,
        identity: field('identity'),
        clusterId: field('cluster_id'),
        hasKubernetesFiles: field('kubernetes_files') === 'true',
      },
    ];
  });
  return copies.toSorted((a, b) => b.takenMs - a.takenMs || compareTexts(a.path, b.path));
}
