import { parseAnsibleBoolean } from '../../core/ansible/connection-vars.ts';
import type { Probe, TaskHost } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import type { Json } from '../../core/value.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import type { ModuleInvocation } from './work.ts';

type Params = Readonly<Record<string, Json>>;

const MODULE = 'ansible.posix.synchronize';

/**
 * Prepares `synchronize` as Ansible does. rsync runs on this machine or the delegate, and connects to the task's host
 * by ssh. `become` applies only on the task's host.
 */
export async function synchronize(
  { mode = 'push', use_ssh_args: usesSshArgs = false, ...given }: Params,
  { name, taskHost, localPath, setting }: Probe,
): Promise<ModuleInvocation> {
  const [here, there] = mode === 'pull' ? ['dest', 'src'] : ['src', 'dest'];
  const pathHere = (parameter: string) => {
    const path = String(given[parameter]);
    // A colon marks a remote path.
    return { [parameter]: path.includes(':') ? path : localPath(path) };
  };
  const program = setting('ansible_rsync_path');
  const params = {
    ...given,
    ...pathHere(here),
    mode,
    ...(program === undefined ? {} : { _local_rsync_path: program }),
  };
  const isOneHost = taskHost?.isDelegated ? name === taskHost.name : taskHost?.connection === 'local';
  if (!taskHost || isOneHost) return { module: MODULE, params: { ...params, ...pathHere(there) } };
  const path = String(given[there]);
  return {
    module: MODULE,
    on: taskHost.isDelegated ? name : 'localhost',
    params: {
      ...connectionParams(taskHost),
      ...(parseAnsibleBoolean(usesSshArgs) && sshArgsOf(taskHost) !== '' ? { _ssh_args: sshArgsOf(taskHost) } : {}),
      ...params,
      [there]: path.includes('://') ? path : `${targetOf(taskHost, given.set_remote_user)}:${path}`,
    },
  };
}

/** Returns the default connection parameters, which the task can override. */
function connectionParams({ connection, port, identityFile, become, isDelegated, checksHostKey }: TaskHost): Params {
  return {
    // The host key can be verified, because this machine is already connected to the host.
    ...(isDelegated || checksHostKey === false ? {} : { verify_host: true }),
    // The module replaces `localhost` by the address from which it is connected.
    ...withoutUndefined({
      _substitute_controller: connection === 'local' ? true : undefined,
      dest_port: port,
      private_key: identityFile,
      rsync_path: become ? `sudo -n -u ${become.user} rsync` : undefined,
    }),
  };
}

const sshArgsOf = ({ sshArgs = [], sshCommonArgs = [], sshExtraArgs = [] }: TaskHost): string =>
  shellCommand([...sshArgs, ...sshCommonArgs, ...sshExtraArgs]);

function targetOf({ connection, address, user }: TaskHost, setsUser: Json = true): string {
  if (connection === 'local') return 'localhost';
  const host = address.includes(':') ? `[${address}]` : address;
  const hasUser = user !== undefined && !/^(?:false|no|off|n|f|0)$/i.test(String(setsUser));
  return hasUser ? `${user}@${host}` : host;
}
