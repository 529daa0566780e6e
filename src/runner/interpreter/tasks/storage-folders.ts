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
  const chosen = INPUTS.flatMap((input): StorageFolder[] => {
    const path = names.get(input);
    if (typeof path !== 'string' || !path.startsWith('/')) return [];
    if (play.params[input] !== path) return [{ path }];
    // A reinstallation would wipe a copy on the node's own disks.
    const isForReinstallation = input === 'copies_dir' && play.params.way === 'rsync';
    return [isForReinstallation ? { path, input, avoidedBy: '-e way=learner' } : { path, input }];
  });
  return [...chosen, ...shared];
}
