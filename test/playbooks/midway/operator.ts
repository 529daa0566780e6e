// A person at the in-memory cluster who types printed commands literally. Their `status` knows the runs that they began.

import { drift } from '../../../src/etcd/guards/drift.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { AtMoment, Connect } from '../../../src/memory-cluster/process.ts';
import { VERSION } from '../../../src/runner/journal/format.ts';
import { unfinishedRun } from '../../../src/runner/recovery/earlier-runs/unfinished-run.ts';
import type { Prompts } from '../../../src/runner/run-deps.ts';
import { type MemoryRun, runOn, stageOn } from '../../support/memory-cluster/runs.ts';
import { checkStatusOn } from '../../support/memory-cluster/status.ts';

/** `format` is that of the journals which the operator's runs leave. */
export function operatorAt(cluster: MemoryCluster, format = VERSION) {
  const runs = new Map<string, { job: string; about: object; last: MemoryRun }>();

  async function* earlierRuns() {
    for (const [run, { about, last }] of [...runs].toReversed())
      yield { run, outcome: last.outcome, header: { journal: format, run, about }, events: cluster.journals.get(run) };
  }

  async function status() {
    const records = { unfinishedRun: now => unfinishedRun(earlierRuns(), now, drift) };
    return (await checkStatusOn(cluster, { records })).report;
  }

  async function type(
    command: string,
    at?: AtMoment,
    connect?: Connect,
    prompts?: Prompts,
  ): Promise<Pick<MemoryRun, 'error' | 'events'>> {
    const [, verb, name = ''] = /^quorate (run|resume) (\S+)/.exec(command) ?? [];
    if (verb === undefined) {
      const { exitCode, said } = await stageOn(cluster).type(command);
      return { events: [], error: exitCode === 0 ? undefined : { code: 'command-failed', message: said } };
    }
    const allow = [...command.matchAll(/--allow (\S+)/g)].flatMap(([, risks]) => risks.split(','));
    if (verb === 'resume') {
      const run = runs.get(name);
      run.last = await run.last.resume({ allow, at });
      return run.last;
    }
    const inputs = Object.fromEntries([...command.matchAll(/-e (\w+)=(\S+)/g)].map(([, key, value]) => [key, value]));
    const job = JSON.stringify([name, inputs]);
    const last = await runOn(cluster, name, inputs, {
      allow,
      at,
      connect,
      prompts,
      repeated: runs.values().some(run => run.job === job),
    });
    const inventory = { hosts: cluster.machines.map(({ name }) => ({ name })), groups: {} };
    const about = { playbook: name, cwd: '/', inputs, inventory, options: { allow } };
    runs.set([...cluster.journals.keys()].at(-1), { job, about, last });
    return last;
  }

  return { status, type, earlierRuns };
}

/** Acts once, when the first task with such a name has ended. */
export function after(task: string, act: () => 'stop' | undefined): AtMoment {
  let isDue = true;
  return ({ event }) => {
    if (!isDue || event?.type !== 'ended' || !event.where.name.startsWith(task)) return undefined;
    isDue = false;
    return act();
  };
}

export const nextOf = ({ events }): readonly string[] =>
  events.findLast(({ type }) => type === 'run-ended')?.next ?? [];

/** Returns the command with which `snapshot-without-quorum` ends. */
export const printedRestore = ({ events }): string | undefined =>
  events.flatMap(({ text }) => /quorate run restore-cluster.*$/.exec(text ?? '')?.[0] ?? []).at(-1);

/** Takes a snapshot, and returns the command that rolls three serving members back to it. */
export async function rollBackCommand(cluster: MemoryCluster): Promise<string> {
  const { events } = await runOn(cluster, '- hosts: node001\n  tasks: [etcd_snapshot: { member: node001 }]\n');
  const { path } = events.find(({ type, where }) => type === 'ended' && where.module === 'etcd_snapshot').result;
  return `quorate run restore-cluster -e nodes=node001,node002,node003 -e snapshot=${path} -e despite_quorum=true --allow quorum-lost --allow newer-data`;
}
