// A person at the in-memory cluster who types whatever `status` advises, and brings back the hosts that it asks for.

import type { StatusReport } from '../../src/diagnosis/report.ts';
import { LOCK_TTL_S } from '../../src/etcd/client/lock/key.ts';
import { MANIFEST } from '../../src/lab/standin/kubernetes/manifest.ts';
import type { MemoryCluster } from '../../src/memory-cluster/cluster.ts';
import { execute } from '../../src/memory-cluster/connection.ts';
import { bringBack } from '../../src/memory-cluster/events.ts';
import { mountDisk } from '../support/cluster-events.ts';
import { acceptOn } from '../support/memory-cluster/record.ts';
import { type MemoryRun, runOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';

export interface Step {
  readonly typed: string;
  readonly run?: MemoryRun;
}

const MOST_STEPS = 14;
/** Longer than BCM takes to start or stop a member. */
const SETTLE_S = 45;
const ABSENCES = ['node-off', 'node-unreachable', 'node-slow', 'login-fails', 'host-unknown'];
const WAITS = ['etcd-starting', 'no-leader', 'etcd-unsteady'];

export const errorsIn = ({ causes }: StatusReport) => causes.filter(({ severity }) => severity === 'error');

interface Habits {
  /** Chooses the findings that the person wants to be rid of. By default, these are the errors. */
  readonly isOpen?: (cause: StatusReport['causes'][number]) => boolean;
  /** True if the person knows that the old data are gone, and accepts the new cluster when `status` reports that. */
  readonly acceptsLoss?: boolean;
  /** True if the person takes the nodes that are off for lost, and so follows the plan under "Only if". */
  readonly givesUpNodes?: boolean;
  readonly onReport?: (report: StatusReport) => void;
}

/**
 * Returns the last report: one without open findings, or one that leaves a decision to the person. Throws if an advised
 * command fails.
 */
export async function followAdvice(
  cluster: MemoryCluster,
  afterStep: (step: Step) => unknown = () => {},
  { isOpen = ({ severity }) => severity === 'error', onReport, acceptsLoss, givesUpNodes }: Habits = {},
) {
  const typed: string[] = [];
  for (;;) {
    const found = await statusOn(cluster);
    const report = acceptsLoss && found.causes[0]?.kind === 'cluster-reset' ? await acceptOn(cluster) : found;
    onReport?.(report);
    const advised = givesUpNodes ? withFallback(report) : report;
    const step = typed.length < MOST_STEPS && report.causes.some(isOpen) && (await takeStep(cluster, advised));
    if (!step) return { report, typed, isCircle: typed.length === MOST_STEPS };
    typed.push(step.run ? `${step.typed} → ${step.run.outcome} ${step.run.error?.message ?? ''}`.trim() : step.typed);
    if (step.run && step.run.outcome !== 'done') throw new Error(`an advised command has failed:\n${typed.join('\n')}`);
    await cluster.pass(SETTLE_S);
    await afterStep(step);
  }
}

function withFallback(report: StatusReport): StatusReport {
  const { plan } = report.fallback ?? report;
  const { command = null, run } = plan[0] ?? {};
  const causes = report.causes.filter(({ kind }) => !ABSENCES.includes(kind));
  return { ...report, causes, plan, advice: { ...report.advice, command, run } };
}

async function takeStep(cluster: MemoryCluster, report: StatusReport): Promise<Step | undefined> {
  const [cause] = report.causes;
  // The lost nodes are really off, so the step that makes sure of that needs no action.
  const { command, run } = report.plan[0]?.action.startsWith('make sure that') ? report.plan[1] : report.advice;
  if (command) {
    if (run) return { typed: command, run: await runAfterLock(cluster, run) };
    for (const line of command.split(' && ')) await typeInShell(cluster, line);
    return { typed: command };
  }
  if (cause && WAITS.includes(cause.kind)) return { typed: `wait: ${cause.text}` };
  if (cause?.kind === 'api-server-cut-off') return correctApiServers(cluster, cause.hint);
  const absent = cluster.nodes.filter(({ name }) => cause?.text.includes(name));
  if (!cause || !ABSENCES.includes(cause.kind) || absent.length === 0) return undefined;
  // Provisioning would delete the data of a node that has lost its role, unless the hint is followed.
  for (const { hint = '' } of report.causes.filter(({ kind }) => ABSENCES.includes(kind)))
    for (const [, nodes] of hint.matchAll(/protect-data -e nodes=(\w+)/g))
      await runAfterLock(cluster, { playbook: 'protect-data', inputs: { nodes }, allow: [] });
  bringBack(cluster, ...absent.map(({ name }) => name));
  return { typed: `bring back: ${cause.text}` };
}

/** Edits the manifests of the API servers, for which `status` has no command while none of them works. */
function correctApiServers({ machines }: MemoryCluster, hint: string): Step {
  const [, urls] = /the members are at (\S+)/.exec(hint);
  for (const { disk } of machines.filter(machine => machine.disk.find(MANIFEST)))
    disk.writeText(MANIFEST, disk.text(MANIFEST).replace(/(?<=--etcd-servers=)[^\s"']+/, urls));
  return { typed: hint };
}

/** In memory, a run cannot see that the process of an earlier one has ended, so it waits until that one's lock expires. */
async function runAfterLock(cluster: MemoryCluster, run: NonNullable<StatusReport['advice']['run']>) {
  const first = await runOn(cluster, run.playbook, run.inputs, run);
  if (first.outcome !== 'locked') return first;
  await cluster.pass(LOCK_TTL_S);
  return await runOn(cluster, run.playbook, run.inputs, run);
}

/** The model has no shell, so this takes the program and its plain words from the line. */
async function typeInShell(cluster: MemoryCluster, line: string): Promise<void> {
  const [, cmsh] = /^cmsh -c '(.*)'$/.exec(line) ?? [];
  if (cmsh !== undefined) return await cluster.cmsh(cmsh);
  const [, host = '', words = ''] = /^ssh (\w+) (.*)$/.exec(line) ?? /^\S+\/(\w+)\/bin\/(.*)$/.exec(line) ?? [];
  if (words.startsWith('mount ')) return mountDisk(cluster, host);
  const { code, stderr } = await execute(cluster, cluster.machine(host), { argv: words.split(' ') });
  if (code !== 0) throw new Error(`${line}: ${stderr}`);
}
