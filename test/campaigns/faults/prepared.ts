// The scenarios of the campaigns, with timeouts that are short enough to wait for.
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import type { Scenario } from '../../playbooks/scenario.ts';
import { projectRoot, succeeded, type TestLab } from '../../support/lab.ts';
import { startLab } from '../../support/start-lab.ts';
import { MEMBERS, prepared, scenarioOf } from '../prepare.ts';

/** The first three are members. */
export const NODES = ['node001', 'node002', 'node003', 'node004', 'node005'];
/** The options with which the lab for these scenarios is created. */
const LAB_OPTIONS = ['--nodes', String(NODES.length), '--members', String(MEMBERS), '--scale', '0.02'];

/** In seconds, for the playbooks that have such an input. */
const WAITS: Readonly<Record<string, number>> = {
  start_timeout: 30,
  stop_timeout: 20,
  stall_timeout: 15,
  settle_timeout: 15,
  provision_timeout: 60,
};

/** A command that runs longer than this counts as hung. */
const LIMIT_S = 300;
const PEAK = '/root/peak.mjs';

export interface Prepared {
  readonly playbook: string;
  readonly scenario: Scenario;
  /** The arguments of `quorate run`. */
  readonly words: readonly string[];
  /** The nodes that the run's inputs name. */
  readonly subjects: readonly string[];
}

/** Makes the lab whose checkpoint `base` all scenarios begin from. */
export async function makeLab(lab: TestLab): Promise<void> {
  await startLab(lab, LAB_OPTIONS);
  await lab.must(
    'headnode',
    ['tee', PEAK],
    await readFile(fileURLToPath(new URL('./peak.mjs', import.meta.url)), 'utf8'),
  );
  succeeded(await lab.lab('checkpoint', 'base'));
}

/** Wraps a quorate command so that it is killed if it hangs, and its memory use is recorded. */
export const observed = (...words: readonly string[]): readonly string[] => [
  ...['timeout', '--signal=KILL', String(LIMIT_S), 'env', `NODE_OPTIONS=--import=${PEAK}`, 'quorate'],
  ...words,
  ...['--yes', '--json'],
];

/** The peak memory of any quorate process since the scenario began, in MB, or 0 if all were killed. */
export async function peakMb(lab: TestLab): Promise<number> {
  const { stdout } = await lab.exec('headnode', ['cat', '/root/peak']);
  return Math.round(Math.max(0, ...stdout.split('\n').map(Number)) / 1024);
}

/** Brings the cluster into a scenario's initial state. The lab must have the checkpoint `base`. */
export async function prepare(lab: TestLab, playbook: string): Promise<Prepared> {
  const { words } = await prepared(lab, playbook);
  return {
    playbook,
    scenario: scenarioOf(playbook),
    words: [...words, ...(await waitsOf(playbook)).flatMap(input => ['-e', input])],
    subjects: [...new Set(words.flatMap(word => word.match(/node\d{3}/g) ?? []))],
  };
}

/** Inputs of a playbook that keep its waits short. */
export async function waitsOf(playbook: string): Promise<readonly string[]> {
  const text = await readFile(`${projectRoot}/playbooks/${playbook}.yml`, 'utf8');
  return Object.entries(WAITS).flatMap(([name, seconds]) =>
    new RegExp(`^ +${name}:$`, 'm').test(text) ? [`${name}=${seconds}`] : [],
  );
}
