import { realpath } from 'node:fs/promises';
import { resolve } from 'node:path';
import {
  Argument,
  Command,
  CommanderError,
  type CommandUnknownOpts,
  InvalidArgumentError,
  Option,
} from '@commander-js/extra-typings';
import { execa } from 'execa';
import { exit, type Io } from '../../io/io.ts';
import { checkpoint, restore } from '../../lab/checkpoint.ts';
import { faults, injectFault, isFault, setProfile, setStandInFault } from '../../lab/faults.ts';
import { type Lab, leaderOf } from '../../lab/hosts.ts';
import type { EtcdChoice } from '../../lab/image/etcd.ts';
import { installEtcd } from '../../lab/image/install-etcd.ts';
import { inHostArgv } from '../../lab/in-host.ts';
import { STACK_NAMES } from '../../lab/kubeadm/layout.ts';
import { type Machine, signalStatus, thisMachine, thisProcess } from '../../lab/machine.ts';
import { checkCheckpointName, checkLabName, nodeNames, readNodes } from '../../lab/names.ts';
import { labPaths } from '../../lab/paths.ts';
import { LabProblem } from '../../lab/problem.ts';
import { hostOf, labNames, mustReadRecord, readRecord } from '../../lab/record.ts';
import { type ReleaseName, releases } from '../../lab/releases.ts';
import { installMissing, labRequirements, requirementsProblem } from '../../lab/requirements.ts';
import { readSite } from '../../lab/site/traits.ts';
import type { Profile } from '../../lab/standin/state.ts';
import { type LabStatus, labStatus, statusText, unfinishedStatus } from '../../lab/status.ts';
import { settingsForms } from '../../lab/systemd/installation.ts';
import { down, up, withLabLock } from '../../lab/up.ts';
import { checkWriter, formatCheckReport, formatWriteReport, startWriter, stopWriter } from '../../lab/writing.ts';

const profiles = ['strict', 'lax', 'silent'] as const satisfies readonly Profile[];
/**
 * The factor that shortens the delays described in the vendor's article, which would make a practice run wait for
 * minutes. Their order and proportions stay the same.
 */
const quickScale = 0.05;

const nameOption = () =>
  new Option('--name <name>', 'name of the practice cluster').default('default').argParser(checkLabName);

/** Implements `quorate lab …`; `words` are the arguments after `lab`. Returns the exit code. */
export async function labCommand(io: Io, words: readonly string[]): Promise<number> {
  const { stop } = interruptible(words) ? io.catchInterrupts() : { stop: new AbortController().signal };
  const { lab, code } = labProgram(io, stop);
  try {
    await lab.parseAsync(words, { from: 'user' });
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? exit.done : exit.usage;
    if (stop.aborted) return exit.interrupted;
    if (!(error instanceof LabProblem)) throw error;
    io.err.write(`lab: ${error.message}\n${error.hint === undefined ? '' : `lab: next: ${error.hint}\n`}`);
    return error.kind === 'failed' ? exit.failed : exit.usage;
  }
  return code();
}

