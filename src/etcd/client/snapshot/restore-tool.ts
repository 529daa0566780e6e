// Finds the program that restores a snapshot on a host.

import { Failure } from '../../../core/failure.ts';
import type { ClusterAccess } from '../../../core/guard.ts';
import type { Probe } from '../../../core/host.ts';
import { readCommand } from '../../../host/read-command.ts';
import { compareVersions } from '../../model/version.ts';
import { type Client, openClient } from '../client.ts';
import { endsWithProcess } from '../host-access.ts';
import { readEtcdctlVersion } from '../reads.ts';
import { openClientOrSpare } from '../survey/spare-client.ts';

export interface RestoreTool {
  readonly path: string;
  readonly version: string;
  /** True if the tool supports `--bump-revision` and `--mark-compacted`. */
  readonly canBump: boolean;
}

export const BUMP_VERSIONS = 'etcd 3.4.27, 3.5.10 and later';

/** True if etcdctl of this version cannot restore a snapshot. */
export const needsEtcdutl = (version: string): boolean => compareVersions(version, '3.6.0') >= 0;

/**
 * Finds the program that restores snapshots: etcdctl up to etcd 3.5, and etcdutl from 3.6 on. Throws Failure
 * `task-failed` if it is missing.
 */
export async function findRestoreTool(probe: Probe, access: ClusterAccess): Promise<RestoreTool> {
  const client = await openClientOrSpare(probe, access);
  const version = await readEtcdctlVersion(client);
  // A host without a member is refused for that reason, by the checks of its platform.
  if (version === '' && client.endpoints.length > 0)
    throw missingTool(probe, `${probe.name} has no etcdctl that works`, 'etcdctl');
  const isAtLeast = (other: string): boolean => compareVersions(version, other) >= 0;
  const canBump = isAtLeast(isAtLeast('3.5.0') ? '3.5.10' : '3.4.27');
  if (!needsEtcdutl(version)) return { path: client.etcdctl, version, canBump };
  const path = await findEtcdutl(client);
  const test = path.startsWith('/') ? ['test', '-x', path] : [path, 'version'];
  if ((await probe.read(readCommand(test))).code === 0) return { path, version, canBump };
  throw missingTool(probe, `${probe.name} has no ${path}, and etcdctl ${version} cannot restore a snapshot`, 'etcdutl');
}

/** Like `findRestoreTool`, for a restore that stops the host's member first. */
export async function findLastingRestoreTool(probe: Probe, access: ClusterAccess): Promise<RestoreTool> {
  const tool = await findRestoreTool(probe, access);
  if (!endsWithProcess(tool.path)) return tool;
  const { endpoints } = await openClient(probe, access);
  return await findRestoreTool(probe, { endpoints, etcdctl: 'etcdctl' });
}

function missingTool({ platform }: Probe, message: string, name: string): Failure {
  const note =
    platform.imagePrograms?.howToProvide(name) ??
    `install ${name} beside the other programs of etcd; it is part of every release`;
  return new Failure('task-failed', message, { note });
}

/**
 * Returns the path of etcdutl. It is assumed to be next to etcdctl, unless the member runs from an image and the
 * inventory sets no `etcdctl_path`.
 */
export async function findEtcdutl({ etcdctl, probe }: Pick<Client, 'etcdctl' | 'probe'>): Promise<string> {
  const { imagePrograms } = probe.platform;
  if (!imagePrograms || probe.setting('etcdctl_path') !== undefined) return etcdctl.replace(/etcdctl$/, 'etcdutl');
  const path = await imagePrograms.find(probe, 'etcdutl');
  return path === undefined || endsWithProcess(path) ? 'etcdutl' : path;
}
