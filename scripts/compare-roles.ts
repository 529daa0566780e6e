// Runs playbooks on two like nodes of the practice cluster, each twice: with ansible-playbook on node002, and with quorate on node003.
// Compares the outcome, the number of changed tasks, and the files that were changed. As root:
//   quorate lab up --name roles --nodes 3 && node scripts/compare-roles.ts --lab roles --packages haproxy,cron PLAYBOOK…
// A playbook has `hosts: all`, and its roles in roles/ beside it. The nodes have no network, so `--packages` names what apt must find there.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { accessLab, inventoryLine } from '../test/support/lab-access.ts';
import { referenceAnsible } from './conda.ts';

const { values, positionals: playbooks } = parseArgs({
  allowPositionals: true,
  options: { lab: { type: 'string', default: 'roles' }, packages: { type: 'string', default: '' } },
});
const quorate = resolve('bin/quorate');
/** node001 is left alone, because it runs etcd. */
const ENGINES = [
  { host: 'node002', program: [referenceAnsible('ansible-playbook')], changed: /changed=(\d+)/ },
  { host: 'node003', program: [quorate, 'run', '--yes'], changed: /^node003 +\d+ +(\d+)/m },
] as const;
type Engine = (typeof ENGINES)[number];

/** What Ansible's modules need on a host. */
const BASE = ['python3', 'python3-apt', 'sudo'];

/** Makes the packages on stdin the only source of apt. Removes BCM's release file, whose version Ansible takes for that of Debian. */
const SERVE = `set -e; mkdir -p /var/tmp/packages; cd /var/tmp/packages; tar -xf -
rm -f /etc/cm-release /etc/apt/sources.list.d/*; echo 'deb [trusted=yes] file:/var/tmp/packages ./' > /etc/apt/sources.list
apt-get -qq update; DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends ${BASE.join(' ')}`;

const INDEX = `for file in *.deb; do dpkg-deb -f "$file"; echo "Filename: ./$file"; echo "Size: $(stat -c %s "$file")"
echo "SHA256: $(sha256sum < "$file" | cut -c1-64)"; echo; done > Packages`;

/** Takes out what differs between any two runs: the host's name and address, times, a backup's name, and crontab's heading. */
const NEUTRAL = String.raw`sed -E 's/node00[0-9]/NODE/g; s/10\.141\.0\.[0-9]/ADDRESS/g; s/\.[0-9]+\.[0-9-]{10}@[0-9:]{8}~/.BACKUP~/; s/[0-9-]{10}[T ][0-9:.]{8,15}/TIME/; /^# \(.* installed on /d'`;

/** A line for each path that has changed: target, mode, owner, and a digest of the content. */
const CHANGED_FILES = `find /etc /usr/local /opt /srv /home /root /var/spool/cron -cnewer /run/compare-mark ! -path /root ! -path '*/.ansible*' ! -name '*shadow*' 2>/dev/null |
sort | while read -r path; do
  sum=$([ -f "$path" ] && ${NEUTRAL} "$path" | md5sum | cut -c1-8)
  echo "$(stat -c '%N %a %U:%G' "$path") $sum"
done | ${NEUTRAL}`;

const folder = await mkdtemp(join(tmpdir(), 'compare-roles-'));
const { inNetwork, PATH } = await accessLab(values.lab, folder);
try {
  await servePackages([...BASE, ...values.packages.split(',').filter(Boolean)]);
  for (const playbook of playbooks) {
    const [theirs, ours] = await Promise.all([outcomeOf(ENGINES[0], playbook), outcomeOf(ENGINES[1], playbook)]);
    const differences = differing(theirs.facts, ours.facts);
    const verdict = differences.length === 0 && theirs.error === '' ? 'the same' : 'differs';
    const errors = [theirs.error, ours.error].filter(Boolean);
    console.log(
      [
        `${basename(playbook)}: ${theirs.error === '' ? verdict : 'fails with Ansible'}`,
        ...differences,
        ...(await differingContents(differences)),
        ...errors,
      ].join('\n'),
    );
    if (verdict === 'differs') process.exitCode = 1;
  }
} finally {
  await rm(folder, { recursive: true, force: true });
}

