// Reports a run that has stopped halfway, with the command that finishes it and the one that takes it back.

import type { Choice } from '../core/commands/choice.ts';
import { isShippedName, type NextRun } from '../core/commands/next-command.ts';
import { shellCommand } from '../core/manual-steps.ts';
import type { HalfDone } from '../core/survey/half-done.ts';
import { type RecoveryCommands, recoveryCommands } from '../core/survey/recovery-commands.ts';
import type { UnfinishedRun } from '../core/survey/unfinished-run.ts';
import { learnersOf, votersOf } from '../etcd/model/cluster.ts';
import { type ClusterEvidence, nodeOfMember } from './checks/check.ts';
import { MANY_FAILURES } from './checks/threats.ts';
import { type Finding, nodesOf } from './finding.ts';
import type { PlacedMember, Situation } from './situation.ts';

const ADDITIONS = ['add-member', 'extend-to-three', 'migrate-member', 'replace-failed-member', 'replace-online-member'];

/** For each playbook that can do without some nodes, the input that names them. */
const DISPENSABLE: ReadonlyMap<string, string> = new Map([
  ['cancel-add', 'node'],
  ['remove-member', 'node'],
  ['replace-failed-member', 'node'],
  ['restore-cluster', 'lost'],
]);

export const addsMember = ({ playbook }: UnfinishedRun): boolean => ADDITIONS.includes(playbook);

export const isRestore = ({ playbook }: UnfinishedRun): boolean => playbook === 'restore-cluster';

const namedBy = ({ inputs }: UnfinishedRun, input = ''): readonly string[] => inputs?.get(input)?.split(',') ?? [];

const namedNodes = (run: UnfinishedRun): readonly string[] =>
  ['node', 'nodes', 'from', 'to', 'replacement'].flatMap(input => namedBy(run, input));

export function canResumeWithout(run: UnfinishedRun, node = ''): boolean {
  const isSetUpAgain = addsMember(run) && namedBy(run, 'replacement').every(other => other === node);
  return !isSetUpAgain && namedBy(run, DISPENSABLE.get(run.playbook)).includes(node);
}

/** Returns the nodes that an addition names, and that are voters at its end. */
export function futureMembers(run: UnfinishedRun): readonly string[] {
  const stays = (node: string): boolean => !canResumeWithout(run, node) && !namedBy(run, 'from').includes(node);
  return addsMember(run) ? [...new Set(namedNodes(run))].filter(stays) : [];
}

/** Returns the nodes whose members an addition removes for good. */
export const leavingMembers = (run: UnfinishedRun): readonly string[] =>
  namedNodes(run).filter(node => !futureMembers(run).includes(node));

export const isReinstalling = (run: UnfinishedRun | undefined, node = ''): boolean =>
  run?.playbook === 'replace-online-member' && futureMembers(run).includes(node);

/** True if `status` can print the command of a new run that finishes this one. */
function canRepeat(run: UnfinishedRun): boolean {
  const finishesIt = addsMember(run) || (run.needsVersion !== undefined && isShippedName(run.playbook));
  return finishesIt && run.inputs !== undefined && !run.hasOtherOptions;
}

/** True if the plan counts on an unfinished run to complete what it has left half done. */
export function awaitsResume({ unfinishedRun: run, nodes, spares, silentHosts = [] }: Situation): boolean {
  if (run?.needsVersion && !canRepeat(run)) return false;
  if (run?.setback !== 'unreachable') return run !== undefined && run.setback === undefined;
  // The plan brings a member's node back before the resume, but it has no such step for any other host.
  const known = [...nodes, ...(run.absentNodes ?? [])].map(({ name }) => name).concat(spares);
  const needed = namedNodes(run);
  return (
    needed.length > 0 && [...needed, ...silentHosts].every(node => known.includes(node) || canResumeWithout(run, node))
  );
}

export function unfinishedRun(evidence: ClusterEvidence): Finding | undefined {
  const { unfinishedRun: run } = evidence;
  if (!run) return undefined;
  // Nobody is at work on this run any more, so a voter that it has left stopped is as bad as any other.
  const hasVoterDown = votersOf(evidence.cluster.members).some(({ health }) => health === 'unhealthy');
  const finding: Finding = {
    kind: 'run-unfinished',
    severity: hasVoterDown ? 'error' : 'warning',
    text: describeRun(run),
    evidence: describeInputs(run),
  };
  const { on, back } = waysOf(run, evidence);
  const onward = (purpose: string): readonly Choice[] => (on === undefined ? [] : [{ purpose, command: on }]);
  // If a voter is down, the run's own change is the likely cause, so taking it back comes first.
  if (run.canUndo && !isWhole(evidence) && awaitsResume(evidence)) {
    const command = continuing('undo', run);
    return { ...finding, concerns: run.nodes, command, choices: onward('To continue it instead') };
  }
  if (awaitsResume(evidence)) return { ...finding, concerns: nodesInHand(run, evidence), command: on, choices: back };
  if (run.needsVersion && on === undefined)
    return { ...finding, note: `Resume it with quorate ${run.needsVersion}, or run its playbook again`, choices: back };
  if (run.setback !== 'declined' && !isHalfway(run, evidence)) return undefined;
  const when = run.setback === 'declined' ? 'after all' : 'once the cause is gone';
  return { ...finding, choices: [...onward(`To finish it ${when}`), ...back] };
}