/** Creates the command-line parser for `lab`. Its `code` function returns the exit code after a command has run. */
export function labProgram(io: Io, stop: AbortSignal) {
  let code: number = exit.done;
  const machine = thisMachine({
    packageRoot: io.packageRoot,
    environment: io.env,
    signal: stop,
    say: line => io.err.write(`lab: ${line}\n`),
  });
  const requirements = () => labRequirements({ ...thisProcess, path: io.env.PATH ?? '' });

  const lab = new Command('quorate lab')
    .description(
      'Manage the practice cluster: real hosts and a real etcd on this machine, with stand-ins for CMDaemon and cmsh',
    )
    .configureOutput({ writeOut: text => io.out.write(text), writeErr: text => io.err.write(text) })
    .showHelpAfterError('(quorate lab --help lists the commands)')
    .exitOverride()
    .enablePositionalOptions();

  lab.hook('preAction', (_, action) => {
    // `up` is exempt, because it reports all missing requirements itself.
    if (action.name() !== 'up' && (thisProcess.platform !== 'linux' || thisProcess.uid !== 0)) {
      throw new LabProblem('missing', 'the practice cluster needs Linux and root');
    }
  });

  lab
    .command('up')
    .description('create a practice cluster and wait until its etcd is ready')
    .addOption(nameOption())
    .option(
      '--nodes <nodes>',
      'number of nodes besides the head node, 1 to 7 (default: 5), or their names: a,b=10.141.7.20',
      readNodes,
    )
    .addOption(
      new Option('--head-nodes <n>', 'number of head nodes; with two, `headnode` is active first')
        .choices(['1', '2'])
        .default('1'),
    )
    .addOption(
      new Option('--members <n>', 'number of nodes that are etcd members at the start')
        .choices(['1', '3', '5', '7'])
        .default('1'),
    )
    .addOption(
      new Option('--profile <profile>', 'how cmsh reports errors').choices(profiles).default('strict' as const),
    )
    .addOption(new Option('--realtime', "use the delays of CMDaemon in the vendor's article").conflicts('scale'))
    .option('--scale <x>', "multiply the delays in the vendor's article by this factor", positiveNumber, quickScale)
    .option(
      '--etcd <version>',
      `version of etcd ${ETCD_CHOICES}; by default that of this machine's distribution, and 3.5 with kubeadm`,
    )
    .addOption(
      new Option('--bcm <release>', 'release of BCM; from 10 on, the API servers of Kubernetes are static pods')
        .choices(['9', '10', '11'] as const)
        .default('9' as const),
    )
    .option('--site <site>', "how the site differs from the article's: a seed such as 7, or traits: head-member,rhel7")
    .option('--kube-apiserver <path>', 'with --bcm 10 or 11: a real kube-apiserver to run, instead of a stand-in')
    .addOption(
      new Option('--platform <platform>', 'what starts etcd')
        .choices(['bcm', 'systemd', 'kubeadm'] as const)
        .default('bcm' as const),
    )
    .addOption(
      new Option(
        '--settings <form>',
        'with --platform systemd: where etcd has its settings (default: environment)',
      ).choices(settingsForms),
    )
    .addOption(
      new Option('--kubernetes <version>', 'with --platform kubeadm: version of Kubernetes (default: 1.34)').choices(
        STACK_NAMES,
      ),
    )
    .option('--no-tls', 'with --platform systemd: etcd uses no certificates')
    .option('--ansible', 'install ansible-core and Python on the hosts, for playbooks that use modules of Ansible')
    .option('--keep-failed', 'keep the hosts if the cluster does not come up')
    .option('--install', 'install the Debian packages that are missing')
    .action(async ({ headNodes, kubeApiserver, ...options }, command) => {
      const isKubeadm = options.platform === 'kubeadm';
      const etcd = options.etcd ?? (isKubeadm ? '3.5' : undefined);
      refuseOptionsOfOtherPlatform(options.platform, command);
      const missing = await requirements();
      const left = options.install ? await installMissing(machine, missing) : missing;
      if (left.length > 0) throw requirementsProblem(left);
      const scale = options.realtime ? 1 : options.scale;
      await up(machine, {
        ...options,
        isKubeadm,
        nodes: options.nodes ?? nodeNames(5),
        heads: headNodes === '2' ? 2 : 1,
        members: Number(options.members),
        scale,
        systemd:
          options.platform === 'systemd'
            ? { settings: options.settings ?? 'environment', tls: options.tls }
            : undefined,
        site: options.site === undefined ? [] : readSite(options.site, releases[options.bcm]),
        etcd: etcd === undefined ? undefined : etcdChoice(io, etcd),
        apiServerProgram: kubeApiserver === undefined ? undefined : await programAt(kubeApiserver, options.bcm),
      });
    });

  lab
    .command('down')
    .description('remove a practice cluster; the image of its hosts is kept for the next one')
    .addOption(nameOption())
    .action(async ({ name }) => {
      const found = await down(machine, name);
      machine.say(found ? `practice cluster "${name}" is removed` : `there is no practice cluster "${name}"`);
    });

  lab
    .command('status')
    .description('show the hosts of one practice cluster, or of all')
    .option('--name <name>', 'name of the practice cluster (default: all)', checkLabName)
    .option('--json', 'as JSON')
    .action(async ({ name, json }) => {
      const names = name === undefined ? await labNames(machine.stateDir) : [name];
      const found = await Promise.all(names.map(one => statusOf(machine, one)));
      if (json) io.out.write(`${JSON.stringify(found)}\n`);
      else io.out.write(`${found.length === 0 ? 'there is no practice cluster' : found.map(statusText).join('\n')}\n`);
    });

  lab
    .command('shell')
    .description('open a login shell on a host as root')
    .addOption(nameOption())
    .argument('<host>')
    .action(async (host, { name }) => {
      code = await runInHost(io, await openLab(machine, name), host, ['bash', '--login']);
    });

  lab
    .command('exec')
    .description('run a command on a host as root, and return its exit status')
    .addOption(nameOption())
    .argument('<host>')
    .argument('<command...>', 'after "--": the command and its arguments')
    .passThroughOptions()
    .action(async (host, command, { name }) => {
      // Options after the host belong to the command. commander keeps a leading "--", which is removed here.
      const argv = command[0] === '--' ? command.slice(1) : command;
      code = await runInHost(io, await openLab(machine, name), host, argv);
    });

  lab
    .command('fault')
    .description(
      `cause a fault on a host, or end it: ${faults.join(', ')} HOST; or: cmsh-profile ${profiles.join('|')}; or: cmdaemon SWITCH=VALUE`,
    )
    .addOption(nameOption())
    .argument('<fault>')
    .argument('<host>')
    .action(async (fault, target, { name }) => {
      const change = changeFor(fault, target);
      machine.say(await withLabLock(machine, name, async () => change(await openLab(machine, name))));
    });

  lab
    .command('install-etcd')
    .description(
      'install another version of etcd on nodes, as an update of their software image does; etcd is not restarted',
    )
    .addOption(nameOption())
    .argument('<version>', `version of etcd ${ETCD_CHOICES}`)
    .argument('[node...]', 'default: all nodes')
    .action(async (version, nodes, { name }) => {
      const choice = etcdChoice(io, version);
      machine.say(
        await withLabLock(machine, name, async () => installEtcd(await openLab(machine, name), choice, nodes)),
      );
    });

  lab
    .command('checkpoint')
    .description('save a copy of all disks; the hosts are off meanwhile')
    .addOption(nameOption())
    .argument('<checkpoint>', 'its name', checkCheckpointName)
    .action(async (checkpointName, { name }) => {
      await withLabLock(machine, name, async () => checkpoint(await openLab(machine, name), checkpointName));
      machine.say(`checkpoint "${checkpointName}" is made`);
    });

  lab
    .command('restore')
    .description('restore all disks and network links from a checkpoint, and switch all hosts on')
    .addOption(nameOption())
    .argument('<checkpoint>', 'its name', checkCheckpointName)
    .action(async (checkpointName, { name }) => {
      await withLabLock(machine, name, async () => restore(await openLab(machine, name), checkpointName));
      machine.say(`practice cluster "${name}" is as it was at "${checkpointName}"`);
    });

  lab
    .command('writer')
    .description('start or stop a client that writes to etcd continuously, or check that none of its writes was lost')
    .addOption(nameOption())
    .addArgument(new Argument('<what>').choices(['start', 'stop', 'check'] as const))
    .option('--json', 'as JSON')
    .action(async (what, { name, json }) => {
      const opened = await openLab(machine, name);
      if (what === 'start') {
        machine.say(await startWriter(opened));
        return;
      }
      const written = await stopWriter(opened);
      const found = what === 'check' ? await checkWriter(opened) : undefined;
      const text = [formatWriteReport(written), ...(found === undefined ? [] : [formatCheckReport(found)])].join('\n');
      io.out.write(`${json ? JSON.stringify({ ...written, ...found }) : text}\n`);
      if (found !== undefined && (found.lost > 0 || !found.hashesEqual)) code = exit.failed;
    });

  return { lab, code: () => code };
}

