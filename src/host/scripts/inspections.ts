// The scripts that look for what has changed on a host, or would keep etcd from starting. Each is described at the top of
// its file.
import { COMING_RESTARTS, LOST_FILES, loadScript } from './load.ts';
import { namedScript } from './named-script.ts';

export const CHANGED_SINCE_START = namedScript('changed-since-start');
export const INSPECT_START = namedScript('inspect-start', LOST_FILES + loadScript('inspect-start'));
export const LIST_RESTARTS = namedScript('list-restarts', `${COMING_RESTARTS}coming_restarts "$1"`);
export const LIST_SURROUNDINGS = namedScript('list-surroundings');
export const LOOK_CLOSER = namedScript('look-closer');
