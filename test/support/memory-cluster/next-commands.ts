// Judges the commands that a run prints as the next ones.
import { refusalsOf } from '../../../src/core/guard.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { type Inputs, type MemoryRun, runOn } from './runs.ts';

export interface Job {
  readonly playbook: string;
  readonly inputs: Inputs;
  readonly allow?: readonly string[];
}

/** These risks discard writes that etcd has acknowledged. */
const DISCARDING = /--allow \S*(newer-data|only-copy|has-quorum)/;

/** Returns the commands on a run's `next` lines, and those that end its messages. */
function printedCommands({ events }: MemoryRun): readonly string[] {
  const messages = events.flatMap(event => (event.type === 'ended' && event.text ? [event.text] : []));
  const advised = messages.flatMap(text => /quorate run [a-z-]+( (-e|--allow) \S+)*$/.exec(text)?.[0] ?? []);
  return [...(events.findLast(event => event.type === 'run-ended')?.next ?? []), ...advised];
}

/**
 * Returns the runs that `run` suggests. In memory, `quorate run` without a playbook stands for the command that was typed.
 * Without new options it is left out, because it is meant for the time after the cause has been removed.
 */
export function suggestedJobs(run: MemoryRun, typed: Job): readonly Job[] {
  const commands = printedCommands(run).filter(command => command.startsWith('quorate run '));
  return commands.map(command => {
    const [, playbook] = /^quorate run (\w\S+)/.exec(command) ?? [];
    const allow = [...command.matchAll(/--allow (\S+)/g)].flatMap(([, risks = '']) => risks.split(','));
    const inputs = Object.fromEntries([...command.matchAll(/-e (\w+)=(\S+)/g)].map(([, name, value]) => [name, value]));
    if (playbook !== undefined) return { playbook, inputs, allow };
    return {
      playbook: typed.playbook,
      inputs: { ...typed.inputs, ...inputs },
      allow: [...(typed.allow ?? []), ...allow],
    };
  });
}

/** Describes each printed command that would be refused, or would discard writes. They are tried in check mode. */
export async function flawsOfNextCommands(
  cluster: MemoryCluster,
  run: MemoryRun,
  typed: Job,
): Promise<readonly string[]> {
  const flaws = printedCommands(run)
    .filter(command => DISCARDING.test(command))
    .map(command => `${command} discards writes`);
  for (const job of suggestedJobs(run, typed)) {
    const why = await whyRefused(cluster, job);
    if (why !== undefined) flaws.push(`${job.playbook} ${JSON.stringify(job.inputs)} is printed, but refused: ${why}`);
  }
  return flaws;
}

async function whyRefused(cluster: MemoryCluster, { playbook, inputs, allow = [] }: Job): Promise<string | undefined> {
  const { error, events } = await runOn(cluster, playbook, inputs, { allow, check: true });
  const refusals = events.flatMap(event => (event.type === 'judged' ? refusalsOf(event.verdict) : []));
  const open = refusals.find(({ name }) => !allow.includes(name));
  return open ? `${open.name}: ${open.reason}` : error?.message;
}
