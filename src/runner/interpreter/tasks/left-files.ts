// Files that a run leaves on disks. The summary lists them, because somebody has to delete them one day.
import type { LeftFile } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import { diskUsage } from '../../../host/disk-usage.ts';
import { probeOf } from '../hosts/host.ts';
import type { RunState } from '../state/pass.ts';
import type { Execution } from './execution.ts';
import type { ExecutionResult } from './result.ts';

export function recordLeftFiles(
  { task, where, runState }: Execution,
  { status, register, on = where.on }: ExecutionResult,
): void {
  if (runState.check || status !== 'changed' || task.noLog) return;
  for (const file of task.module.leaves?.(register, on) ?? []) {
    // Skip the combined result of a loop, and results that the journal has only in part: they name no file.
    if (typeof file.path === 'string' && typeof file.host === 'string')
      runState.leftFiles.set(JSON.stringify(file), file);
  }
}

/**
 * Adds sizes to the files that the run left on disk, if their host reports them. Files that no longer exist are
 * omitted.
 */
export async function measureLeftFiles(runState: RunState): Promise<readonly LeftFile[]> {
  const files = [...runState.leftFiles.values()];
  const hosts = [...new Set(files.map(({ host }) => host))];
  const withSizes = hosts.map(async host => {
    const paths = files.filter(file => file.host === host).map(({ path }) => path);
    const sizes = await sizesOn(host, paths, runState);
    return paths.flatMap(path => {
      if (!sizes) return [{ host, path }];
      const bytes = sizes.get(path);
      return bytes === undefined ? [] : [{ host, path, bytes }];
    });
  });
  return (await Promise.all(withSizes)).flat();
}

async function sizesOn(
  host: string,
  paths: readonly string[],
  { deps, connections }: RunState,
): Promise<ReadonlyMap<string, number> | undefined> {
  const connectionOptions = {
    connections,
    login: connections.defaultLogin,
    task: 'left',
    signal: deps.abort,
    clock: deps.clock,
    check: false,
    assumed: [],
    progress: () => {},
  };
  try {
    return await diskUsage(probeOf(host, connectionOptions), paths);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    return undefined;
  }
}
