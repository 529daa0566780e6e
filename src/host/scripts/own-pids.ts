import { loadScript } from './load.ts';
import { namedScript } from './named-script.ts';

/** Defines the shell function `own_pids`. No script may identify a process of the control plane by its name alone. */
export const OWN_PIDS = loadScript('own-pids');

/** Returns a shell expression for the ID of the node's own process of a program, or for nothing. It needs `OWN_PIDS`. */
export const ownPid = (program: string): string => `$(own_pids ${program} | head -n 1)`;

/** Prints the IDs of the node's own processes of the program `$1`. */
export const LIST_OWN_PIDS = namedScript('list-own-pids', `${OWN_PIDS}own_pids "$1"`);

/** Like `LIST_OWN_PIDS`, but includes containers that have a network of their own and belong to no pod. */
export const LIST_PIDS_OUTSIDE_PODS = namedScript('list-pids-outside-pods', `${OWN_PIDS}pids_outside_pods "$1"`);

export const SIGNAL_OWN_PROCESS = namedScript(
  'signal-own-process',
  `${OWN_PIDS}own_pids "$1" | grep -qxF "$2" && kill "-$3" "$2"`,
);

/** Returns the command that signals a process. It fails if that ID no longer belongs to the node's own `program`. */
export const signalArgv = (program: string, pid: number, signal: 'TERM' | 'KILL'): readonly string[] => [
  'sh',
  '-c',
  SIGNAL_OWN_PROCESS,
  'signal',
  program,
  String(pid),
  signal,
];
