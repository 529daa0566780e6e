// Harmless scripts on the five members of a practice cluster, whose effect quorate cannot know and must therefore prove.
// The floor is one ssh session per member that runs the same scripts. All programs run in the network of the head node.
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { condaPrefix } from '../scripts/conda.ts';
import { nodesUpTo } from '../src/stage/stage.ts';
import { accessLab, inventoryLine } from '../test/support/lab-access.ts';
import {
  baselines,
  type Command,
  isInstalled,
  medianTimes,
  printHead,
  printRow,
  ratio,
  seconds,
} from './compare-times.ts';
import { Practice } from './practice.ts';

const LAB = 'bench-members';
const MEMBERS = nodesUpTo(5);
const SCRIPT = '/root/tune';
const TASKS = 10;

function playbook({ ofPlay = '', ofTask = '' } = {}): string {
  const tasks = Array.from({ length: TASKS }, () => `{ command: ${SCRIPT}, ${ofTask} }`);
  return `- { hosts: etcd, gather_facts: false, tasks: [${tasks.join(', ')}], ${ofPlay} }\n`;
}

const FILES = {
  hosts: `[etcd]\n${MEMBERS.map(inventoryLine).join('')}`,
  'usual.yml': playbook(),
  'serial.yml': playbook({ ofPlay: 'serial: 1' }),
  'reading.yml': playbook({ ofTask: 'changed_when: false, check_mode: false' }),
};

/** Gives the members the curl of RHEL 8, which cannot make requests in parallel. */
async function useOldCurl(practice: Practice): Promise<void> {
  const unpack = ['sh', '-c', 'mkdir /opt/curl && tar -xC /opt/curl && ln -sf /opt/curl/bin/curl /usr/bin/curl'];
  for (const member of MEMBERS) {
    const [program = '', ...args] = practice.command('exec', member, '--', ...unpack);
    await execa('tar', ['-cC', condaPrefix('curl'), '--exclude=*.a', 'bin/curl', 'lib'], { buffer: false }).pipe(
      program,
      args,
    );
  }
}

export async function compareOnMembers(
  scratch: string,
  alone: boolean,
  rounds: number,
  curl: 'usual' | 'old',
): Promise<void> {
  await using practice = await Practice.up(LAB, '--platform', 'systemd', '--nodes', '5', '--members', '5');
  if (curl === 'old') await useOldCurl(practice);
  const [, curlVersion] = (await practice.on('node001', 'curl', '--version')).split(' ');
  for (const member of MEMBERS)
    await practice.on(member, 'sh', '-c', 'echo "#!/bin/sh" > "$0" && chmod +x "$0"', SCRIPT);
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(scratch, name), text);
  const { inNetwork, PATH } = await accessLab(LAB, scratch);
  const onHead = (...words: readonly string[]): string[] => [
    ...inNetwork,
    'env',
    '-C',
    scratch,
    `PATH=${PATH}`,
    ...words,
  ];
  const newFolder = (): string => mkdtempSync(`${scratch}/`);

  const scripts = `${SCRIPT}; `.repeat(TASKS);
  const floor = onHead('sh', '-c', `sed -n 's/.*ansible_host=//p' hosts | xargs -P 5 -I HOST ssh HOST '${scripts}'`);
  const quorate = (file: keyof typeof FILES, program = 'bin/quorate'): string[] =>
    onHead(`QUORATE_STATE_DIR=${newFolder()}`, resolve(program), 'run', file, '-i', 'hosts', '--yes');
  const ansible = (): string[] =>
    onHead(
      `ANSIBLE_SSH_ARGS=-o ControlMaster=auto -o ControlPersist=10 -o ControlPath=${newFolder()}/%n`,
      'ANSIBLE_PIPELINING=true',
      'ANSIBLE_PYTHON_INTERPRETER=/usr/bin/python3',
      ...['ansible-playbook', 'usual.yml', '-i', 'hosts'],
    );
  const contenders = new Map<string, Command>([['quorate', quorate('usual.yml')]]);
  if (curl === 'usual') {
    contenders.set('quorate with `serial: 1`', quorate('serial.yml'));
    contenders.set('quorate, with the scripts declared to only read', quorate('reading.yml'));
  }
  for (const program of baselines) contenders.set(program, quorate('usual.yml', program));
  if (!alone && (await isInstalled('ansible-playbook'))) contenders.set('ansible-playbook', ansible);

  const [floorMs, ...times] = await medianTimes([floor, ...contenders.values()], rounds);
  printHead('load', 'floor', ...contenders.keys());
  printRow(
    `${TASKS} scripts × ${MEMBERS.length} members, curl ${curlVersion}`,
    seconds(floorMs),
    ...times.map(ms => ratio(ms, floorMs)),
  );
}
