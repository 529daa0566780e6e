// Finds etcd for the platform `local`. It uses the installed etcd, or unpacks the distribution's package, which does
// not need root.
import { mkdir, mkdtemp, readdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type Machine, mustRun } from '../machine.ts';
import { LabProblem } from '../problem.ts';

export interface EtcdPrograms {
  readonly etcd: string;
  readonly etcdctl: string;
}

const DEBIAN_PACKAGES = ['etcd-server', 'etcd-client'];

/** The command that installs etcd, for each package manager. */
const INSTALL_COMMANDS = {
  'apt-get': `sudo apt-get install ${DEBIAN_PACKAGES.join(' ')}`,
  dnf: 'sudo dnf install etcd',
  zypper: 'sudo zypper install etcd etcdctl',
  brew: 'brew install etcd',
};

/**
 * Finds etcd on the PATH, or unpacks its packages into `cache`. On failure, throws a LabProblem with the command that
 * installs etcd.
 */
export async function findEtcd(machine: Machine, cache: string): Promise<EtcdPrograms> {
  const [etcd, etcdctl] = await Promise.all([which(machine, 'etcd'), which(machine, 'etcdctl')]);
  if (etcd && etcdctl) return { etcd, etcdctl };
  const unpacked = { etcd: join(cache, 'usr/bin/etcd'), etcdctl: join(cache, 'usr/bin/etcdctl') };
  if (await which(machine, unpacked.etcd)) return unpacked;
  const why = (await which(machine, 'apt-get'))
    ? await unpack(machine, cache)
    : 'this machine has no apt-get to fetch them';
  if (why === undefined) return unpacked;
  for (const [manager, command] of Object.entries(INSTALL_COMMANDS))
    if (await which(machine, manager)) throw noEtcd(why, command);
  throw noEtcd(why, 'put etcd and etcdctl from https://github.com/etcd-io/etcd/releases on the PATH');
}

const noEtcd = (why: string, hint: string) =>
  new LabProblem('missing', `etcd and etcdctl are not on the PATH, and ${why}`, hint);

async function which(machine: Machine, program: string): Promise<string | undefined> {
  const { exitCode, stdout } = await machine.run(['/bin/sh', '-c', 'command -v -- "$1"', 'sh', program]);
  return exitCode === 0 && stdout.startsWith('/') ? stdout.trim() : undefined;
}

/**
 * Downloads and unpacks etcd's packages, and returns the reason if that fails. apt uses private package lists, because
 * a container has none and a laptop's may be outdated.
 */
async function unpack(machine: Machine, cache: string): Promise<string | undefined> {
  machine.say(`unpacking ${DEBIAN_PACKAGES.join(' and ')} in ${cache} (once, about 10 s)`);
  await mkdir(dirname(cache), { recursive: true });
  const work = await mkdtemp(`${cache}.partial-`);
  try {
    await mkdir(join(work, 'lists/partial'), { recursive: true });
    const own = [
      `Dir::State::Lists=${work}/lists`,
      `Dir::Cache=${work}`,
      'Acquire::Languages=none',
      'APT::Sandbox::User=root',
    ];
    const apt = ['env', `--chdir=${work}`, 'apt-get', '--quiet', ...own.flatMap(option => ['-o', option])];
    // Ignore errors here, because one source may fail and apt's hooks need root. The download shows whether the update
    // was sufficient.
    await machine.run([...apt, 'update'], { cancellable: true });
    await mustRun(machine, [...apt, 'download', ...DEBIAN_PACKAGES], { cancellable: true });
    for (const name of (await readdir(work)).filter(file => file.endsWith('.deb')))
      await mustRun(machine, ['dpkg-deb', '--extract', join(work, name), join(work, 'root')]);
    await rename(join(work, 'root'), cache);
    return undefined;
  } catch (error) {
    if (!(error instanceof LabProblem)) throw error;
    return `their packages could not be fetched: ${error.message
      .replace(/^.* ended with \d+: /, '')
      .split('\n')
      .at(-1)}`;
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}
