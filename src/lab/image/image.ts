import { mkdir, readdir, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type Machine, mustRun } from '../machine.ts';
import { LabProblem } from '../problem.ts';
import { makeOnce } from './cache.ts';
import { type ImageChange, imageChanges } from './files.ts';
import { containedArgv, mmdebstrapArgv, reachOptions, recipeHash, sourcesOfSuite } from './recipe.ts';

/** The read-only root file system that all hosts share as their lower layer. */
export interface Image {
  readonly root: string;
  /** The version of etcd, such as `3.4.23`. */
  readonly etcdVersion: string;
  /** The directory whose bin/ holds etcd's programs, if they differ from the image's. */
  readonly etcdPrograms?: string | undefined;
}

interface Contents {
  readonly suite: string;
  readonly morePackages: readonly string[];
}

/** Builds the image unless it already exists. All labs with the same packages share it. */
export async function ensureImage(machine: Machine, lab: string, morePackages: readonly string[] = []): Promise<Image> {
  const suite = await debianSuite();
  const directory = join(machine.cacheDir, `image-${recipeHash(suite, morePackages)}`);
  await makeOnce(machine, directory, partial => build(machine, lab, { suite, morePackages }, partial));
  const { etcdVersion }: { etcdVersion: string } = JSON.parse(await readFile(join(directory, 'image.json'), 'utf8'));
  return { root: join(directory, 'root'), etcdVersion };
}

async function build(machine: Machine, lab: string, contents: Contents, directory: string): Promise<void> {
  const { suite } = contents;
  machine.say(`making the hosts’ image from Debian ${suite} (once, about 40 s)`);
  const root = join(directory, 'root');
  const sources = sourcesOfSuite(await aptSources(), suite);
  if (sources.length === 0) throw new LabProblem('missing', `no apt source of this machine names the suite ${suite}`);
  const aptOptions = reachOptions(
    await mustRun(machine, ['apt-config', 'dump', '--format', '%F "%v";%n', 'Acquire'], { lab }),
  );
  const argv = containedArgv(mmdebstrapArgv({ ...contents, target: root, sources, aptOptions }));
  await mustRun(machine, argv, { lab, cancellable: true });
  const version = await mustRun(machine, ['chroot', root, '/usr/bin/etcd', '--version'], { lab });
  const etcdVersion = /etcd Version: (\S+)/.exec(version)?.[1];
  if (etcdVersion === undefined) throw new LabProblem('failed', 'the image’s etcd does not say its version');
  for (const change of imageChanges(etcdVersion)) await apply(root, change);
  await writeFile(join(directory, 'image.json'), `${JSON.stringify({ etcdVersion, suite })}\n`);
}

async function apply(root: string, change: ImageChange): Promise<void> {
  if ('write' in change) {
    await mkdir(dirname(join(root, change.write)), { recursive: true });
    await writeFile(join(root, change.write), change.text, { mode: change.mode ?? 0o644 });
  } else if ('link' in change) {
    await mkdir(dirname(join(root, change.link)), { recursive: true });
    await rm(join(root, change.link), { force: true });
    await symlink(change.to, join(root, change.link));
  } else if ('directory' in change) {
    await mkdir(join(root, change.directory), { recursive: true, mode: change.mode ?? 0o755 });
  } else if ('move' in change) {
    await rename(join(root, change.move), join(root, change.to));
  } else {
    await rm(join(root, change.remove), { recursive: true, force: true });
  }
}

export async function debianSuite(): Promise<string> {
  const text = await readFile('/etc/os-release', 'utf8').catch(() => '');
  const suite = /^VERSION_CODENAME="?([a-z]+)"?$/m.exec(text)?.[1];
  if (suite === undefined) throw new LabProblem('missing', '/etc/os-release names no VERSION_CODENAME');
  return suite;
}

export async function aptSources(): Promise<{ path: string; text: string }[]> {
  const parts = '/etc/apt/sources.list.d';
  const names = (await readdir(parts).catch(() => [])).filter(name => /\.(list|sources)$/.test(name)).sort();
  const paths = ['/etc/apt/sources.list', ...names.map(name => join(parts, name))];
  const files = await Promise.all(
    paths.map(async path => ({ path, text: await readFile(path, 'utf8').catch(() => '') })),
  );
  return files.filter(file => file.text !== '');
}
