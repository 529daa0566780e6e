// Plays a test case on a practice cluster that is made for it, and removed afterwards.

import { dirname, join, relative, resolve, sep } from 'node:path';
import { execPath } from 'node:process';
import { execa } from 'execa';
import { isShippedName } from '../core/commands/next-command.ts';
import { Cancelled } from '../core/failure.ts';
import type { Io } from '../io/io.ts';
import { type CommandResult, thisMachine } from '../lab/machine.ts';
import { mostNodes } from '../lab/names.ts';
import { LabProblem } from '../lab/problem.ts';
import { NODES } from '../memory-cluster/cluster.ts';
import { faultsOf, releaseOf, type TestCase } from '../playbook-tests/cases.ts';
import { emptyPlays } from '../playbook-tests/empty-plays.ts';
import { labWatch } from '../playbook-tests/lab-watch.ts';
import { Stubs } from '../playbook-tests/memory/stubs.ts';
import { TestFailure } from '../playbook-tests/problem.ts';
import { type JudgedTrial, playTrial } from '../playbook-tests/trial.ts';
import { type LabDriver, labDriver } from '../stage/lab/driver.ts';
import { LAB_PLATFORMS, labStage } from '../stage/lab/lab-stage.ts';
import { clusterFor } from './in-memory.ts';
import { NotStarted, plannerFor, type TestPlan } from './planner.ts';
import { sandboxed } from './sandbox.ts';

const PROJECT = '/root/project';
const LAB_SIZES = [1, 3, 5, 7];

export function whyNotOnLab({ test, platform, members, nodes }: TestCase): string | undefined {
  if (!LAB_PLATFORMS.includes(platform)) return `the practice cluster has no platform ${platform}`;
  if (!LAB_SIZES.includes(members)) return `the practice cluster begins with ${LAB_SIZES.join(', ')} members`;
  if (nodes.length > mostNodes) return `the practice cluster has at most ${mostNodes} nodes`;
  if (test.given?.etcd?.startsWith('3.6')) return 'the practice cluster has no etcd 3.6';
  if (platform === 'bcm' && test.given?.groups) return 'under BCM, the groups of the practice cluster come from cmsh';
  if (platform === 'bcm' && test.given?.site?.some(trait => ['no-module', 'module-without-endpoints'].includes(trait)))
    return 'a test needs the environment module to examine the practice cluster';
  const needsApiServer = faultsOf(test).some(({ fault }) => fault.needsApiServer);
  return platform === 'systemd' && needsApiServer ? 'the practice cluster has no API server under systemd' : undefined;
}

/** Runs a test case on a temporary lab. Throws `LabProblem` if the lab cannot be created. */
export async function playOnLab(io: Io, testCase: TestCase, stop: AbortSignal): Promise<JudgedTrial> {
  const { test, platform, members, nodes } = testCase;
  const { planned, needsAnsible } = await readAhead(io, testCase);
  const machine = thisMachine({ packageRoot: io.packageRoot, environment: io.env, signal: stop, say: () => {} });
  const lab = labDriver(machine, `tests-${io.random(3)}`, words => labCommand(io, words));
  try {
    const size = ['--nodes', `${nodes.length}`, '--members', `${members}`];
    const etcd = test.given?.etcd === undefined ? [] : ['--etcd', test.given.etcd.slice(0, 3)];
    const up = await lab.lab(
      'up',
      '--platform',
      platform,
      ...size,
      ...etcd,
      ...bcmOptions(testCase),
      ...(needsAnsible ? ['--ansible'] : []),
    );
    if (up.exitCode !== 0) throw new LabProblem('failed', `--lab needs a practice cluster:\n${up.stderr.trim()}`);
    const groups = Object.entries(test.given?.groups ?? {}).map(
      ([name, hosts]) => `\n[${name}]\n${hosts.join('\n')}\n`,
    );
    if (groups.length > 0) await lab.must('headnode', ['tee', '-a', '/etc/ansible/hosts'], groups.join(''));
    const playbook = await copyProject(io, lab, testCase.playbook);
    const stage = await labStage(inFolder(lab, playbook.folder));
    const trial = await playTrial(stage, labWatch(stage, nodes), { ...testCase, playbook: playbook.path });
    return { ...trial, assumptions: planned ? emptyPlays(planned, trial.events) : [] };
  } catch (error) {
    throw stop.aborted ? new Cancelled('the tests were interrupted') : error;
  } finally {
    await lab.lab('down');
  }
}

