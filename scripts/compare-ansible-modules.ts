// Runs the tasks of test/ansible/compared.yml on two equal hosts of the practice cluster: with ansible-playbook on node001, with
// quorate on node002. Each has a pass in check mode, a first run and a second one. Writes which tasks have the same end and the same
// result: test/ansible/compared.txt. As root, after `node scripts/install.ts`:
// quorate lab up --name compare --nodes 2 && node scripts/compare-ansible-modules.ts compare
// With a pattern of names behind the lab, only those tasks run, and nothing is written.
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { execa } from 'execa';
import { parse, stringify } from 'yaml';
import { accessLab, inventoryLine } from '../test/support/lab-access.ts';
import { referenceAnsible } from './conda.ts';

const PASSES = ['check', 'first', 'second'] as const;
const HOSTS = { ansible: 'node001', quorate: 'node002' } as const;
type Engine = keyof typeof HOSTS;
/** What only one of the two adds to every result, and what differs by time and host. */
const APART =
  /^(?:failed|skipped|message|msg|invocation|diff|warnings|deprecations|exception|start|end|delta|elapsed|\w*_?time(?:_\w+)?|[acm]time|inode|dev|date|pid|ppid|stime|cookies\w*|ansible_facts|status|log|version|attr_flags|attributes)$/;

const [lab = 'compare', only = ''] = process.argv.slice(2);
const quorate = resolve('bin/quorate');
const all: readonly Record<string, unknown>[] = parse(await readFile('test/ansible/compared.yml', 'utf8'));
const tasks = all.filter(task => new RegExp(only).test(Object.keys(task)[0] ?? ''));
const names = tasks.map((task, i) => `${i + 1} ${Object.keys(task)[0]}`);

/** Debian packages that modules need on the hosts, which have no internet. */
const PACKAGES =
  'acl attr cron git iptables locales python3-apt python3-paramiko python3-passlib python3-pexpect sudo'.split(' ');

/** `dpkg` unpacks packages before those that they need, so some can be installed only the second time. */
const INSTALL = `mkdir -p /var/tmp/compare; cd /var/tmp/compare; tar -xf -
export DEBIAN_FRONTEND=noninteractive; dpkg -i *.deb > log 2>&1 || dpkg -i -E *.deb > log 2>&1 || { cat log; exit 1; }`;

/** Files on the hosts, and a server for what is downloaded. */
const PREPARE = `systemctl stop compare-server 2> /dev/null; umount /root/compare/tmp 2> /dev/null
set -e; rm -rf /root/compare; mkdir -p /root/compare/parts /root/compare/out /root/compare/tmp; cd /root/compare
echo one > parts/1.part; echo two > parts/2.part; echo 'old1 old2' > b.txt; printf 'a,b\\n1,2\\n' > a.csv; echo '{"a": 1}' > data.json
: > limits.conf; : > blacklist.conf; echo 'auth required pam_unix.so' > login; printf 'auto eth0\\niface eth0 inet manual\\n' > interfaces; touch -d @1700000000 parts/* parts a.csv data.json
export GIT_AUTHOR_DATE='@1700000000 +0000' GIT_COMMITTER_DATE='@1700000000 +0000'
git init -q repository; git -C repository -c user.name=ada -c user.email=ada@example.com commit -q --allow-empty -m first
tar -czf a.tgz a.csv; systemd-run -q --collect --unit compare-server --working-directory /root/compare python3 -m http.server 8099 --bind 127.0.0.1`;

interface Ended {
  readonly end: string;
  readonly result: Readonly<Record<string, unknown>>;
}

const folder = await mkdtemp(join(tmpdir(), 'compare-'));
const { inNetwork, PATH } = await accessLab(lab, folder);
const results = new Map<string, ReadonlyMap<string, Ended>>();
try {
  await prepare();
  for (const engine of ['ansible', 'quorate'] as const)
    for (const pass of PASSES) results.set(`${engine} ${pass}`, await play(engine, pass));
} finally {
  await rm(folder, { recursive: true, force: true });
}
const lines = names.map(compare);
const [version = ''] = (await execa(referenceAnsible('ansible-playbook'), ['--version'])).stdout.split('\n');
const same = lines.filter(line => line.includes(': the same')).length;
console.log(lines.join('\n'));
const about = `Written by scripts/compare-ansible-modules.ts with ${version}: ends and results on the practice cluster.`;
const page = `${about}\n${same} of ${lines.length} tasks are the same.\n\n${lines.join('\n')}\n`;
if (only === '') await writeFile('test/ansible/compared.txt', page);

