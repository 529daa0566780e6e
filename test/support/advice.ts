// Does as `quorate status` says, as somebody would who types its advice and thinks nothing of their own.
import { setTimeout as sleep } from 'node:timers/promises';
import type { TestLab } from './lab.ts';
import { cmsh, quickly, until } from './runs.ts';

/** What `quorate status --json` has as `advice`: the command to type now, or why there is none. */
interface Advice {
  readonly command: string | null;
  readonly reason: string;
}

export interface Followed {
  /** The commands that were typed, in their order. */
  readonly typed: readonly string[];
  /** Why there is nothing left to type. */
  readonly reason: string;
}

const MOST_COMMANDS = 3;

/**
 * Types what is advised until nothing is. Throws where that takes more than three commands, or where a command comes back though the
 * one before it has changed nothing.
 */
export async function followAdvice(lab: TestLab): Promise<Followed> {
  const typed: string[] = [];
  const seen = new Set<string>();
  for (;;) {
    const { command, reason } = await waitForAdvice(lab, advice => !advice.reason.includes('until they elect one'));
    // A new lab has no snapshot yet, which is the last thing that status sees to.
    if (command === null || reason.startsWith('there is no snapshot of this cluster')) return { typed, reason };
    const situation = `${command}\n${await situationOf(lab)}`;
    const story = [...typed, command].join('\n  ');
    if (seen.has(situation)) throw new Error(`advised again, and nothing has changed since:\n  ${story}`);
    if (typed.length === MOST_COMMANDS) throw new Error(`still not well after ${MOST_COMMANDS} commands:\n  ${story}`);
    seen.add(situation);
    typed.push(command);
    await type(lab, command);
  }
}

/** Asks until the advice is as wanted. After a minute, throws with the last one. */
export async function waitForAdvice(lab: TestLab, isWanted: (advice: Advice) => boolean): Promise<Advice> {
  let advice: Advice = { command: null, reason: '' };
  await until('other advice', async () => {
    advice = await adviceOf(lab);
    return isWanted(advice);
  }).catch((cause: unknown) => {
    throw new Error(`the last advice was ${JSON.stringify(advice)}`, { cause });
  });
  return advice;
}

async function adviceOf(lab: TestLab): Promise<Advice> {
  const { stdout, stderr } = await lab.exec('headnode', ['quorate', 'status', '--json']);
  const { advice } = JSON.parse(stdout || '{}');
  if (typeof advice?.reason !== 'string') throw new Error(`status gives no advice: ${stdout}${stderr}`);
  return advice;
}

/** In a login shell, as it stands there. A run is told that its question is answered, and need not watch health for long. */
export async function type(lab: TestLab, command: string): Promise<number> {
  const run = /^quorate run (.*)$/.exec(command)?.[1];
  const isResume = command.startsWith('quorate resume');
  const words = run === undefined ? command : `quorate run ${quickly(run.split(' ')).join(' ')}`;
  const { exitCode, stdout, stderr } = await lab.exec('headnode', [
    ...['bash', '--login', '-c'],
    run === undefined && !isResume ? words : `${words} --yes`,
  ]);
  // A command may fail and lead on all the same; what it said is of use where nothing does.
  if (exitCode !== 0) process.stderr.write(`${command} ended with ${exitCode}:\n${stdout}${stderr}\n`);
  return exitCode;
}

/** What a command can have changed: members, their state, the overlays, and alarms. */
async function situationOf(lab: TestLab): Promise<string> {
  const nodes = (await cmsh(lab, 'device; list -f hostname')).match(/\b\S*\d+\b/g) ?? [];
  const states = nodes.map(async node => {
    const look = 'systemctl is-active etcd; module load etcd && etcdctl member list && etcdctl alarm list';
    return (await lab.exec(node, ['bash', '--login', '-c', look])).stdout;
  });
  const overlays = await cmsh(lab, 'configurationoverlay; list -f name,nodes');
  return [...(await Promise.all(states)), overlays].join('\n');
}

/** What does not need a command comes about by itself: BCM starts again what has ended. */
export async function untilWell(lab: TestLab, voters: readonly string[]): Promise<void> {
  const [first = ''] = voters;
  for (const deadlineMs = Date.now() + 60_000; ; await sleep(500)) {
    const health = 'module load etcd && etcdctl endpoint health --cluster && etcdctl alarm list';
    const { exitCode, stdout, stderr } = await lab.exec(first, ['bash', '--login', '-c', health]);
    if (exitCode === 0 && !stdout.includes('alarm:')) return;
    if (Date.now() > deadlineMs) throw new Error(`the members are not well: ${stdout}${stderr}`);
  }
}