function differing(theirs: readonly string[], ours: readonly string[]): string[] {
  return [
    ...theirs.filter(line => !ours.includes(line)).map(line => `  only Ansible: ${line}`),
    ...ours.filter(line => !theirs.includes(line)).map(line => `  only quorate: ${line}`),
  ];
}

/** The first lines that differ, in the files that both have changed, if these are texts that everybody may read. */
async function differingContents(differences: readonly string[]): Promise<string[]> {
  const paths = differences.flatMap(line => /: ('[^']+') /.exec(line)?.[1] ?? []);
  const lines: string[] = [];
  for (const path of paths.filter((one, index) => paths.indexOf(one) < index)) {
    const script = `find ${path} -maxdepth 0 -type f -perm -o+r -exec grep -I '' {} + | ${NEUTRAL}`;
    const linesOn = async ({ host }: Engine) => (await onHost(host, script)).split('\n');
    lines.push(`  in ${path}:`, ...differing(await linesOn(ENGINES[0]), await linesOn(ENGINES[1])).slice(0, 10));
  }
  return lines;
}

async function onHost(host: string, script: string, input: Uint8Array = new Uint8Array()): Promise<string> {
  return (await execa(quorate, ['lab', 'exec', '--name', values.lab, host, '--', 'sh', '-c', script], { input }))
    .stdout;
}

/** Downloads the packages, with those that they need and the nodes lack. */
async function servePackages(packages: readonly string[]): Promise<void> {
  const [archives, status] = [join(folder, 'packages'), join(folder, 'status')];
  await mkdir(join(archives, 'partial'), { recursive: true });
  await writeFile(status, `${await onHost(ENGINES[0].host, 'cat /var/lib/dpkg/status')}\n`);
  const options = [`Dir::State::status=${status}`, `Dir::Cache::archives=${archives}`, 'Debug::NoLocking=1'];
  await execa('apt-get', [
    'install',
    '-qq',
    '--download-only',
    '--no-install-recommends',
    ...options.flatMap(one => ['-o', one]),
    ...packages,
  ]);
  await execa('sh', ['-c', INDEX], { cwd: archives });
  const { stdout: archive } = await execa('tar', ['-c', '.'], {
    cwd: archives,
    encoding: 'buffer',
    stripFinalNewline: false,
    maxBuffer: 2 ** 30,
  });
  await Promise.all(ENGINES.map(({ host }) => onHost(host, SERVE, archive)));
}

/** What can be compared of two runs, a line each, and the end of the output of one that failed. */
async function outcomeOf({ host, program, changed }: Engine, playbook: string) {
  const inventory = join(folder, `${host}.ini`);
  await writeFile(inventory, inventoryLine(host));
  await onHost(host, 'touch /run/compare-mark');
  const env = {
    PATH,
    QUORATE_STATE_DIR: join(folder, 'state'),
    ANSIBLE_PIPELINING: 'true',
  };
  const [command = '', ...words] = [...inNetwork, ...program, basename(playbook), '-i', inventory];
  const facts: string[] = [];
  for (const run of ['first', 'second']) {
    const { failed, all } = await execa(command, words, {
      cwd: dirname(playbook),
      env,
      stdin: 'ignore',
      all: true,
      reject: false,
    });
    facts.push(`the ${run} run ${failed ? 'fails' : `changes ${changed.exec(all)?.[1]}`}`);
    const error = all
      .split('\n')
      .filter(line => /^(?:error|ERROR|fatal|failed)/.test(line))
      .slice(0, 5)
      .join('\n')
      .slice(0, 1500);
    if (failed) return { facts, error: `  ${basename(program[0])}: ${error || all.slice(-1000)}` };
  }
  return { facts: [...facts, ...(await onHost(host, CHANGED_FILES)).split('\n')], error: '' };
}
