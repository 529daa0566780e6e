import { connect } from 'node:net';
import { execa } from 'execa';
import type { InventoryHost } from '../../core/inventory.ts';
import type { SshOptions } from './ssh.ts';

const SSH_PORT = 22;
/** TCP repeats a lost packet after one second. */
const LIMIT_MS = 1500;

/**
 * False if nothing at the host's address takes TCP connections for ssh. Tells a host that is off or cut off from one that is only
 * slow, long before ssh gives up. True where ssh itself would connect elsewhere, through a proxy for example.
 */
export async function takesSshConnections(
  host: InventoryHost,
  { environment, sshArgs = [] }: Pick<SshOptions, 'environment' | 'sshArgs'>,
): Promise<boolean> {
  const { address, port = SSH_PORT, connection } = host;
  if (connection === 'local' || (await isOpen(address, port))) return true;
  const { stdout } = await execa('ssh', [...sshArgs, '-G', '-p', String(port), '--', address], {
    stdin: 'ignore',
    reject: false,
    extendEnv: false,
    env: { ...environment },
  });
  const settings = stdout.split('\n');
  return !settings.includes(`hostname ${address}`) || settings.some(line => /^proxy(jump|command) /.test(line));
}

function isOpen(host: string, port: number): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const socket = connect({ host, port, timeout: LIMIT_MS });
  socket.on('connect', () => resolve(true));
  socket.on('error', () => resolve(false));
  socket.on('timeout', () => resolve(false));
  return promise.finally(() => socket.destroy());
}
