// A run goes on after the failure of a host, and that can spoil completed work without any edit. A resume measures this
// when it comes to the task, because only then has the failed host caught up.

import { isNamedIn, isShippedStep } from '../../../../core/event.ts';
import type { Failure } from '../../../../core/failure.ts';
import { orNothing } from '../../../../core/limits/or-nothing.ts';
import type { RecordedResult } from '../../../../core/recorded-run.ts';
import { Unknown } from '../../../../core/value.ts';
import { isInHandler } from '../../../journal/positions.ts';
import type { RecalledResult } from '../../parts.ts';
import { prepareAttempt } from '../ahead/prepare-attempts.ts';
import { conditionsOf, type Execution } from '../execution.ts';
import { hasOtherValues, presentDigest } from './edited-task.ts';

/** The variables through which a task can notice that another host has failed. */
const HOST_LISTS = new Set(['hostvars', 'groups', 'ansible_play_hosts', 'ansible_play_batch', 'play_hosts']);

/** Returns the failure with which the resume stops if a recorded result may no longer stand for its task. */
export async function questionOnResult(
  { record, runsAgain, former }: RecalledResult,
  execution: Execution,
): Promise<Failure | undefined> {
  const { where, pass } = execution;
  const isOnRealHosts = (pass.kind.name === 'real' || pass.kind.name === 'dry-run') && !pass.connections.frozen;
  if (!isOnRealHosts || runsAgain || former || isShippedStep(where) || isInHandler(where)) return undefined;
  if (isNamedIn(pass.deps.options.assumeDone, where)) return undefined;
  if (hasMissedHosts(record, execution)) return pass.resume.questionOn(record.where, 'missed-host');
  return (await isReversed(record, execution)) ? pass.resume.questionOn(record.where, 'reversed') : undefined;
}

function hasMissedHosts(record: RecordedResult, execution: Execution): boolean {
  const { task, names } = execution;
  if (!record.isAfterFailure) return false;
  const { definitions } = names.dependenciesOf([task.args, ...conditionsOf(execution), ...(task.environment ?? [])]);
  const usesHosts = definitions.values().some(template => template.uses().some(({ name }) => HOST_LISTS.has(name)));
  return usesHosts && hasOtherValues(execution, record);
}

/** A task that has made a change is in doubt instead, which the resume settles before it begins. */
async function isReversed(record: RecordedResult, execution: Execution): Promise<boolean> {
  const { module } = execution.task;
  if (module.kind !== 'converge' || !record.mayBeReversed) return false;
  if (presentDigest(execution)(record.digest) === false) return false;
  const observation = await orNothing(async () => {
    const attempt = await prepareAttempt(execution, 'real');
    return attempt instanceof Unknown ? undefined : await module.observe(attempt.probe, attempt.params);
  });
  return observation?.kind !== 'same';
}
