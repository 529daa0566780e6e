import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Release } from './release.ts';

/** What the types of custom modules refer to. Everything else is bundled in dist. */
const TYPES = 'typebox';

/** An npm package that installs without the internet, because it contains all that it depends on. */
export async function makeNpmPackage({ root, out, work }: Release): Promise<void> {
  const folder = join(work, 'npm');
  const about = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'));
  const { scripts: _scripts, devDependencies: _development, ...kept } = about;
  await mkdir(folder, { recursive: true });
  for (const name of about.files.filter((one: string) => !one.startsWith('!')))
    await cp(join(root, name), join(folder, name), { recursive: true });
  await cp(join(root, 'node_modules', TYPES), join(folder, 'node_modules', TYPES), { recursive: true });
  const dependencies = { [TYPES]: about.dependencies[TYPES] };
  const text = JSON.stringify({ ...kept, dependencies, bundleDependencies: [TYPES] }, undefined, 2);
  await writeFile(join(folder, 'package.json'), `${text}\n`);
  await execa('npm', ['pack', '--pack-destination', out], { cwd: folder });
}
