import { shellCommand } from '../core/manual-steps.ts';

/** Returns root's environment for a command in a host. Only the terminal type is taken from the caller. */
function hostEnvironment(terminal: string | undefined): string[] {
  return [
    'HOME=/root',
    'USER=root',
    'LOGNAME=root',
    'SHELL=/bin/bash',
    'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
    'LANG=C.UTF-8',
    ...(terminal === undefined ? [] : [`TERM=${terminal}`]),
  ];
}

/**
 * Returns a command that runs `argv` in the host whose init process is `leader`, and that dies with its caller. With
 * `terminal`, it allocates a terminal inside the host, because the caller's has no device name there.
 */
export function inHostArgv(leader: number, argv: readonly string[], terminal?: string): string[] {
  const program =
    terminal === undefined ? argv : ['script', '--quiet', '--return', '--command', shellCommand(argv), '/dev/null'];
  return [
    'nsenter',
    `--target=${leader}`,
    '--mount',
    '--uts',
    '--ipc',
    '--net',
    '--pid',
    '--no-fork',
    '--',
    // nsenter would search the caller's PATH, whose folders need not exist in the host.
    '/usr/bin/env',
    '--ignore-environment',
    '--chdir=/root',
    ...hostEnvironment(terminal),
    // A timeout without a limit forks and waits in nsenter's place. A shutdown briefly stops all processes of the host.
    // nsenter would then stop itself and never reap its child, and the host cannot end until that child is reaped.
    'timeout',
    '--foreground',
    '0',
    'setpriv',
    '--pdeathsig',
    'TERM',
    '--',
    ...program,
  ];
}
