// A simulated HPC site: a head node, gateways and hundreds of nodes. Each host has its own network namespace, name, /run and sshd;
// all share the other files of this machine. No packet can leave the site.
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { SSHD, sshdHelperSettings } from '../../scripts/unpacked.ts';
import { usersWithSshd } from './sshd.ts';

/** True if this machine cannot start a site. */
export const siteMissing = process.getuid?.() !== 0 || ![SSHD, '/usr/bin/clush'].every(existsSync);

export interface Site extends AsyncDisposable {
  /** The working directory on the head node, with `inventory` and `topology.conf`. */
  readonly folder: string;
  readonly nodes: readonly string[];
  readonly gateways: readonly string[];
  /** The command line that runs `argv` on the head node; it may begin with `NAME=value`. */
  onHead(argv: readonly string[]): readonly [string, ...string[]];
  /** Runs a shell script on the head node. Throws if it fails. */
  shell(script: string): Promise<string>;
  /** The path on this machine of the host's `/run/NAME`. */
  fileOf(host: string, name: string): string;
}

/** Starts `node001`… and `gw1`…; every gateway leads to all nodes. */
export async function startSite(size: { readonly nodes: number; readonly gateways: number }): Promise<Site> {
  // In memory, as /run is.
  const folder = await mkdtemp('/dev/shm/quorate-site-');
  const nodes = Array.from({ length: size.nodes }, (_, i) => `node${String(i + 1).padStart(3, '0')}`);
  const gateways = Array.from({ length: size.gateways }, (_, i) => `gw${i + 1}`);
  await writeConfiguration({ folder, nodes, gateways });
  const namespaces = ['--net', '--mount', '--uts', '--pid'];
  const script = join(import.meta.dirname, 'site.sh');
  const head = execa('unshare', [...namespaces, '--kill-child', '--mount-proc', 'sh', script, folder, SSHD]);
  await Promise.race([once(head.stdout, 'data'), head]);
  const own = `/proc/${head.pid}/ns`;
  const onHead: Site['onHead'] = argv => [
    'nsenter',
    ...[`--target=${head.pid}`, '--net', '--mount', '--uts', `--pid=${own}/pid_for_children`],
    ...['env', `--chdir=${folder}`, `HOME=${folder}`, `CLUSTERSHELL_CFGDIR=${folder}`, ...argv],
  ];
  return {
    ...{ folder, nodes, gateways, onHead },
    async shell(text) {
      const [program, ...args] = onHead(['sh', '-ec', text]);
      return (await execa(program, args, { stdin: 'ignore' })).stdout;
    },
    fileOf: (host, name) => join(folder, 'run', host, name),
    async [Symbol.asyncDispose]() {
      head.stdin.end();
      await head;
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/** The folder is root's home on all hosts, so that neither the keys nor the profile of this machine's root are used. */
async function writeConfiguration({ folder, nodes, gateways }: Pick<Site, 'folder' | 'nodes' | 'gateways'>) {
  const key = join(folder, '.ssh/id_ed25519');
  await mkdir(join(folder, '.ssh'));
  await execa('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key]);
  const publicKey = await readFile(`${key}.pub`, 'utf8');
  const users = usersWithSshd();
  const hosts = [...gateways, ...nodes];
  const addressOf = (name: string) =>
    `10.200.${Math.floor(hosts.indexOf(name) / 250)}.${(hosts.indexOf(name) % 250) + 1}`;
  const files = {
    '.ssh/authorized_keys': [publicKey],
    '.ssh/known_hosts': [`* ${publicKey}`],
    passwd: [users.replace(/^root:.*/m, `root:*:0:0:root:${folder}:/bin/bash`).trimEnd()],
    hosts: ['127.0.0.1 localhost head', ...hosts.map(name => `${addressOf(name)} ${name}`)],
    sshd_config: [
      `HostKey ${key}`,
      'StrictModes no',
      'UsePAM no',
      'Subsystem sftp internal-sftp',
      ...sshdHelperSettings(),
    ],
    // With addresses, as the inventory from BCM has them.
    inventory: nodes.map(name => `${name} ansible_host=${addressOf(name)}`),
    'topology.conf': ['[routes]', `head: ${gateways.join()}`, `${gateways.join()}: ${nodes.join()}`],
  };
  for (const [name, lines] of Object.entries(files)) await writeFile(join(folder, name), `${lines.join('\n')}\n`);
}
