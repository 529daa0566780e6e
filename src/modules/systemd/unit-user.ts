import type { Probe } from '../../core/host.ts';
import type { Change } from '../../core/module.ts';
import { readCommand } from '../../host/read-command.ts';

/** A change, and the command that makes it. */
export interface SetupCommand {
  readonly change: Change;
  readonly command: readonly string[];
}

/** Returns the command that creates etcd's system user, if the host lacks it. */
export async function userSteps(probe: Probe, user: string | undefined): Promise<readonly SetupCommand[]> {
  if (user === undefined || (await probe.read(readCommand(['id', '-u', '--', user]))).code === 0) return [];
  const command = ['useradd', '--system', '--user-group', '--no-create-home', '--shell', '/sbin/nologin', '--', user];
  return [{ change: { what: `user ${user}`, before: 'absent', after: 'a system user' }, command }];
}