/** The platform-specific options of `lab up`. */
const PLATFORM_OPTIONS = {
  bcm: ['--head-nodes', '--profile', '--realtime', '--scale', '--bcm', '--site', '--kube-apiserver'],
  systemd: ['--settings', '--no-tls'],
  kubeadm: ['--kubernetes'],
};

function refuseOptionsOfOtherPlatform(platform: string, command: CommandUnknownOpts): void {
  const given = command.options.filter(option => command.getOptionValueSource(option.attributeName()) === 'cli');
  for (const [other, own] of Object.entries(PLATFORM_OPTIONS)) {
    const wrong = given.find(({ long = '' }) => other !== platform && own.includes(long));
    if (wrong) throw new LabProblem('usage', `${wrong.long} needs --platform ${other}`);
  }
}

const ETCD_CHOICES =
  '(choices: "3.4", "3.5", "3.5-newest" from Debian unstable, or a folder with etcd, etcdctl and etcdutl)';

const etcdChoice = ({ cwd }: Io, given: string): EtcdChoice =>
  given === '3.4' || given === '3.5' || given === '3.5-newest' ? given : { folder: resolve(cwd, given) };

/** Returns the absolute path of a kube-apiserver that the lab can run. */
async function programAt(path: string, release: ReleaseName): Promise<string> {
  if (!releases[release].staticPods) throw new LabProblem('usage', '--kube-apiserver needs --bcm 10 or 11');
  const found = await realpath(path).catch(() => undefined);
  if (found === undefined) throw new LabProblem('usage', `there is no file ${path}`);
  return found;
}

