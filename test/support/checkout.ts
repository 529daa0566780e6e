// Copies of this checkout, for the tests of `npm start` and of the installation.
import { cp, mkdir, mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { projectRoot } from './lab.ts';
import { copyNode } from './reachable-program.ts';
import { SYSTEM_PATH } from './system-path.ts';

export const { scripts } = JSON.parse(await readFile(join(projectRoot, 'package.json'), 'utf8'));

/** Makes a home folder with a copy of the built checkout. */
export async function homeWithCheckout(): Promise<string> {
  const home = await mkdtemp('/tmp/quorate-test-demo-');
  const copy = join(home, 'quorate');
  const filter = (path: string): boolean => !path.endsWith('dist/compiled');
  for (const name of ['src', 'scripts', 'playbooks', 'bin', 'package.json', 'package-lock.json', 'dist'])
    await cp(join(projectRoot, name), join(copy, name), { recursive: true, filter });
  for (const folder of [join(copy, 'node_modules'), join(home, 'bin')]) await mkdir(folder);
  copyNode(join(home, 'bin/node'));
  await writeFile(join(copy, 'node_modules/.package-lock.json'), '');
  return home;
}

/** The options of execa for a command in that copy. */
export const optionsIn = (home: string) =>
  ({
    cwd: join(home, 'quorate'),
    env: { HOME: home, TMPDIR: home, PATH: `${home}/bin:${SYSTEM_PATH}`, http_proxy: process.env.http_proxy },
    extendEnv: false,
    reject: false,
    all: true,
    stdin: 'ignore',
  }) as const;

/** npm's variables for scripts. With the log level of `npm run --silent`, a nested npm would not even print its errors. */
const SET_BY_NPM = /^(npm_(?!config_)|npm_config_local_prefix|npm_config_loglevel|NODE$)/;

/** The environment from before `npm test`, without the checkout's programs and npm's variables. */
const env = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !SET_BY_NPM.test(name))),
  npm_config_prefer_offline: 'true',
  npm_config_audit: 'false',
  PATH: (process.env.PATH ?? '')
    .split(':')
    .filter(entry => !entry.includes('node_modules'))
    .join(':'),
};

/** Runs commands in a folder, with the machine's own Node and npm. */
export const inFolder = (cwd: string) => execa({ cwd, env, extendEnv: false, stdin: 'ignore', all: true });

/** Makes a git repository in `clone` that has the files of this checkout, with the changes that are not committed yet. */
export async function commitCheckout(clone: string): Promise<void> {
  const list = async (...words: string[]) => (await inFolder(projectRoot)`git ls-files -z ${words}`).stdout.split('\0');
  const deleted = new Set(await list('--deleted'));
  for (const file of await list('--cached', '--others', '--exclude-standard'))
    if (!deleted.has(file)) await cp(join(projectRoot, file), join(clone, file), { verbatimSymlinks: true });
  await inFolder(clone)`git init --quiet`;
  await inFolder(clone)`git add --all`;
  await inFolder(clone)`git -c user.name=test -c user.email=test@localhost commit --quiet --no-gpg-sign --message all`;
}
