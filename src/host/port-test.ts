import type { ReadCommand, RunOptions } from '../core/host.ts';
import { PORT_OPEN, readCommand } from './read-command.ts';

/**
 * Keeps bash from reading the user's files, which can take seconds. Below sshd and dash, it would take itself for the
 * session's first shell, and read .bashrc again. Environment modules set BASH_ENV.
 */
const WITHOUT_STARTUP_FILES = { SHLVL: '1', BASH_ENV: '' };

export interface Address {
  readonly host: string;
  readonly port: string;
}

interface PortTestOptions extends Pick<RunOptions, 'timeoutMs'> {
  readonly script?: string;
}

/** Builds the command that connects to a port. It exits with 1 if that fails, and with 124 after `seconds`. */
export function portTest(
  { host, port }: Address,
  seconds: number,
  { script = PORT_OPEN, ...options }: PortTestOptions = {},
): ReadCommand {
  const argv = ['timeout', String(seconds), 'bash', '-c', script, 'port', host, port];
  return readCommand(argv, { ...options, environment: WITHOUT_STARTUP_FILES });
}
