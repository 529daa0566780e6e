import { lstat, mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { type Release, setTimes, type Target } from './release.ts';
import { makePackageRoot } from './tree.ts';

export const SUMMARY = 'Playbooks that change an etcd cluster under Bright Cluster Manager';

/** Compiled code depends on the processor, so it is made where the package is installed (src/entry/load-bundle.ts). */
export const AFTER_INSTALL = 'sh /usr/lib/quorate/dist/precompile.sh; exit 0';
export const BEFORE_REMOVAL = 'rm -rf /usr/lib/quorate/dist/compiled';

/** Adds up the sizes of the files. The blocks that `du` counts can differ between two builds of one commit. */
async function installedKib(tree: string): Promise<number> {
  const entries = await Promise.all((await readdir(tree, { recursive: true })).map(path => lstat(join(tree, path))));
  return entries.reduce((sum, entry) => sum + (entry.isFile() ? Math.ceil(entry.size / 1024) : 1), 0);
}

export async function makeDeb(release: Release, target: Target, tree: string): Promise<void> {
  const folder = await makePackageRoot(release, target, tree, 'deb');
  const control = {
    Package: 'quorate',
    Version: release.version,
    Architecture: target.debian,
    Maintainer: 'The quorate authors <quorate@localhost>',
    'Installed-Size': `${await installedKib(tree)}`,
    Depends: 'libc6 (>= 2.28), libstdc++6, openssh-client',
    Recommends: 'rsync',
    Section: 'admin',
    Priority: 'optional',
    Description: SUMMARY,
  };
  await mkdir(join(folder, 'DEBIAN'));
  const lines = Object.entries(control).map(([field, value]) => `${field}: ${value}\n`);
  await writeFile(join(folder, 'DEBIAN/control'), lines.join(''), { mode: 0o644 });
  for (const [name, script] of Object.entries({ postinst: AFTER_INSTALL, prerm: BEFORE_REMOVAL }))
    await writeFile(join(folder, 'DEBIAN', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  await setTimes(release, folder);
  const path = join(release.out, `quorate_${release.version}_${target.debian}.deb`);
  // Older systems unpack gzip too.
  await execa('dpkg-deb', ['--root-owner-group', '-Zgzip', '-z6', '--build', folder, path], {
    env: { SOURCE_DATE_EPOCH: release.epoch },
  });
}
