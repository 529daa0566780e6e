import { loadScript, shellVariables } from './load.ts';
import { namedScript } from './named-script.ts';
import { OWN_PIDS } from './own-pids.ts';

/** The number of seconds for which `WATCH_LOAD` watches a host. */
export const WATCH_S = 3;

export const WATCH_LOAD = namedScript(
  'watch-load',
  shellVariables({ WATCH_S: String(WATCH_S) }) + OWN_PIDS + loadScript('watch-load'),
);
