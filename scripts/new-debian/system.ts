// Makes a minimal Debian in a folder, with only git, Node and npm, and runs commands in it.
import { globSync } from 'node:fs';
import { chmod, cp, mkdir, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { debianSources } from '../../src/lab/image/etcd.ts';
import { containedArgv, reachOptions } from '../../src/lab/image/recipe.ts';
import { thisProcess } from '../../src/lab/machine.ts';
import { licenceOf } from '../release/node.ts';

/** A suite of Debian, with the version of npm as a range or tag of its registry. Its Node is that of this machine. */
export interface System {
  readonly suite: string;
  readonly npm: string;
}

/** The settings with which npm reaches its registry. */
const NPM_SETTINGS = ['registry', 'proxy', 'https-proxy', 'noproxy', 'cafile'];
const NPM_CA_FILE = '/usr/local/etc/npm-ca.pem';
const NPM_SETTINGS_FILE = '/usr/local/etc/npmrc';

/** The variables that are passed on to the commands inside. */
const INHERITED_VARIABLES = ['http_proxy', 'https_proxy', 'no_proxy', 'VITEST_MAX_WORKERS'];

export async function makeSystem(root: string, { suite, npm }: System): Promise<void> {
  if (thisProcess.hasSharedNode)
    throw new Error('the new system needs a Node without shared libraries: use one from nodejs.org');
  await bootstrap(root, suite);
  await cp(process.execPath, join(root, 'usr/local/bin/node'));
  await writeFile(join(root, 'usr/local/LICENSE'), await licenceOf(process.execPath, { arch: process.arch }));
  await unpackFromRegistry(`npm@${npm}`, join(root, 'usr/local/lib/node_modules/npm'));
  for (const name of ['npm', 'npx']) {
    const link = join(root, 'usr/local/bin', name);
    await symlink(`../lib/node_modules/npm/bin/${name}-cli.js`, link);
    await chmod(link, 0o755);
  }
  await copyNpmSettings(root);
}

async function bootstrap(root: string, suite: string): Promise<void> {
  const { stdout: dump } = await execa('apt-config', ['dump', '--format', '%F "%v";%n', 'Acquire']);
  const aptOptions = reachOptions(dump).map(option => `--aptopt=${option}`);
  const sources = `${root}.sources`;
  await writeFile(sources, await debianSources(suite, 'the new system', 'run this on Debian'));
  // Node links to libatomic.
  const options = ['--quiet', '--mode=root', '--format=directory', '--variant=minbase', '--include=git,libatomic1'];
  const [command = '', ...words] = containedArgv(['mmdebstrap', ...options, ...aptOptions, suite, root, sources]);
  await execa(command, words, { stdio: 'inherit' });
  await cp('/etc/hosts', join(root, 'etc/hosts'), { dereference: true });
}

async function unpackFromRegistry(spec: string, folder: string): Promise<void> {
  await mkdir(folder, { recursive: true });
  const { stdout: file } = await execa('npm', ['pack', '--loglevel=error', spec], { cwd: folder });
  await execa('tar', ['-xzf', file, '--strip-components=1', '--no-same-owner', '--exclude=package/share'], {
    cwd: folder,
  });
  await rm(join(folder, file));
}

async function copyNpmSettings(root: string): Promise<void> {
  const lines: string[] = [];
  for (const name of NPM_SETTINGS) {
    const { stdout: value } = await execa('npm', ['config', 'get', name]);
    if (value === '' || value === 'null') continue;
    if (name === 'cafile') await cp(value, join(root, NPM_CA_FILE), { dereference: true });
    lines.push(`${name}=${name === 'cafile' ? NPM_CA_FILE : value}\n`);
  }
  await writeFile(join(root, NPM_SETTINGS_FILE), lines.join(''));
}

/** Runs a script as root, and returns whether it has succeeded. Its mounts and processes end with it. */
export async function runInside(root: string, script: string): Promise<boolean> {
  const inherited = INHERITED_VARIABLES.filter(name => name in process.env).map(name => `${name}=${process.env[name]}`);
  const variables = ['HOME=/root', 'CI=true', `npm_config_globalconfig=${NPM_SETTINGS_FILE}`, ...inherited];
  const inside = ['env', ...variables, 'bash', '-eo', 'pipefail', '-c', script];
  const [program = '', ...words] = containedArgv(['sh', 'scripts/enter-root.sh', root, ...inside]);
  const { failed } = await execa(program, words, { stdio: ['ignore', 'inherit', 'inherit'], reject: false });
  return !failed;
}

/** Returns the services and sockets that a boot of this Debian would start because a package has enabled them. */
export function enabledServers(root: string): ReadonlySet<string> {
  const links = '{multi-user,sockets}.target.wants/*.{service,socket}';
  return new Set(globSync(links, { cwd: join(root, 'etc/systemd/system') }));
}
