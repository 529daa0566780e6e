import { connect } from 'node:net';
import { execa } from 'execa';
import type { InventoryHost } from '../../core/inventory.ts';
import type { SshOptions } from './ssh.ts';

const SSH_PORT = 22;
/** The timeout allows for one lost packet, which TCP retransmits after a second. */
const LIMIT_MS = 1500;

/**
 * Checks whether the host's ssh port accepts TCP connections. This distinguishes an unreachable host from a slow one
 * long before ssh gives up. Also returns true if ssh would connect elsewhere, such as through a proxy.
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