function bcmOptions({ test, platform }: TestCase): readonly string[] {
  if (platform !== 'bcm') return [];
  const site = test.given?.site ?? [];
  return ['--bcm', releaseOf(test), ...(site.length > 0 ? ['--site', site.join()] : [])];
}

/** Reads the user's playbook here, to learn what its lab needs. If that fails, the run on the lab reports why. */
async function readAhead(io: Io, testCase: TestCase): Promise<{ planned?: TestPlan; needsAnsible: boolean }> {
  const { playbook, test, members } = testCase;
  if (isShippedName(playbook)) return { needsAnsible: false };
  const sandbox = sandboxed(io, new Stubs(test.answers ?? []));
  const cluster = await clusterFor({ ...testCase, members: Math.min(members, NODES.length) });
  try {
    const planned = await plannerFor(sandbox.io, testCase, [])(cluster, playbook, test.run.inputs ?? {});
    return { planned, needsAnsible: sandbox.needsAnsible() };
  } catch (error) {
    if (!(error instanceof NotStarted || error instanceof TestFailure)) throw error;
    return { needsAnsible: sandbox.needsAnsible() };
  }
}

/** Runs `quorate lab` in a separate process, because a lab marks the processes that belong to it. */
async function labCommand(io: Io, words: readonly string[]): Promise<CommandResult> {
  const program = join(io.packageRoot, 'dist/quorate.js');
  const options = { reject: false, stdin: 'ignore', env: { ...io.env }, extendEnv: false } as const;
  const { exitCode = 128, stdout, stderr } = await execa(execPath, [program, 'lab', ...words], options);
  return { exitCode, stdout, stderr };
}

/** Copies the working directory to the head node, or the playbook's folder if that lies outside of it. */
async function copyProject(io: Io, lab: LabDriver, playbook: string): Promise<{ path: string; folder: string }> {
  if (isShippedName(playbook)) return { path: playbook, folder: '/root' };
  const whole = resolve(io.cwd, playbook);
  const root = whole.startsWith(`${io.cwd}${sep}`) ? io.cwd : dirname(whole);
  const packing = ['--create', '--gzip', '--exclude=node_modules', '--exclude=.git', '--directory', root, '.'];
  const { stdout, failed, stderr } = await execa('tar', packing, { encoding: 'base64', reject: false });
  if (failed) {
    const why = Buffer.from(stderr, 'base64').toString().trim() || 'it is too large';
    throw new LabProblem(
      'usage',
      `${root} cannot be copied to the practice cluster: ${why}`,
      'begin in the folder of the project',
    );
  }
  const unpacking = `mkdir ${PROJECT} && base64 -d | tar --extract --gzip --no-same-owner --no-same-permissions -C ${PROJECT}`;
  await lab.must('headnode', ['sh', '-c', unpacking], stdout);
  return { path: `./${relative(root, whole)}`, folder: PROJECT };
}

/** Returns a driver that runs quorate in `folder`, so that it finds the quorate.yml and ansible.cfg there. */
function inFolder(lab: LabDriver, folder: string): LabDriver {
  const begun = (argv: readonly string[]) => (argv[0] === 'quorate' ? ['env', `--chdir=${folder}`, ...argv] : argv);
  return { ...lab, exec: (host, argv, input) => lab.exec(host, begun(argv), input) };
}
