// The scripts that take a snapshot. Each is described at the top of its file.
import { SNAPSHOT_SUMS } from '../read-command.ts';
import { loadScript, shellVariables } from './load.ts';
import { namedScript } from './named-script.ts';
import { ON_EXIT } from './on-exit.ts';
import { CHECK_ROOM } from './snapshots.ts';

/** The storage that BCM's head nodes share with the nodes. It need not be in /etc/fstab. */
const SHARED_STORAGE = '/cm/shared';

const HELPERS = `${shellVariables({ SHARED_STORAGE })}${CHECK_ROOM}${ON_EXIT}sums() {\n${SNAPSHOT_SUMS}\n}\n`;

export const SAVE_SNAPSHOT = namedScript('save-snapshot', HELPERS + loadScript('save-snapshot'));
export const COPY_DATABASE = namedScript('copy-database');
