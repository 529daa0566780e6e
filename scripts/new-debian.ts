// `npm run test:new-debian`: runs the README's two commands in a clone of the present commit, in a new Debian that has only git,
// and this machine's Node and npm. It finds the undeclared needs that a PATH cannot, such as Python's modules and absolute paths.
import { globSync } from 'node:fs';
import { cp, mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { aptSources, debianSuite } from '../src/lab/image/image.ts';
import { containedArgv, reachOptions, sourcesOfSuite } from '../src/lab/image/recipe.ts';
import { installPrograms } from './install.ts';

/** Below root's home, which other users cannot enter. */
const CLONE = '/root/quorate';
const COMMANDS = ['npm start', 'npm test'];
/** The settings with which npm reaches its registry. */
const NPM_SETTINGS = ['registry', 'proxy', 'https-proxy', 'noproxy'];

/** The paths of the Node and the npm that have started this script, which itself runs on the Node of node_modules. */
interface Caller {
  readonly node: string;
  readonly npm: string;
}

async function makeDebian(root: string): Promise<void> {
  const suite = await debianSuite();
  const { stdout: dump } = await execa('apt-config', ['dump', '--format', '%F "%v";%n', 'Acquire']);
  const aptOptions = reachOptions(dump).map(option => `--aptopt=${option}`);
  const sources = sourcesOfSuite(await aptSources(), suite);
  const options = ['--quiet', '--mode=root', '--format=directory', '--variant=minbase', '--include=git', ...aptOptions];
  const [command = '', ...words] = containedArgv(['mmdebstrap', ...options, suite, root, ...sources]);
  await execa(command, words, { stdio: 'inherit' });
  await cp('/etc/hosts', join(root, 'etc/hosts'), { dereference: true });
}

async function copyNodeAndNpm(root: string, { node, npm }: Caller): Promise<void> {
  await cp(node, join(root, 'usr/local/bin/node'), { dereference: true });
  const npmFolder = dirname(dirname(await realpath(npm)));
  await cp(npmFolder, join(root, 'usr/local/lib/node_modules/npm'), { recursive: true, dereference: true });
  await symlink('../lib/node_modules/npm/bin/npm-cli.js', join(root, 'usr/local/bin/npm'));
}

/** Asks the caller's npm with the caller's Node, because npm finds its global settings by the place of Node. */
async function copyNpmSettings(root: string, { node, npm }: Caller): Promise<void> {
  const lines: string[] = [];
  for (const name of [...NPM_SETTINGS, 'cafile']) {
    const { stdout: value } = await execa(node, [npm, 'config', 'get', name]);
    if (value === '' || value === 'null') continue;
    if (name === 'cafile') await cp(value, join(root, 'root/npm-ca.pem'), { dereference: true });
    lines.push(`${name}=${name === 'cafile' ? '/root/npm-ca.pem' : value}\n`);
  }
  await writeFile(join(root, 'root/.npmrc'), lines.join(''));
}

/** Runs a command in the clone. Its mounts and processes, the practice clusters too, end with it. */
async function runInside(root: string, command: string): Promise<boolean> {
  const proxies = ['http_proxy', 'https_proxy', 'no_proxy'].filter(name => process.env[name] !== undefined);
  const variables = ['HOME=/root', 'CI=true', ...proxies.map(name => `${name}=${process.env[name]}`)];
  const inside = ['env', ...variables, 'sh', '-c', `cd ${CLONE} && ${command}`];
  const [program = '', ...words] = containedArgv(['sh', 'scripts/enter-root.sh', root, ...inside]);
  const { failed } = await execa(program, words, { stdio: ['ignore', 'inherit', 'inherit'], reject: false });
  return !failed;
}

/** Returns the services and sockets that a boot of this Debian would start because a package has enabled them. */
function enabledServers(root: string): ReadonlySet<string> {
  const links = '{multi-user,sockets}.target.wants/*.{service,socket}';
  return new Set(globSync(links, { cwd: join(root, 'etc/systemd/system') }));
}

const { npm_node_execpath: node, npm_execpath: npm } = process.env;
if (process.getuid?.() !== 0 || node === undefined || npm === undefined) {
  console.error('the new Debian needs root, and takes Node and npm from its caller: as root, npm run test:new-debian');
  process.exit(2);
}
await installPrograms(['main-job']);
const failed: string[] = [];
// Each command gets a machine of its own, so that neither profits from what the other has installed.
for (const command of COMMANDS) {
  const folder = await mkdtemp('/var/tmp/quorate-new-debian-');
  const root = join(folder, 'root');
  console.log(`\n… making a new Debian for: ${command}`);
  await makeDebian(root);
  await copyNodeAndNpm(root, { node, npm });
  await copyNpmSettings(root, { node, npm });
  await mkdir(join(root, CLONE));
  await execa('git', ['clone', '--quiet', '--no-hardlinks', '.', join(root, CLONE)]);
  const before = enabledServers(root);
  const hasWorked = await runInside(root, command);
  const enabled = [...enabledServers(root).difference(before)];
  if (!hasWorked) failed.push(`${command}; its machine is kept in ${root}`);
  else if (enabled.length > 0) failed.push(`${command} has enabled ${enabled.join(', ')} in ${root}`);
  else await rm(folder, { recursive: true });
}
for (const failure of failed) console.log(`\n✗ ${failure}`);
if (failed.length === 0) console.log(`\n✓ ${COMMANDS.join(' and ')} work in a new Debian, and enable no server`);
process.exitCode = failed.length > 0 ? 1 : 0;
