import { loadScript } from './load.ts';

/** Defines the shell function `own_pids`. No script may identify a process of the control plane by its name alone. */
export const OWN_PIDS = loadScript('own-pids');

/** Returns a shell expression for the ID of the node's own process of a program, or for nothing. It needs `OWN_PIDS`. */
export const ownPid = (program: string): string => `$(own_pids ${program} | head -n 1)`;
