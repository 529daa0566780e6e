import { readFileSync } from 'node:fs';
import { shellQuote } from '../../core/manual-steps.ts';

/** Reads the shell script `NAME.sh` of this folder, without its comments. The build copies it beside the bundle. */
export const loadScript = (name: string): string =>
  readFileSync(new URL(`./${name}.sh`, import.meta.url), 'utf8').replace(/^ *#.*\n/gm, '');

/** Returns the assignments that give a script the constants which it shares with its parser. */
export const shellVariables = (constants: Readonly<Record<string, string>>): string =>
  Object.entries(constants)
    .map(([name, value]) => `${name}=${shellQuote(value)}\n`)
    .join('');

/** Defines the shell function `on_exit`, with which a script removes its temporary files however it ends. */
export const ON_EXIT = loadScript('on-exit');

/** Defines the shell filter `as_cri`, through which every script reads the log of a pod. */
export const AS_CRI = loadScript('pod-log');

/** Defines the shell functions that find the data files which a running etcd has lost. */
export const LOST_FILES = loadScript('lost-files');

/** Defines the shell function `coming_restarts`. */
export const COMING_RESTARTS = loadScript('coming-restarts');
