// What quorate's own records cost: the digests of variables, the comparison at a resume, and the list of changes. Plain tools keep no
// such records, so there is no floor. With `QUORATE_BASELINE`, another version takes turns with this one.
import { mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { type Site, startSite } from '../test/support/site.ts';
import { baselines, type Command, medianTimes, printHead, printRow, ratio, seconds } from './compare-times.ts';

const HOSTS = 5;
const TASK_FAILED = 4;

const times = (count: number, make: (n: number) => string): string[] =>
  Array.from({ length: count }, (_, n) => make(n));

/** Each of ten commands uses one variable. */
const commands = times(10, n => `command: echo {{ variable${n} }}`);

const changes = (count: number): string[] =>
  times(count, n => `copy: { dest: /run/file${n}, content: "{{ variable${n} }}" }`);

function writeProject({ folder, nodes }: Site, variables: number, tasks: readonly string[]): void {
  const play = ['- hosts: all', '  gather_facts: false', '  vars_files: [variables.yml]', '  tasks:'];
  writeFileSync(join(folder, 'site.yml'), [...play, ...tasks.map(task => `    - ${task}`)].join('\n'));
  writeFileSync(join(folder, 'variables.yml'), times(variables, n => `variable${n}: value ${n}`).join('\n'));
  writeFileSync(join(folder, 'inventory'), nodes.join('\n'));
}

export async function compareRecords(scratch: string): Promise<void> {
  await using site = await startSite({ nodes: HOSTS, gateways: 0 });
  const programs = ['bin/quorate', ...baselines].map(program => resolve(program));
  const typed = (verb: string) => (program: string, state: string) =>
    site.onHead([`QUORATE_STATE_DIR=${state}`, program, verb, 'site.yml', '-i', 'inventory']);

  /** Runs the playbook until its last task fails, and returns a resume that gets as far again. */
  async function resume(program: string, state: string): Promise<Command> {
    const [ssh = '', ...args] = typed('run')(program, state);
    await execa(ssh, args, { stdin: 'ignore', reject: false });
    const script = `"$0" resume ${readdirSync(join(state, 'runs')).at(0)}; test $? = ${TASK_FAILED}`;
    return site.onHead([`QUORATE_STATE_DIR=${state}`, 'sh', '-c', script, program]);
  }

  const failure = 'command: test -e /nonexistent';
  const loads = [
    ['a run with 10 variables', 10, commands, typed('run')],
    ['a run with 5,000 variables', 5000, commands, typed('run')],
    ['a plan with 10 changes', 10, changes(10), typed('plan')],
    ['a plan with 200 changes', 200, changes(200), typed('plan')],
    ['a resume after 10 tasks, with 10 variables', 10, [...commands, failure], resume],
    ['a resume after 200 tasks, with 5,000 variables', 5000, [...changes(200), failure], resume],
  ] as const;
  printHead(`on each of ${HOSTS} hosts`, 'quorate', ...baselines.map(program => `times ${program}`));
  for (const [title, variables, tasks, commandOf] of loads) {
    writeProject(site, variables, tasks);
    const ways: Command[] = [];
    for (const program of programs) ways.push(await commandOf(program, mkdtempSync(`${scratch}/`)));
    const [ms, ...others] = await medianTimes(ways);
    printRow(title, seconds(ms), ...others.map(otherMs => ratio(ms, otherMs)));
  }
}
