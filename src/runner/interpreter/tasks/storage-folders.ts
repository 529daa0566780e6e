import { isShippedStep } from '../../../core/event.ts';
import type { StorageFolder } from '../../../host/storage.ts';
import type { Execution } from './execution.ts';

/** The inputs of the shipped playbooks that name directories on shared storage. */
const INPUTS = ['backup_dir', 'copies_dir'];

/**
 * Returns the directories that are watched while the task's commands use them. A user's general task, such as `command`,
 * has only the limits that the user sets.
 */
export function storageFolders({ task, where, names, play, pass }: Execution): readonly StorageFolder[] {
  const { sharedStorage } = pass.connections.platform;
  const shared = sharedStorage === undefined ? [] : [{ path: sharedStorage }];
  if (!isShippedStep(where)) return /^(etcd_|rsync_dir$)/.test(task.module.name) ? shared : [];
  const chosen = INPUTS.flatMap(input => {
    const path = names.get(input);
    if (typeof path !== 'string' || !path.startsWith('/')) return [];
    return [play.params[input] === path ? { path, input } : { path }];
  });
  return [...chosen, ...shared];
}
