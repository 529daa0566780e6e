// Copies a directory for `rsync_dir`, and reports progress.

import { Failure } from '../../core/failure.ts';
import type { Host, Out } from '../../core/host.ts';
import { within } from '../../core/limits/within.ts';
import { readCommand } from '../../host/read-command.ts';
import { COPY_WITH_PROGRESS } from '../../host/scripts/move-data.ts';
import { transferProgress } from '../../host/transfer.ts';
import { COPY_FLAGS, exceptFlags, PLAIN_FLAGS, type Transfer } from './compare.ts';
import { causeOf, lacksAttributes, onlyFilesVanished, PARTIAL_TRANSFER } from './errors.ts';

const POLL_MS = 1000;

/** Matches rsync's progress lines, such as `1,234,567 45% 12.34MB/s 0:00:01 (xfr#3, to-chk=5/10)`. */
const PROGRESS = /(?<![\d,])([\d,]+)\s+(\d+)%/g;

/** Copies the contents of `from` to `to` on this host. Throws Failure `command-failed` with the first error of rsync. */
export async function copy(
  host: Host,
  transfer: Transfer,
  options: { readonly exact: boolean; readonly sparse: boolean; readonly mayVanish?: boolean },
  flags: readonly string[] = COPY_FLAGS,
): Promise<void> {
  const { from, to } = transfer;
  const args = [
    ...flags,
    ...(options.exact ? ['--delete'] : []),
    ...(options.sparse ? ['--sparse'] : []),
    ...exceptFlags(transfer),
    // By itself, rsync skips a file whose size and time are equal, although the comparison has found other contents.
    '--checksum',
    '--info=progress2',
    '--no-inc-recursive',
    '--',
    `${from}/`,
    `${to}/`,
  ];
  const out = await runWithProgress(host, args, `copying ${from}`);
  if (out.code === 0) return;
  if (flags === COPY_FLAGS && lacksAttributes(out)) return await copy(host, transfer, options, PLAIN_FLAGS);
  if (!options.mayVanish || !onlyFilesVanished(out)) throw failure(host, transfer, causeOf(out));
  if (options.exact && out.code === PARTIAL_TRANSFER) await deleteExtraFiles(host, transfer);
}

/**
 * rsync writes its progress to a temporary file, because the output of a command is available only after it has ended.
 * If there is no place for that file, the copy is made without a display.
 */
async function runWithProgress(host: Host, args: readonly string[], what: string): Promise<Out> {
  const temporary = await host.run(['mktemp', '--tmpdir', 'quorate-rsync.XXXXXXXX']);
  if (temporary.code !== 0) return await host.run(['rsync', ...args]);
  const progressFile = temporary.stdout.trim();
  const startMs = host.clock.now();
  const copying = host.run(['sh', '-c', COPY_WITH_PROGRESS, 'sh', progressFile, ...args]);
  for (;;) {
    const out = await within(host, POLL_MS, copying);
    if (out) return out;
    const { stdout } = await host.read(readCommand(['cat', '--', progressFile]));
    const last = [...stdout.matchAll(PROGRESS)].at(-1);
    if (!last) continue;
    const [bytes, percent] = [Number(last[1]?.replaceAll(',', '')), Number(last[2])];
    const total = percent > 0 ? (bytes * 100) / percent : 0;
    host.progress(transferProgress({ what, total }, bytes, host.clock.now() - startMs));
  }
}

/** Deletes what exists only in the target. This pass copies nothing and reads no attributes. */
async function deleteExtraFiles(host: Host, transfer: Transfer): Promise<void> {
  const flags = ['--recursive', '--links', '--delete', '--existing', '--ignore-existing', ...exceptFlags(transfer)];
  const out = await host.run(['rsync', ...flags, '--', `${transfer.from}/`, `${transfer.to}/`]);
  if (out.code !== 0 && !onlyFilesVanished(out)) throw failure(host, transfer, causeOf(out));
}

function failure(host: Host, { from, to }: Transfer, why: string): Failure {
  return new Failure('command-failed', `rsync on ${host.name} from ${from} to ${to}: ${why}`, {
    choices: [{ purpose: 'Check that there is enough disk space', command: `ssh ${host.name} df -h ${to}` }],
  });
}
