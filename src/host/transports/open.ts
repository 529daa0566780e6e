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

/** A host of the platform `local` is a folder, whose programs come first. */
function inFolder({ etcdVars }: InventoryHost, options: SshOptions): SshOptions {
  const folder = etcdVars?.quorate_folder;
  if (folder === undefined) return options;
  const { environment } = options;
  return {
    ...options,
    environment: { ...environment, QUORATE_FOLDER: folder, PATH: `${folder}/bin:${environment.PATH}` },
  };
}
