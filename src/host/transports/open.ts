import type { InventoryHost } from '../../core/inventory.ts';
import type { Connection } from '../../core/transport.ts';
import { openLocal } from './local.ts';
import { openSsh, type SshOptions } from './ssh.ts';

/** Connects to an inventory host using its connection type. Throws `Unreachable`. */
export function openConnection(host: InventoryHost, run: string, options: SshOptions): Promise<Connection> {
  switch (host.connection) {
    case 'local':
      return openLocal(host, run, inFolder(host, options));
    case 'ssh':
      return openSsh(host, run, options);
  }
}

/** On the `local` platform, a host is a folder. This puts the folder's `bin` first on the PATH. */
function inFolder({ etcdVars }: InventoryHost, options: SshOptions): SshOptions {
  const folder = etcdVars?.quorate_folder;
  if (folder === undefined) return options;
  const { environment } = options;
  return {
    ...options,
    environment: { ...environment, QUORATE_FOLDER: folder, PATH: `${folder}/bin:${environment.PATH}` },
  };
}
