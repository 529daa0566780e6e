// Runs playbooks on a practice cluster, and inspects the cluster independently of quorate.

import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import type { StampedEvent } from '../../src/core/event.ts';
import { mustReadRecord } from '../../src/lab/record.ts';
import { addressOf, cmsh, isActive, overlayOf, waitUntilServing } from '../../src/stage/lab/by-hand.ts';
import { eventIn, runFrom } from '../../src/stage/lab/runs.ts';
import type { StageRun } from '../../src/stage/stage.ts';
import { etcdctlArgv, projectRoot, quickly, type TestLab } from './lab.ts';

export { replaceDisk, startLearnerByHand } from '../../src/stage/lab/by-hand.ts';
export { runPlaybook, runTasks } from '../../src/stage/lab/runs.ts';
export { overlays } from './stage/lab-stage.ts';
export { addressOf, cmsh, isActive, quickly, waitUntilServing as serve };

export type LabRun = StageRun;

const HOLD_AFTER = '/root/hold-after.mjs';
const LET_GO = '/root/let-go';

/** Runs a playbook on the head node, and pauses it for `then` after the first task whose name starts with `task`. */
export async function runPlaybookUntil(
  lab: TestLab,
  words: readonly string[],
  task: string,
  then: () => Promise<unknown>,
): Promise<LabRun> {
  await lab.must('headnode', ['rm', '-f', LET_GO]);
  await lab.must('headnode', ['tee', HOLD_AFTER], await readFile(new URL('./hold-after.mjs', import.meta.url), 'utf8'));
  const held = ['env', `NODE_OPTIONS=--import=${HOLD_AFTER}`, `QUORATE_LET_GO=${LET_GO}`, `QUORATE_HOLD_AFTER=${task}`];
  const argv = [...held, 'quorate', 'run', ...quickly(words), '--yes', '--json'];
  const isThen = (event: StampedEvent) => event.type === 'ended' && event.where.name.startsWith(task);
  const { happened, ...run } = await disturb(lab, argv, isThen, () =>
    then().finally(() => lab.must('headnode', ['touch', LET_GO])),
  );
  if (!happened) throw new Error(`no task ${task} ended: ${JSON.stringify(run.events)}`);
  return run;
}

/** Runs quorate with `--json` on the head node, and calls `then` at the first event that matches `when`. */
export async function disturb(
  lab: TestLab,
  argv: readonly string[],
  when: (event: StampedEvent) => boolean,
  then: () => Promise<unknown>,
): Promise<LabRun & { readonly happened: boolean }> {
  const run = execa('bin/quorate', ['lab', 'exec', '--name', lab.name, 'headnode', '--', ...argv], {
    cwd: projectRoot,
    reject: false,
    stdin: 'ignore',
    timeout: 600_000,
  });
  let happening: Promise<unknown> | undefined;
  for await (const line of run.iterable()) {
    const event = eventIn(line);
    if (event !== undefined && when(event) && happening === undefined) {
      happening = then();
      // It is waited for when the run has ended.
      happening.catch(() => undefined);
    }
  }
  await happening;
  const { exitCode = 128, stdout, stderr } = await run;
  return { ...runFrom(exitCode, stdout, stderr), happened: happening !== undefined };
}

/** The host of a member; some sites call it `etcd-HOST`. */
export const hostOfMember = (name: string): string => name.replace(/^etcd-(?=(head)?node)/, '');

/** Lists the hosts of the members, with `unstarted` or `learner` appended if that applies. */
export async function memberList(lab: TestLab, askedNode: string): Promise<readonly string[]> {
  const lines = (await lab.etcdctl(askedNode, 'member list')).trim().split('\n');
  const described = lines.map(line => {
    const [, state, name = '', , , learner] = line.split(', ');
    return [hostOfMember(name), state === 'unstarted' ? state : '', learner === 'true' ? 'learner' : '']
      .filter(Boolean)
      .join(' ');
  });
  return described.sort();
}

/** Returns the leader's node. `viaNode` must run a healthy member. */
export async function leaderOf(lab: TestLab, viaNode: string): Promise<string> {
  // If a member is down, etcdctl exits with 1 but still prints the others.
  const table = (await lab.exec(viaNode, etcdctlArgv('endpoint status --cluster'))).stdout;
  const [url] =
    table
      .split('\n')
      .find(line => line.split(', ')[4] === 'true')
      ?.split(', ') ?? [];
  const node = url === undefined ? undefined : /10\.141\.0\.(\d)/.exec(url)?.[1];
  if (node === undefined) throw new Error(`nobody leads: ${table}`);
  return `node00${node}`;
}

/** The ID that etcd lists for a peer URL's node, in hexadecimal. */
export async function memberId(lab: TestLab, viaNode: string, node: string): Promise<string> {
  const list = await lab.etcdctl(viaNode, 'member list');
  const line = list.split('\n').find(one => one.includes(`https://${addressOf(node)}:`));
  if (line === undefined) throw new Error(`${node} is no member: ${list}`);
  return line.split(', ')[0] ?? '';
}

export async function newestRun(lab: TestLab): Promise<{ run: string; outcome: string }> {
  return JSON.parse(await lab.must('headnode', ['quorate', 'runs', '--json']))[0];
}

/** Resumes the newest run, which must succeed, and returns its output. */
export async function resumeNewest(lab: TestLab): Promise<string> {
  return await lab.must('headnode', ['quorate', 'resume', (await newestRun(lab)).run, '--yes']);
}

/** Kills the run on the head node. It must have been given an input, because only then does its process get this title. */
export const killRun = (lab: TestLab): Promise<string> =>
  lab.must('headnode', ['pkill', '-KILL', '-f', '^quorate run ']);

/** Puts `-e` before each assignment. */
export const inputs = (...assignments: string[]): string[] => assignments.flatMap(one => ['-e', one]);

/** Polls until the condition holds. Throws after `limitMs`. */
export async function until(what: string, is: () => Promise<boolean>, limitMs = 60_000): Promise<void> {
  for (const deadlineMs = Date.now() + limitMs; !(await is()); await sleep(300))
    if (Date.now() > deadlineMs) throw new Error(`${what}: not within ${limitMs} ms`);
}

/** Removes a member as in section 5 of the article, and keeps its data. `viaNode` runs another member. */
export async function removeByHand(lab: TestLab, node: string, viaNode: string): Promise<void> {
  const id = await memberId(lab, viaNode, node);
  await cmsh(lab, `configurationoverlay; use ${await overlayOf(lab)}; removefrom nodes ${node}; commit`);
  await until(`${node} is stopped`, async () => !(await isActive(lab, node)));
  await lab.etcdctl(viaNode, `member remove ${id}`);
}

/** Adds a learner without starting it, as in section 6.2 of the article. */
export async function addByHand(lab: TestLab, node: string, viaNode: string): Promise<void> {
  const { etcdPorts } = await mustReadRecord(lab.paths, lab.name);
  const words = `member add ${node} --learner --peer-urls=https://${addressOf(node)}:${etcdPorts.peer}`;
  await until(`${node} is added`, async () => (await lab.exec(viaNode, etcdctlArgv(words))).exitCode === 0);
}

/** Puts a node that is still a member back into its overlay, and waits until all of these serve. */
export async function startByHand(lab: TestLab, node: string, all: readonly string[]): Promise<void> {
  await cmsh(lab, `configurationoverlay; use ${await overlayOf(lab)}; append nodes ${node}; commit`);
  await until(`${node} runs`, () => isActive(lab, node));
  await waitUntilServing(lab, all);
}