/** The playbook and the inventory. */
async function prepare(): Promise<void> {
  for (const host of Object.values(HOSTS)) {
    await installPackages(host);
    await onHost(host, PREPARE);
  }
  await writeFile(join(folder, 'hosts'), Object.values(HOSTS).map(inventoryLine).join(''));
  const end = "'failed' if r.failed | default(false) else 'changed' if r.changed | default(false) else 'ok'";
  const steps = tasks.flatMap((task, i) => [
    { ...task, register: 'r', ignore_errors: true },
    { debug: { msg: `RESULT ${names[i]}: {{ ${end} }} {{ r | to_json | b64encode }}.` } },
  ]);
  const play = { hosts: 'all', gather_facts: false, vars: { folder: '/root/compare' }, tasks: steps };
  await writeFile(join(folder, 'site.yml'), stringify([play], { lineWidth: 0 }));
}

async function onHost(host: string, script: string, input: string | Uint8Array = '') {
  return await execa(quorate, ['lab', 'exec', '--name', lab, host, '--', 'bash', '-c', script], { input });
}

/** Downloads what the host lacks with this machine's apt-get, and installs it there. */
async function installPackages(host: string): Promise<void> {
  const debs = await mkdtemp(join(folder, 'debs-'));
  await mkdir(join(debs, 'partial'));
  await writeFile(join(debs, 'status'), (await onHost(host, 'cat /var/lib/dpkg/status')).stdout);
  const options = ['--download-only', '--no-install-recommends', '-yo', `Dir::State::status=${debs}/status`];
  await execa('apt-get', ['install', ...options, '-o', `Dir::Cache::archives=${debs}`, ...PACKAGES]);
  const names = (await readdir(debs)).filter(name => name.endsWith('.deb'));
  if (names.length === 0) return;
  const { stdout } = await execa('tar', ['-C', debs, '-cf', '-', ...names], {
    encoding: 'buffer',
    maxBuffer: 2 ** 30,
  });
  await onHost(host, INSTALL, stdout);
}

async function play(engine: Engine, pass: string): Promise<ReadonlyMap<string, Ended>> {
  const words = ['site.yml', '-i', 'hosts', '--limit', HOSTS[engine], ...(pass === 'check' ? ['--check'] : [])];
  const command =
    engine === 'ansible' ? [referenceAnsible('ansible-playbook'), ...words] : [quorate, 'run', ...words, '--yes'];
  const env = {
    PATH,
    QUORATE_STATE_DIR: join(folder, 'state'),
    // Both run the same version of each module.
    QUORATE_ANSIBLE_PYTHON: referenceAnsible('python'),
    ANSIBLE_PIPELINING: 'true',
    ANSIBLE_PYTHON_INTERPRETER: '/usr/bin/python3',
  };
  const [program = '', ...args] = [...inNetwork, ...command];
  const { all } = await execa(program, args, { cwd: folder, env, reject: false, all: true });
  const told = [...all.matchAll(/RESULT (\d+ [\w.]+): (\w+) ([\w+/=]+)\./g)];
  if (told.length === 0) console.error(all.slice(-3000));
  return new Map(
    told.map(([, name = '', end = '', result = '']) => [
      name,
      { end, result: JSON.parse(Buffer.from(result, 'base64').toString()) },
    ]),
  );
}

function compare(name: string): string {
  const [ends, differences, more] = [[] as string[], [] as string[], new Set<string>()];
  for (const pass of PASSES) {
    const [theirs, ours] = (['ansible', 'quorate'] as const).map(engine => results.get(`${engine} ${pass}`)?.get(name));
    // In check mode, quorate does not guess what depends on earlier changes.
    if (pass === 'check' && !ours) ends.push('check unknown');
    else if (!theirs || theirs.end !== ours?.end)
      differences.push(`${pass}: ${ours?.end ?? 'no result'}, with Ansible ${theirs?.end ?? 'none'}`);
    else {
      ends.push(`${pass} ${ours.end}`);
      const [expected, found] = [comparable(theirs.result), comparable(ours.result)];
      const fields = Object.keys(expected).filter(field => !isDeepStrictEqual(expected[field], found[field]));
      if (fields.length > 0) differences.push(`${pass}: ${fields.join(', ')}`);
      for (const field of Object.keys(found)) if (!(field in expected)) more.add(field);
    }
  }
  // quorate's own modules have one type of result, whatever the task asks for.
  const also = more.size === 0 ? '' : `; also has ${[...more].join(', ')}`;
  return `${name}: ${differences.length === 0 ? `the same (${ends.join(', ')})` : differences.join('; ')}${also}`;
}

/** Without what differs between hosts and runs. A text that is nothing but the path of a temporary file counts as absent. */
function comparable(result: Ended['result']): Ended['result'] {
  return JSON.parse(JSON.stringify(result), (key, value) => {
    if (APART.test(key)) return undefined;
    if (typeof value !== 'string') return value;
    const text = value
      .replaceAll(HOSTS.quorate, HOSTS.ansible)
      .replaceAll(/[\d.e-]+ s, [\d.]+ \w+\/s|\/(?:root\/\.ansible|var|tmp)\/tmp[\w./-]*/g, '');
    return text === '' && value !== '' ? undefined : text;
  });
}
