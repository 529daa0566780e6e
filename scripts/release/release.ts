import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';

/** What all parts of a release have in common. */
export interface Release {
  /** The checkout, built. */
  readonly root: string;
  /** The folder in which what is published is collected. */
  readonly out: string;
  /** A folder for everything else, which is removed at the end. */
  readonly work: string;
  readonly version: string;
  /** The time of all files, in seconds since 1970, so that the same commit gives the same bytes. */
  readonly epoch: string;
  /** The folder with the Node project's own archives, if the running Node is not to be packed. */
  readonly nodeArchives?: string | undefined;
}

/** A kind of machine, by the names that Node, the kernel and Debian have for it. */
export interface Target {
  readonly arch: 'x64' | 'arm64';
  readonly machine: 'x86_64' | 'aarch64';
  readonly debian: 'amd64' | 'arm64';
}

export const targets: readonly Target[] = [
  { arch: 'x64', machine: 'x86_64', debian: 'amd64' },
  { arch: 'arm64', machine: 'aarch64', debian: 'arm64' },
];

/** Returns the time of the commit. A source archive has no history, but git has given its files that time. */
export async function sourceEpoch(root: string): Promise<string> {
  if (existsSync(join(root, '.git'))) {
    const { failed, stdout } = await execa('git', ['log', '-1', '--format=%ct'], { cwd: root, reject: false });
    if (!failed) return stdout;
  }
  console.error('release: git knows no commit here, so the files get the time of package.json');
  const { mtimeMs } = await stat(join(root, 'package.json'));
  return `${Math.floor(mtimeMs / 1000)}`;
}

/** Gives all files below a folder the time of the release. */
export async function setTimes({ epoch }: Release, folder: string): Promise<void> {
  await execa('find', [folder, '-exec', 'touch', '--no-dereference', `--date=@${epoch}`, '{}', '+']);
}

export async function sha256Of(path: string): Promise<string> {
  return createHash('sha256')
    .update(await readFile(path))
    .digest('hex');
}

export const SUMS = 'SHA256SUMS';

/** The checksums of files in a folder, as `sha256sum` writes them. */
export async function checksumList(folder: string, files: readonly string[]): Promise<string> {
  const lines = await Promise.all(files.map(async file => `${await sha256Of(join(folder, file))}  ${file}\n`));
  return lines.join('');
}