const continuing = (command: 'resume' | 'undo', { run, placeholders = [] }: UnfinishedRun): string =>
  shellCommand(['quorate', command, run, ...placeholders.flatMap(word => ['-e', word])]);

/** Leaves out the voters whose etcd has failed, because only the resume of a restore would start those. */
function nodesInHand(run: UnfinishedRun, evidence: ClusterEvidence): readonly string[] {
  const failed = votersOf(evidence.cluster.members).filter(voter => {
    const node = nodeOfMember(evidence, voter);
    return node?.report?.unit.state === 'failed' && node.role !== null && !canResumeWithout(run, node.name);
  });
  // The inputs of a user's playbook need not name the nodes that it adds.
  const added = evidence.cluster.members.filter(({ id }) => run.wayBack?.some(({ inputs }) => inputs.id === id));
  return [...new Set([...run.nodes, ...nodesOf(added)])].filter(
    node => isRestore(run) || !nodesOf(failed).includes(node),
  );
}

function describeRun({ run, playbook, setback }: UnfinishedRun): string {
  const text = `the run ${run} of ${playbook} made changes and was not completed`;
  if (setback === undefined) return text;
  return `${text}; ${setback === 'declined' ? 'its last question was answered with no' : 'its last resume got no further'}`;
}

function describeInputs({
  run,
  playbook,
  needsVersion,
  inputs = new Map(),
  hasOtherOptions,
  losses,
}: UnfinishedRun): readonly string[] | undefined {
  const given = [...inputs].map(([name, value]) => `${name}=${value}`);
  const lines = given.length > 0 ? [`its inputs: ${given.join(' ')}`] : [];
  if (losses) lines.push(`finishing it would ${losses}`);
  if (needsVersion) {
    const way = isShippedName(playbook) ? 'typing its command again finishes it' : `quorate ${needsVersion} can`;
    lines.push(`this version cannot resume it, but ${way}`);
  }
  if (hasOtherOptions) lines.push(`to see all that it was given: ${shellCommand(['quorate', 'runs', 'show', run])}`);
  return lines.length > 0 ? lines : undefined;
}

const isWhole = ({ cluster }: ClusterEvidence): boolean =>
  cluster.linearizable && cluster.members.every(({ health }) => health === 'healthy');

/** True if the cluster itself shows that the run has not reached its goal. */
function isHalfway(run: UnfinishedRun, evidence: ClusterEvidence): boolean {
  const { cluster, apiServersAside = [] } = evidence;
  if (isRestore(run)) return !isWhole(evidence) || apiServersAside.length > 0;
  const members = nodesOf(cluster.members);
  const isStillThere = namedBy(run, 'from').some(node => members.includes(node));
  const isEven = votersOf(cluster.members).length % 2 === 0;
  const lacksMember = isEven && namedNodes(run).some(node => !members.includes(node) && !canResumeWithout(run, node));
  return addsMember(run) && (isStillThere || lacksMember || learnerOf(run, evidence) !== undefined);
}

const learnerOf = ({ nodes }: UnfinishedRun, { cluster }: ClusterEvidence): PlacedMember | undefined =>
  learnersOf(cluster.members).find(({ node = '' }) => nodes.includes(node));

function waysOf(run: UnfinishedRun, evidence: ClusterEvidence): RecoveryCommands<NextRun | string> {
  const { playbook, inputs = [], needsVersion, setback } = run;
  const learner = learnerOf(run, evidence);
  const report = learner && nodeOfMember(evidence, learner)?.report;
  // A few recent failures are usual while the platform sets a new member up.
  const isGivenUp =
    report?.unit.state === 'failed' && (report.recentFailures === 0 || report.recentFailures > MANY_FAILURES);
  return recoveryCommands<NextRun | string>({
    resume: needsVersion ? undefined : continuing('resume', run),
    again: canRepeat(run) ? { playbook, inputs: Object.fromEntries(inputs) } : undefined,
    undo: run.canUndo && continuing('undo', run),
    wouldResumeFail: isGivenUp || setback === 'failed',
    halfDone: halfDoneNow(run, evidence),
    offHosts: evidence.nodes.filter(node => !node.report).map(({ name }) => name),
  });
}

/** Completes what the journal says with the present members, and names each by its node. */
function halfDoneNow(run: UnfinishedRun, evidence: ClusterEvidence): readonly HalfDone[] {
  const { members, linearizable } = evidence.cluster;
  if (!linearizable && !isRestore(run)) return [];
  const steps = (run.wayBack ?? []).map(step => {
    const node = members.find(({ id }) => id === step.inputs.id)?.node;
    return node === undefined ? step : { ...step, inputs: { node } };
  });
  const node = addsMember(run) ? learnerOf(run, evidence)?.node : undefined;
  if (node === undefined || steps.some(({ playbook }) => playbook === 'cancel-add')) return steps;
  const removed = leavingMembers(run).filter(leaving => !nodesOf(members).includes(leaving));
  const stays = removed.length === 0 ? undefined : `${removed.join(', ')} stays removed`;
  return [{ what: `an earlier attempt has added ${node}`, playbook: 'cancel-add', inputs: { node }, stays }, ...steps];
}
