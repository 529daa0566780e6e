// Simulates each node's state through the tasks of a playbook, and reports the steps that conflict with that state.

import type { Diagnostic } from '../../core/diagnostic.ts';
import type { Inventory } from '../../core/inventory.ts';
import type { Task } from '../../core/plan.ts';
import type { TaskSequence, TaskSequences } from '../../language/analysis/occurrences/task-order.ts';
import { diagnosticOf } from '../rule.ts';
import { ignoringFailure, memberChangesOf } from '../task-effects.ts';
import { checkAddresses, lacksDelegation } from './addresses.ts';
import { ClusterState } from './cluster-state.ts';
import { copy, restore, snapshot, wipe } from './data.ts';
import { checkEndState } from './end-state.ts';
import type { Findings, ProcedureFinding } from './findings.ts';
import { inferInitialState } from './initial-state.ts';
import { changeMembership } from './members.ts';
import type { Node } from './nodes.ts';
import { commit } from './overlays.ts';
import { restart, start, stop } from './services.ts';
import { type ProcedureStep, procedureOf } from './steps.ts';
import { awaitHealth, awaitMember, awaitUnit, moveLeader } from './waits.ts';

/** Matches the modules that appear only in playbooks that change etcd. */
const ETCD_MODULES = /^(?:etcd|cmsh_overlay$|rsync_dir$|wait_for_(?:learner|member)$)/;

/** Limits the steps, because the checks take quadratic time. No real procedure comes close. */
const MAX_STEPS = 1000;

export interface FoundInProcedure {
  readonly task: Task;
  readonly diagnostic: Diagnostic;
}

export function checkProcedures(sequences: TaskSequences, inventory?: Inventory): readonly FoundInProcedure[] {
  const isAboutEtcd = sequences.some(({ occurrences }) =>
    occurrences.some(at => ETCD_MODULES.test(at.task.module.name) || memberChangesOf(at).length > 0),
  );
  if (!isAboutEtcd) return [];
  // Findings are uncertain if there is a `rescue`, which may expect the failure, or a handler, which may perform the
  // missing step.
  const isCertain = sequences.length === 1;
  // Lint's inventory has no clusters, but its hosts may name their platform.
  const named = [...(inventory?.hosts.values() ?? [])].flatMap(({ vars }) => vars.etcd_platform ?? []);
  const platforms = inventory?.clusters?.map(({ platform }) => platform) ?? named;
  const mayBeBcm = platforms.length === 0 || platforms.includes('bcm');
  return sequences
    .flatMap(sequence => withoutConsequences(follow(sequence, isCertain, mayBeBcm)))
    .map(finding => ({
      task: finding.occurrence.task,
      diagnostic: diagnosticOf({ code: finding.code, severity: finding.isError ? 'error' : 'warning' }, finding),
    }));
}

function* follow({ occurrences, isComplete }: TaskSequence, isCertain: boolean, mayBeBcm: boolean): Findings {
  const procedure = procedureOf(occurrences);
  const all = procedure.steps.slice(0, MAX_STEPS);
  yield* checkAddresses(all, mayBeBcm);
  yield* checkIgnoredFailures(all);
  // Treat a step on the wrong host as having unknown effects, since it may have been meant for any node.
  const steps = all.map(
    (step): ProcedureStep =>
      lacksDelegation(step, all) ? { kind: 'unknown', mayAffectEtcd: true, at: step.at } : step,
  );
  // The restore of a cluster stops all members on purpose, and replaces them.
  const restoresCluster = occurrences.some(({ task }) => task.module.name === 'etcd_restore');
  if (restoresCluster) return;
  const state = new ClusterState({ steps, nodes: procedure.nodes.slice(0, MAX_STEPS) }, { isComplete, isCertain });
  if (isComplete) inferInitialState(state);
  const results = new Set(occurrences.flatMap(({ task }) => task.register ?? []));
  for (const step of steps) {
    // A condition on a registered result probably ensures that the task runs only in a suitable state.
    const looksFirst = [...step.at.conditions].some(text => text.match(/\w+/g)?.some(word => results.has(word)));
    for (const finding of take(state, step))
      if (!looksFirst || (finding.code !== 'impossible-step' && finding.code !== 'refused-change')) yield finding;
  }
  if (isComplete && steps.length === procedure.steps.length) yield* checkEndState(state);
}

function take(state: ClusterState, step: ProcedureStep): Findings {
  switch (step.kind) {
    case 'membership':
      return changeMembership(state, step);
    case 'commit':
      return commit(state, step);
    case 'start':
      return start(state, step, step.node);
    case 'stop':
      return stop(state, step, step.node);
    case 'restart':
      return restart(state, step, step.node);
    case 'wipe':
      return wipe(state, step);
    case 'copy':
      return copy(state, step);
    case 'restore':
      return restore(state, step);
    case 'snapshot':
      return snapshot(state, step);
    case 'move-leader':
      return moveLeader(state, step);
    case 'await-active':
    case 'await-inactive':
      return awaitUnit(state, step);
    case 'await-learner':
    case 'await-member':
      return awaitMember(state, step);
    case 'await-health':
      return awaitHealth(state, step);
    case 'look':
      return [];
    case 'unknown':
      state.isCertain = false;
      state.forget('data');
      if (step.mayAffectEtcd) state.forget('service', 'voters', 'learners');
      return [];
  }
}

/**
 * Reports ignored failures of changes and checks that later steps rely on. A registered result may still be checked
 * later.
 */
function* checkIgnoredFailures(steps: readonly ProcedureStep[]): Findings {
  const lastChange = steps.findLastIndex(({ kind }) =>
    ['membership', 'commit', 'stop', 'restart', 'wipe', 'copy', 'restore'].includes(kind),
  );
  for (const [index, { kind, at: occurrence }] of steps.entries()) {
    const span = ignoringFailure(occurrence)?.span;
    if (!span) continue;
    const found = { code: 'ignored-failure', occurrence, span } as const;
    if (kind === 'membership') {
      yield {
        ...found,
        message: 'a failed membership change is ignored, so the tasks that follow assume that it was made',
        hint: 'remove this; the task does not fail if the change has already been made',
      };
    } else if (index < lastChange && kind !== 'unknown' && kind !== 'look' && occurrence.task.register === undefined) {
      yield {
        ...found,
        message: `a failure of ${occurrence.task.module.name} is ignored, so the changes that follow are made without it`,
        hint: 'remove this: the run is to stop here, and `quorate resume` continues it',
      };
    }
  }
}

/**
 * Keeps only the first finding for each node, plus errors, because one mistake leaves a node in a wrong state for many
 * steps.
 */
function withoutConsequences(findings: Findings): readonly ProcedureFinding[] {
  const reported = new Map<Node, ProcedureFinding[]>();
  return [...findings].filter(finding => {
    const { node, code, isError } = finding;
    if (!node) return true;
    const earlier = reported.get(node) ?? [];
    reported.set(node, [...earlier, finding]);
    if (isError) return !earlier.some(other => other.isError);
    const follows = code === 'unfinished-procedure' || code === 'impossible-step';
    return follows ? earlier.length === 0 : !earlier.some(other => other.code === code);
  });
}
