// Playbooks as people have them, run in turns by quorate and by the fastest ways to run Ansible.
import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { referenceAnsible } from '../../scripts/conda.ts';
import { nodesUpTo } from '../../src/stage/stage.ts';
import { accessLab, inventoryLine } from '../../test/support/lab-access.ts';
import { baselines, median, printHead, printRow, ratio, seconds } from '../compare-times.ts';
import { Practice } from '../practice.ts';
import { loadsOfMembers, loadsOfOtherHosts } from './hosts.ts';
import { languageLoads } from './language.ts';
import type { Load } from './load.ts';
import { type Measurement, machineProcessorMs, measure } from './measure.ts';

export interface LoadOptions {
  readonly rounds: number;
  readonly isAlone: boolean;
  /** The multiples of each load's usual size. */
  readonly scales: readonly number[];
  /** Matches the titles of the loads to run. */
  readonly only: RegExp;
  /** Matches the names of the peers to run. */
  readonly peers: RegExp;
}

/** Where the loads run. */
interface Place {
  readonly inventory: string;
  /** The words before a command that reaches the hosts. */
  readonly prefix: readonly string[];
  /** Runs a shell command on each host. */
  onHosts(command: string, project: string): Promise<unknown>;
}

const LAB = 'bench-loads';
const NODES = nodesUpTo(5);
const PYTHON = '[all:vars]\nansible_python_interpreter=/usr/bin/python3\n';
const MITOGEN = '/usr/lib/python3/dist-packages/ansible_mitogen/plugins/strategy';

export async function compareLanguageLoads(scratch: string, options: LoadOptions): Promise<void> {
  const place: Place = {
    inventory: `here ansible_connection=local\n${PYTHON}`,
    prefix: ['env'],
    onHosts: (command, cwd) => execa('sh', ['-c', command], { cwd }),
  };
  await compareLoads('on this machine', languageLoads, place, scratch, options);
}

/** quorate takes the hosts for members only if they are in the group `etcd`. */
export async function compareLoadsOnHosts(scratch: string, options: LoadOptions, group: 'etcd' | 'others') {
  await using practice = await Practice.up(LAB, '--platform', 'systemd', '--nodes', '5', '--members', '5');
  const { inNetwork, PATH } = await accessLab(LAB, scratch);
  const place: Place = {
    inventory: `[${group}]\n${NODES.map(inventoryLine).join('')}${PYTHON}`,
    prefix: [...inNetwork, 'env', `PATH=${PATH}`],
    onHosts: command => Promise.all(NODES.map(node => practice.on(node, 'sh', '-c', command))),
  };
  if (group === 'etcd') await compareLoads('on five members', loadsOfMembers, place, scratch, options);
  else await compareLoads('on five other hosts', loadsOfOtherHosts, place, scratch, options);
}

/** Returns a contender's command. It takes a new folder, so that no run finds the connections of another. */
type Contender = (folder: string) => readonly string[];

function contendersOf({ isAlone, peers }: LoadOptions): ReadonlyMap<string, Contender> {
  const quorate = (program: string) => (folder: string) => [
    `QUORATE_STATE_DIR=${folder}`,
    resolve(program),
    'run',
    '--yes',
  ];
  const contenders = new Map<string, Contender>([
    ['quorate', quorate('bin/quorate')],
    ...baselines.map(one => [one, quorate(one)] as const),
  ]);
  const addPeer = (name: string, command: Contender): void => {
    if (!isAlone && peers.test(name)) contenders.set(name, command);
  };
  addPeer('Ansible with pipelining', folder => [
    `ANSIBLE_SSH_ARGS=-o ControlMaster=auto -o ControlPersist=10 -o ControlPath=${folder}/%n`,
    'ANSIBLE_PIPELINING=true',
    // Unlike sftp and scp, this uses the `ssh` on the PATH.
    'ANSIBLE_SSH_TRANSFER_METHOD=piped',
    referenceAnsible('ansible-playbook'),
  ]);
  const withMitogen = ['ANSIBLE_STRATEGY=mitogen_linear', `ANSIBLE_STRATEGY_PLUGINS=${MITOGEN}`, 'ANSIBLE_TIMEOUT=120'];
  if (existsSync(MITOGEN)) addPeer('Ansible with Mitogen', () => [...withMitogen, '/usr/bin/ansible-playbook']);
  return contenders;
}

async function compareLoads(
  title: string,
  loads: readonly Load[],
  place: Place,
  scratch: string,
  options: LoadOptions,
) {
  const contenders = contendersOf(options);
  const idleShare = await measureIdleShare();
  const [, ...peers] = contenders.keys();
  printHead(title, 'quorate: processor time; wall time; memory', ...peers.map(peer => `divided by ${peer}`));
  for (const load of loads.filter(({ title }) => options.only.test(title(''))))
    for (const size of options.scales.map(scale => scale * load.size)) {
      const files = load.files(size);
      const project = writeProject(scratch, { ...files, hosts: place.inventory + (files.hosts ?? '') });
      const words = ['site.yml', '-i', 'hosts', '--forks', '5', ...(load.options ?? [])];
      const results = contenders
        .keys()
        .map((): Measurement[] => [])
        .toArray();
      const run = async (commandIn: Contender): Promise<Measurement> => {
        if (load.reset) await place.onHosts(load.reset, project);
        return await measure([...place.prefix, ...commandIn(mkdtempSync(`${scratch}/`)), ...words], project, idleShare);
      };
      const commands = [...contenders.values()];
      // These runs fill the caches of the machine, which matter only at the usual size, and do the work that is to be found done.
      const untimed = size === load.size ? commands : commands.slice(0, load.reset ? 0 : 1);
      for (const commandIn of untimed) await run(commandIn);
      for (let round = 0; round < options.rounds; round += 1)
        for (const [index, commandIn] of commands.entries()) results[index]?.push(await run(commandIn));
      printRow(load.title(size.toLocaleString('en')), ...cellsOf(results.map(medianOf)));
    }
}

/** Returns the part of one processor that the machine and its hosts use while nothing runs. */
async function measureIdleShare(): Promise<number> {
  const [beforeMs, waitMs] = [machineProcessorMs(), 5000];
  await sleep(waitMs);
  const share = (machineProcessorMs() - beforeMs) / waitMs;
  if (share > 0.5) console.error('the machine is busy, so the following figures mean nothing');
  return share;
}

function writeProject(scratch: string, files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(`${scratch}/`);
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

const FIGURES = ['processorMs', 'wallMs', 'megabytes'] as const;

const medianOf = (all: readonly Measurement[]): readonly number[] =>
  FIGURES.map(figure => median(all.map(one => one[figure])));

function cellsOf([ours = [], ...peers]: readonly (readonly number[])[]): readonly string[] {
  const [processorMs, wallMs, megabytes = 0] = ours;
  return [
    `${seconds(processorMs)}; ${seconds(wallMs)}; ${Math.round(megabytes)} MB`,
    ...peers.map(theirs => ours.map((figure, index) => ratio(figure, theirs[index])).join('; ')),
  ];
}
