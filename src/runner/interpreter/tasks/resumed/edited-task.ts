// The journal has a hash of each task's parameters. After an edit, a replay computes the parameters again, from the same
// results, and so finds the completed tasks that would now do something else.

import { digest as hash } from '../../../../core/digest.ts';
import { isShippedStep } from '../../../../core/event.ts';
import { Failure } from '../../../../core/failure.ts';
import type { Task } from '../../../../core/plan.ts';
import type { RecordedResult } from '../../../../core/recorded-run.ts';
import type { Template } from '../../../../core/template.ts';
import { Unknown } from '../../../../core/value.ts';
import type { Edits, Revisited } from '../../run-context.ts';
import { allHold, jsonOf } from '../../variables/values.ts';
import { type KnownParameters, renderTask, validParams } from '../attempt-context.ts';
import { conditionsOf, type Execution } from '../execution.ts';
import { delegateOf } from '../target.ts';

const DIGEST_LENGTH = 16;

/** Returns the hash of a task's parameters. There is none if it could give a secret away, or if no resume needs it. */
export function parameterDigest(execution: Execution, { args, variables }: KnownParameters): string | undefined {
  const { task, names, where, play, pass } = execution;
  if (task.noLog || isShippedStep(where) || !hasEffect(task) || pass.deps.resume === undefined) return undefined;
  const notified = play.handlers.filter(({ id }) => task.notify.includes(id)).map(({ name }) => name && textOf(name));
  const keywords = keywordsOf(task).map(textOf);
  const parameters = [task.module.name, jsonOf(args), variables, String(delegateOf(task, names)), notified, keywords];
  const text = JSON.stringify(parameters);
  if (JSON.stringify(pass.deps.mask(parameters)) !== text) return undefined;
  return hash('sha256', text).toString('hex').slice(0, DIGEST_LENGTH);
}

/** A completed message, pause or check leaves nothing behind that an edit would have to correct. */
const hasEffect = ({ module }: Task): boolean =>
  module.kind !== 'control' ||
  module.namesFacts === true ||
  module.addsHosts === true ||
  module.readsVars !== undefined;

const keywordsOf = ({ login = {}, changedWhen = [], checkMode }: Task): readonly Template[] =>
  [login.user, login.become, login.becomeUser, checkMode, ...changedWhen].filter(keyword => keyword !== undefined);

const textOf = ({ span: { source, start, end } }: Template): string => source.text.slice(start, end);

/** Computes a task's parameters without running it. Returns undefined if they are unknown, or differ at each use. */
function presentParameters(execution: Execution): KnownParameters | undefined {
  const rendered = known(() => renderTask(withoutChance(execution)));
  return rendered?.unknown ? undefined : rendered;
}

export function presentDigest(execution: Execution, parameters = presentParameters(execution)): string | undefined {
  return parameters && known(() => parameterDigest(withoutChance(execution), parameters));
}

/** Compares an execution of the edited playbook with the record in its place. */
export function revisit(execution: Execution, record: RecordedResult | undefined, edits: Edits): Revisited {
  const { task, where } = execution;
  const isDue = known(() => allHold(conditionsOf(execution), withoutChance(execution).names));
  const parameters = presentParameters(execution);
  const digest = parameters && presentDigest(execution, parameters);
  const found = { where, record, digest };
  if (!record || isShippedStep(where) || !hasEffect(task)) return { ...found, isEdited: false };

  const wasSkipped = record.status === 'skipped' && !record.notMade;
  const hasOtherCondition =
    isDue === undefined ? usesNewText(execution, conditionsOf(execution), edits) : isDue === wasSkipped;
  // After `--from`, a change can stand although its condition is false now.
  if (hasOtherCondition && (wasSkipped || !execution.pass.former.of(where))) return { ...found, isEdited: true };
  if (wasSkipped) return { ...found, isEdited: false };

  const isComparable = digest !== undefined && record.digest !== undefined;
  const templates = [task.args, ...(task.environment ?? []), ...keywordsOf(task)];
  const hasOtherParameters = isComparable ? digest !== record.digest : usesNewText(execution, templates, edits);
  const isOtherTask = record.where.module !== where.module;
  return { ...found, isEdited: isOtherTask || hasOtherParameters || usesChangedFile(execution, parameters, edits) };
}

function usesNewText({ task, names, play }: Execution, templates: readonly Template[], edits: Edits): boolean {
  const { definitions } = names.dependenciesOf([...templates, ...(task.loop ? [task.loop.list] : [])]);
  const variables = new Set(definitions.values().flatMap(template => template.uses().map(({ name }) => name)));
  // The variables that quorate defines have the span of the whole play.
  const written = [...definitions].filter(({ span }) => span !== play.span);
  return written.some(({ span }) => edits.isNewText(span)) || edits.mayReach(task, variables);
}

function usesChangedFile(execution: Execution, parameters: KnownParameters | undefined, edits: Edits): boolean {
  const { task, pass } = execution;
  const { file, localFiles } = task.module;
  const sent = parameters && localFiles && known(() => localFiles(validParams(execution, parameters.args)));
  const paths = Object.values(sent ?? {}).map(name => pass.deps.localPath(name, task.folders));
  return [...paths, ...(file === undefined ? [] : [file])].some(path => edits.isChangedFile(path));
}

/** Returns undefined if a value is unknown or cannot be computed. */
function known<T>(compute: () => T | Unknown): T | undefined {
  try {
    const value = compute();
    return value instanceof Unknown ? undefined : value;
  } catch (error) {
    if (error instanceof Failure) return undefined;
    throw error;
  }
}

/** A value from the clock, a command or a URL differs at each use, so it says nothing about an edit. */
function withoutChance(execution: Execution): Execution {
  const { names } = execution;
  const refuse = (): never => {
    throw new Failure('evaluation-failed', 'the value may differ at each use');
  };
  const refused = { now: refuse, run: refuse, fetch: refuse, secretBytes: refuse, save: refuse, plugin: refuse };
  return { ...execution, names: names.withMachine(names.machine && { ...names.machine, ...refused }) };
}