async function statusOf(machine: Machine, name: string): Promise<LabStatus> {
  const paths = labPaths(machine.stateDir, name);
  const record = await readRecord(paths);
  // Lists a lab whose `up` was interrupted, so that it can be removed.
  if (record?.phase !== 'made' && (await labNames(machine.stateDir)).includes(name)) return unfinishedStatus(name);
  return labStatus({ machine, paths, record: await mustReadRecord(paths, name) });
}

/** In `exec` and `shell`, Ctrl-C goes to the command on the host. */
const interruptible = (words: readonly string[]): boolean => !words.includes('exec') && !words.includes('shell');

async function openLab(machine: Machine, name: string): Promise<Lab> {
  const paths = labPaths(machine.stateDir, name);
  return { machine, paths, record: await mustReadRecord(paths, name) };
}

async function runInHost(io: Io, lab: Lab, hostName: string, command: readonly string[]): Promise<number> {
  const leader = await leaderOf(lab, hostOf(lab.record, hostName));
  // If the output goes to a pipe or file, a terminal would only add carriage returns.
  const terminal = io.input.isTTY && io.out.isTTY ? (io.env.TERM ?? 'dumb') : undefined;
  const [file = '', ...args] = inHostArgv(leader, command, terminal);
  // The command on the host shares the control group of this process until the host stops, and then ends with it.
  const result = await execa(file, args, { stdio: 'inherit', reject: false, env: { ...io.env }, extendEnv: false });
  if (result.exitCode !== undefined) return result.exitCode;
  return result.signal === undefined ? exit.failed : signalStatus(result.signal);
}

function changeFor(fault: string, target: string): (lab: Lab) => Promise<string> {
  if (isFault(fault)) return lab => injectFault(lab, fault, target);
  if (fault === 'cmdaemon') return lab => setStandInFault(lab, target);
  const profile = profiles.find(one => one === target);
  if (fault === 'cmsh-profile' && profile !== undefined) return lab => setProfile(lab, profile);
  throw new LabProblem(
    'usage',
    fault === 'cmsh-profile' ? `cmsh has no profile "${target}"` : `there is no fault "${fault}"`,
    `quorate lab fault ${faults.join('|')} HOST, or quorate lab fault cmsh-profile ${profiles.join('|')}, or cmdaemon SWITCH=VALUE`,
  );
}

function positiveNumber(text: string): number {
  const value = Number(text);
  if (text.trim() !== '' && Number.isFinite(value) && value > 0) return value;
  throw new InvalidArgumentError('It must be a number above 0.');
}
