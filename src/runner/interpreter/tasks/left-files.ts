// Files that a run leaves on disks. The summary lists them, because somebody has to delete them one day.

import type { LeftFile } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import { diskUsage } from '../../../host/disk-usage.ts';
import { optionsOutsideTasks, probeOf } from '../hosts/host.ts';
import type { ExecutionResult } from '../result.ts';
import type { Pass } from '../state/pass.ts';
import type { Execution } from './execution.ts';

export function recordLeftFiles(
  { task, where, pass }: Execution,
  { status, register, on = where.on }: ExecutionResult,
): void {
  if (pass.kind.predicts || status !== 'changed' || task.noLog) return;
  for (const file of task.module.leaves?.(register, on) ?? []) {
    // Skip the combined result of a loop, and results that the journal has only in part: they name no file.
    if (typeof file.path === 'string' && typeof file.host === 'string')
      pass.progress.leftFiles.set(JSON.stringify(file), file);
  }
}

/**
 * Adds sizes to the files that the run left on disk, if their host reports them. Files that no longer exist are
 * omitted.
 */
export async function measureLeftFiles(pass: Pass): Promise<readonly LeftFile[]> {
  const files = [...pass.progress.leftFiles.values()];
  const hosts = [...new Set(files.map(({ host }) => host))];
  const withSizes = hosts.map(async host => {
    const paths = files.filter(file => file.host === host).map(({ path }) => path);
    const sizes = await diskUsage(probeOf(host, optionsOutsideTasks('left', pass)), paths).catch(error => {
      if (!(error instanceof Failure)) throw error;
    });
    return paths.flatMap(path => {
      if (!sizes) return [{ host, path }];
      const bytes = sizes.get(path);
      return bytes === undefined ? [] : [{ host, path, bytes }];
    });
  });
  return (await Promise.all(withSizes)).flat();
}
