// The journal has a digest of each task's parameters. Before each resume, a replay computes them again from the same
// results, and so finds the completed tasks that would now do something else.

import { executionKey, isShippedStep } from '../../../../core/event.ts';
import { Failure } from '../../../../core/failure.ts';
import type { Task } from '../../../../core/plan.ts';
import type { HasDigest, RecordedResult } from '../../../../core/recorded-run.ts';
import type { Template } from '../../../../core/template.ts';
import { Unknown } from '../../../../core/value.ts';
import { isDigestOf, plainDigest, saltedDigest } from '../../../journal/salted-digest.ts';
import type { Edits, Revisited } from '../../run-context.ts';
import { isDerived } from '../../state/result-flow.ts';
import { allHold, jsonOf } from '../../variables/values.ts';
import { type KnownParameters, renderTask, validParams } from '../attempt-context.ts';
import { conditionsOf, type Execution } from '../execution.ts';
import { delegateOf } from '../target.ts';

const PLAIN_DIGEST_LENGTH = 16;

/** Returns the digest of a task's parameters. There is none if no resume needs it. */
export function parameterDigest(execution: Execution, parameters: KnownParameters): string | undefined {
  const { task, pass } = execution;
  const text = comparedText(execution, parameters);
  if (text === undefined) return undefined;
  // The journal has the text of the playbook and the facts that it sets, so their hash gives nothing away.
  const isRecorded = isDerived(task) || [task.args, ...(task.environment ?? [])].every(({ literal }) => literal);
  const isHidden = task.noLog || pass.deps.mask(text) !== text;
  return isRecorded && !isHidden ? plainDigest(text).slice(0, PLAIN_DIGEST_LENGTH) : saltedDigest(text, pass.deps.run);
}

function comparedText(execution: Execution, { args, variables }: KnownParameters): string | undefined {
  const { task, names, where, play, pass } = execution;
  if (isShippedStep(where) || !hasEffect(task) || pass.deps.resume === undefined) return undefined;
  const notified = play.handlers.filter(({ id }) => task.notify.includes(id)).map(({ name }) => name && textOf(name));
  const keywords = keywordsOf(task).map(textOf);
  const delegate = String(delegateOf(task, names));
  return JSON.stringify([task.module.name, jsonOf(args), variables, delegate, notified, keywords]);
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

/** The same parameters, validated and with their defaults. */
export function presentParams(execution: Execution): ReturnType<typeof validParams> | undefined {
  const parameters = presentParameters(execution);
  return parameters && known(() => validParams(execution, parameters.args));
}

/** Returns the comparison of recorded digests with the parameters that a task has now. */
export function presentDigest(execution: Execution, parameters = presentParameters(execution)): HasDigest {
  const text = parameters && known(() => comparedText(withoutChance(execution), parameters));
  const salt = execution.pass.deps.run;
  return digest => (digest === undefined || text === undefined ? undefined : isDigestOf(digest, text, salt));
}

/** Compares an execution of the edited playbook with the record in its place. */
export function revisit(execution: Execution, record: RecordedResult | undefined, edits: Edits): Revisited {
  const { task, where, pass } = execution;
  const isDue = known(() => allHold(conditionsOf(execution), withoutChance(execution).names));
  const parameters = presentParameters(execution);
  const hasDigest = presentDigest(execution, parameters);
  const found = { where, record, hasDigest };
  if (!record || isShippedStep(where) || !hasEffect(task)) return { ...found, isEdited: false };

  const wasSkipped = record.status === 'skipped' && !record.notMade;
  const isSame = wasSkipped || hasDigest(record.digest);
  // After `--from`, a change can stand although its condition is false now.
  const countsCondition = wasSkipped || !pass.former.of(where);
  const hasOtherValues = (countsCondition && isDue === wasSkipped) || isSame === false;
  const present = (): string =>
    JSON.stringify([
      executionKey(where),
      isDue,
      parameters && known(() => comparedText(withoutChance(execution), parameters)),
    ]);
  const editDigest = hasOtherValues ? saltedDigest(present(), pass.deps.run) : undefined;
  if (editDigest !== undefined && !edits.accepted.has(editDigest)) return { ...found, isEdited: true, editDigest };

  const templates = [task.args, ...(task.environment ?? []), ...keywordsOf(task)];
  const incomparable = [
    ...(countsCondition && isDue === undefined ? [conditionsOf(execution)] : []),
    ...(isSame === undefined ? [templates] : []),
  ];
  const isOtherTask = !wasSkipped && record.where.module !== where.module && isSame === undefined;
  const sendsOtherFile = !wasSkipped && usesChangedFile(execution, parameters, edits);
  return {
    ...found,
    isEdited: isOtherTask || sendsOtherFile || incomparable.some(some => usesNewText(execution, some, edits)),
  };
}

/** Where values cannot be compared, as with one from the clock, an edit of any definition behind them counts. */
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
