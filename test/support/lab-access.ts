// For programs of this machine that connect to the hosts of a practice cluster.
import { chmod, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { execa } from 'execa';

export interface LabAccess {
  /** The prefix that runs a command in the lab's network namespace. */
  readonly inNetwork: readonly string[];
  /** With an `ssh` that has the key, the known hosts and the key exchange of the lab's head node. */
  readonly PATH: string;
}

/** `folder` receives the key, and `ssh`. */
export async function accessLab(lab: string, folder: string): Promise<LabAccess> {
  const [key, known] = await Promise.all(
    ['id_ed25519', 'known_hosts'].map(async name => {
      const words = ['lab', 'exec', '--name', lab, 'headnode', '--', 'cat', `/root/.ssh/${name}`];
      const { stdout } = await execa(resolve('bin/quorate'), words);
      await writeFile(join(folder, name), `${stdout}\n`, { mode: 0o600 });
      return join(folder, name);
    }),
  );
  const options = `-i ${key} -o UserKnownHostsFile=${known} -o KexAlgorithms=curve25519-sha256`;
  await writeFile(join(folder, 'ssh'), `#!/bin/sh\nexec /usr/bin/ssh ${options} "$@"\n`);
  await chmod(join(folder, 'ssh'), 0o755);
  return { inNetwork: ['ip', 'netns', 'exec', `quorate.${lab}.headnode`], PATH: `${folder}:${process.env.PATH}` };
}

/** A line of an inventory for `node001` and the like. */
export const inventoryLine = (node: string): string => `${node} ansible_host=10.141.0.${Number(node.slice(-3))}\n`;
