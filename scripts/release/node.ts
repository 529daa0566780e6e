// The Node of a release: the npm package that package-lock.json pins, or the Node project's own archive of the same version.
import { hash } from 'node:crypto';
import { cp, mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { type Release, sha256Of, type Target } from './release.ts';

interface Pinned {
  readonly name: string;
  readonly version: string;
  readonly integrity: string;
}

/** An archive as nodejs.org publishes it. */
export interface NodeArchive {
  readonly path: string;
  readonly url: string;
  readonly version: string;
  readonly sha256: string;
}

async function pinnedNode({ root }: Release, { arch }: Target): Promise<Pinned> {
  const name = `node-linux-${arch}`;
  const lock = JSON.parse(await readFile(join(root, 'package-lock.json'), 'utf8'));
  return { name, ...lock.packages[`node_modules/${name}`] };
}

/** The archive that `--node` gives for a kind of machine, checked against the list beside it; undefined without `--node`. */
export async function nodeArchive(release: Release, target: Target): Promise<NodeArchive | undefined> {
  const { nodeArchives: folder } = release;
  if (folder === undefined) return undefined;
  const { version } = await pinnedNode(release, target);
  const name = `node-v${version}-linux-${target.arch}.tar.gz`;
  const site = `https://nodejs.org/dist/v${version}`;
  const missing = (file: string) => (): never => {
    throw new Error(`${join(folder, file)} can't be read\n  → download ${site}/${file}`);
  };
  const path = join(folder, name);
  const sha256 = await sha256Of(path).catch(missing(name));
  const sums = await readFile(join(folder, 'SHASUMS256.txt'), 'utf8').catch(missing('SHASUMS256.txt'));
  if (!sums.split(/\r?\n/).includes(`${sha256}  ${name}`))
    throw new Error(`${path} does not have the checksum in SHASUMS256.txt\n  → download both again from ${site}/`);
  return { path, url: `${site}/${name}`, version, sha256 };
}

/** Finds a missing or damaged archive before the work begins. */
export async function checkNodeArchives(release: Release, chosen: readonly Target[]): Promise<void> {
  for (const target of chosen) await nodeArchive(release, target);
}

/** Puts Node and its licence where bin/quorate looks for it. */
export async function addNode(release: Release, target: Target, tree: string): Promise<void> {
  const pinned = await pinnedNode(release, target);
  const folder = join(release.work, 'node', target.arch);
  await mkdir(folder, { recursive: true });
  const archive = (await nodeArchive(release, target))?.path ?? (await download(pinned, folder));
  await execa('tar', ['-xzf', archive, '-C', folder, '--strip-components=1']);
  for (const file of ['bin/node', 'LICENSE'])
    await cp(join(folder, file), join(tree, 'node_modules', pinned.name, file));
}

async function download({ name, version, integrity }: Pinned, folder: string): Promise<string> {
  // The output of `npm pack --json` differs between versions of npm, so the file itself is checked.
  await execa('npm', ['pack', `${name}@${version}`, '--pack-destination', folder]);
  const archive = join(folder, `${name}-${version}.tgz`);
  if (`sha512-${hash('sha512', await readFile(archive), 'base64')}` !== integrity)
    throw new Error(`${name}@${version} is not what package-lock.json pins`);
  return archive;
}
