// The journal has a digest of each task's parameters. Before each resume, a replay computes them again from the same
// results, and so finds the completed tasks that would now do something else.

import { executionKey, isShippedStep } from '../../../../core/event.ts';
import { Failure, Undefined } from '../../../../core/failure.ts';
import type { Login } from '../../../../core/inventory.ts';
import { unlessFailure } from '../../../../core/limits/or-nothing.ts';
import type { Task } from '../../../../core/plan.ts';
import { type HasDigest, isCompleted, type RecordedResult } from '../../../../core/recorded-run.ts';
import { sourceText } from '../../../../core/source.ts';
import type { Machine, Template } from '../../../../core/template.ts';
import { mapIn, type Unknown } from '../../../../core/value.ts';
import { isDigestOf, plainDigest, saltedDigest } from '../../../journal/salted-digest.ts';
import type { RunDeps } from '../../../run-deps.ts';
import { type Edits, isBlind, type Revisited } from '../../run-context.ts';
import { isDerived } from '../../state/result-flow.ts';
import { allHold, jsonOf, valueIfKnown, textOf as valueText } from '../../variables/values.ts';
import { type KnownParameters, renderTask, validParams } from '../attempt-context.ts';
import { conditionsOf, type Execution } from '../execution.ts';
import { delegateOf, targetOn } from '../target.ts';
import { changedEnvironment } from './environment-reads.ts';

const PLAIN_DIGEST_LENGTH = 16;

/** Returns the digest of a task's parameters. There is none if no resume needs it. */
export function parameterDigest(execution: Execution): string | undefined {
  const { task, pass } = execution;
  if (!isCompared(execution) || isBlind(pass)) return undefined;
  const text = comparedText(execution, presentParameters(execution));
  if (text === undefined) return undefined;
  const isPlain = usesOnlyRecordedValues(execution) && !task.noLog && pass.deps.mask(text) === text;
  return isPlain ? plainDigest(text).slice(0, PLAIN_DIGEST_LENGTH) : saltedDigest(text, pass.deps.run);
}

/** The playbook's text, the facts that it sets and the items of loops are stored as long as their hash, which gives nothing away. */
function usesOnlyRecordedValues(execution: Execution): boolean {
  const { task, where, pass } = execution;
  const { args, environment = [], loop } = task;
  const computed = [args, ...environment].filter(({ literal }) => !literal);
  if (isDerived(task) || computed.length === 0) return true;
  if (!loop || loop.label || loop.computedVariable || pass.deps.mask(where.item) !== where.item) return false;
  const usesOnlyItem = computed.every(template => template.uses().every(({ name }) => name === loop.variable));
  return usesOnlyItem && presentParameters(execution, withoutLookups) !== undefined;
}

export const isCompared = ({ task, where, pass }: Execution): boolean =>
  !isShippedStep(where) && hasEffect(task) && pass.deps.resume !== undefined;

function comparedText(execution: Execution, parameters: KnownParameters | undefined): string | undefined {
  const { task, names, play } = withFixedChance(execution);
  if (!parameters || !isCompared(execution)) return undefined;
  const { args, variables } = parameters;
  const notified = play.handlers.filter(({ id }) => task.notify.includes(id)).map(({ name }) => name && textOf(name));
  const keywords = keywordsOf(task).map(textOf);
  return known(() => {
    const delegate = String(delegateOf(task, names));
    return JSON.stringify([task.module.name, jsonOf(args), variables, delegate, notified, keywords]);
  });
}

/** A completed message, pause or check leaves nothing behind that an edit would have to correct. */
const hasEffect = ({ module }: Task): boolean =>
  module.kind !== 'control' ||
  module.namesFacts === true ||
  module.addsHosts === true ||
  module.readsVars !== undefined;

const keywordsOf = ({ login = {}, changedWhen = [], checkMode }: Task): readonly Template[] =>
  [login.user, login.become, login.becomeUser, checkMode, ...changedWhen].filter(keyword => keyword !== undefined);

const textOf = ({ span }: Template): string => sourceText(span);

/** Computes a task's parameters without running it. Returns undefined if they are unknown. */
function presentParameters(execution: Execution, fix = withFixedChance): KnownParameters | undefined {
  const rendered = known(() => renderTask(fix(execution)));
  return rendered?.unknown ? undefined : rendered;
}

/** Returns the validated parameters with their defaults, or undefined if they are unknown or differ at each use. */
export function presentParams(execution: Execution): ReturnType<typeof validParams> | undefined {
  const parameters = presentParameters(execution, withoutChance);
  return parameters && known(() => validParams(execution, parameters.args));
}

/** Returns the comparison of recorded digests with the parameters that a task has now. */
export function presentDigest(execution: Execution, parameters = presentParameters(execution)): HasDigest {
  const text = comparedText(execution, parameters);
  const salt = execution.pass.deps.run;
  return digest => (digest === undefined || text === undefined ? undefined : isDigestOf(digest, text, salt));
}

/** Compares the condition and the parameters of an execution with those of its record. */
function compare(execution: Execution, record: RecordedResult, parameters = presentParameters(execution)) {
  const { where, pass } = execution;
  const isDue = known(() => allHold(conditionsOf(execution), withoutChance(execution).names));
  const wasSkipped = record.status === 'skipped' && !record.notMade;
  const isSame = wasSkipped || presentDigest(execution, parameters)(record.digest);
  // After `--from`, a change can stand although its condition is false now.
  const countsCondition = wasSkipped || !pass.former.of(where);
  const changed = changedEnvironment(execution, record);
  const isExact = (): boolean =>
    isDue !== undefined && (wasSkipped || presentParameters(execution, withoutCommands) !== undefined);
  const otherUser = isCompleted(record) ? changedUser(execution, record) : [];
  const differs =
    otherUser.length > 0 ||
    (countsCondition && isDue === wasSkipped) ||
    isSame === false ||
    hasConvertedFact(execution, record, parameters) ||
    hasInvalidCondition(execution, record) ||
    (changed.size > 0 && !isExact());
  const present = (): string =>
    JSON.stringify([
      executionKey(where),
      isDue,
      comparedText(execution, parameters),
      [...changed.values(), ...otherUser],
    ]);
  const digest = differs ? saltedDigest(present(), pass.deps.run) : undefined;
  const editDigest = digest !== undefined && isAccepted(digest, pass.deps) ? undefined : digest;
  return { wasSkipped, isSame, hasUnknownCondition: countsCondition && isDue === undefined, editDigest, changed };
}

/** Returns the user as whom a completed task would run now, in a list that is empty if that is the same or unknown. */
function changedUser(execution: Execution, record: RecordedResult): readonly string[] {
  const { task, where, pass } = execution;
  const fixed = withoutChance(execution);
  const target = known(() => {
    const delegate = delegateOf(task, fixed.names) ?? where.host;
    return typeof delegate === 'string' ? targetOn(fixed, delegate) : delegate;
  });
  // The journal does not have the inventory's user, so a login can be compared only if the playbook names it.
  const userOf = ({ become, user }: Login = {}): string => become?.user ?? (task.login?.user && user) ?? '';
  const present = target && pass.deps.mask(userOf(target.as));
  return present === undefined || present === userOf(record.where.as) ? [] : [present];
}

/** `set_fact` of 0.16.0 has stored a string such as "no" as a boolean, from the same parameters. */
function hasConvertedFact({ task }: Execution, { facts }: RecordedResult, parameters?: KnownParameters): boolean {
  const given = 'namesFacts' in task.module ? Object.entries(mapIn(parameters?.args)) : [];
  return given.some(([name, value]) => typeof value === 'string' && typeof facts[name] === 'boolean');
}

/** True if a task's condition fails on its values, as it does on the text `0`, which 0.16.0 took for true. */
function hasInvalidCondition(execution: Execution, record: RecordedResult): boolean {
  const { kind } = execution.pass;
  if (kind.name !== 'edits' || !kind.edits.hasOtherMeaning || !isCompleted(record)) return false;
  try {
    allHold(conditionsOf(execution), withoutLookups(execution).names);
    return false;
  } catch (error) {
    return error instanceof Failure && error.code === 'evaluation-failed' && !(error instanceof Undefined);
  }
}

/** True if the user has accepted that the completed task stays as it is, although it would now do this. */
function isAccepted(digest: string, { recordedRun, acceptedEdits }: RunDeps): boolean {
  const events = [...(recordedRun?.history ?? []), acceptedEdits];
  return events.some(event => event?.type === 'edits-accepted' && event.tasks?.includes(digest));
}

/** True if a completed task would now do something else, and the user has not accepted that. */
export const hasOtherValues = (execution: Execution, record: RecordedResult): boolean =>
  hasEffect(execution.task) && compare(execution, record).editDigest !== undefined;

/** Compares an execution of the edited playbook with the record in its place. */
export function revisit(execution: Execution, record: RecordedResult | undefined, edits: Edits): Revisited {
  const { task, where } = execution;
  const parameters = presentParameters(execution);
  const found = { where, record, hasDigest: presentDigest(execution, parameters) };
  if (!record || isShippedStep(where) || !hasEffect(task)) return { ...found, isEdited: false };

  const { wasSkipped, isSame, hasUnknownCondition, editDigest, changed } = compare(execution, record, parameters);
  const templates = [task.args, ...(task.environment ?? []), ...keywordsOf(task)];
  if (editDigest !== undefined) {
    const variables = [...changed.keys()].map(name => `the environment variable ${name}`);
    const all = [...templates, ...conditionsOf(execution)];
    const others = usesNewText(execution, all, edits) ? [] : lookupsIn(execution, all);
    const lookups = variables.length > 0 ? variables : others;
    return { ...found, isEdited: true, isOutdated: lookups.length === 0, editDigest, lookups };
  }

  const incomparable = [
    ...(hasUnknownCondition ? [conditionsOf(execution)] : []),
    ...(isSame === undefined ? [templates] : []),
  ];
  const isOtherTask = !wasSkipped && record.where.module !== where.module && isSame === undefined;
  const sendsOtherFile = !wasSkipped && usesChangedFile(execution, parameters, edits);
  const wasOnOtherMachine = !wasSkipped && edits.hasOtherAddress(record.where.on);
  return {
    ...found,
    isOutdated: sendsOtherFile,
    isEdited:
      isOtherTask ||
      sendsOtherFile ||
      wasOnOtherMachine ||
      incomparable.some(some => usesNewText(execution, some, edits)),
  };
}

/** Matches a lookup with its arguments, and a variable of the fact `env`. */
const LOOKUP = /\b(?:lookup|query|q)\((?:[^()]|\([^()]*\))*\)|\bansible_(?:facts\W+)?env\b['"\]]*\W+\w+['"\]]*/g;

/** Quotes only from the task's own file, because the text of a file of variables is never shown. */
export function lookupsIn({ names, task }: Execution, templates: readonly Template[]): readonly string[] {
  const { definitions } = names.dependenciesOf(templates);
  return [...definitions].flatMap(template => {
    const found = textOf(template).match(LOOKUP) ?? [];
    const { name } = template.span.source;
    return found.map(text => (name === task.span.source.name ? text : `a lookup in ${name}`));
  });
}

/** Where values cannot be compared, as with a hidden result, an edit of any definition behind them counts. */
export function usesNewText(
  { task, names, play }: Pick<Execution, 'names' | 'play'> & { readonly task?: Task },
  templates: readonly Template[],
  edits: Edits,
): boolean {
  const { definitions, results } = names.dependenciesOf([...templates, ...(task?.loop ? [task.loop.list] : [])]);
  const variables = new Set(definitions.values().flatMap(template => template.uses().map(({ name }) => name)));
  // The variables that quorate defines have the span of the whole play.
  const written = [...definitions].filter(({ span }) => span !== play.span);
  return (
    written.some(({ span }) => edits.isNewText(span)) || edits.mayReach(variables.difference(results), task?.module)
  );
}

function usesChangedFile(execution: Execution, parameters: KnownParameters | undefined, edits: Edits): boolean {
  const { task, pass } = execution;
  const { file, localFiles } = task.module;
  const sent = parameters && localFiles && known(() => localFiles(validParams(execution, parameters.args)));
  const paths = Object.values(sent ?? {}).map(name => pass.deps.localPath(name, task.folders));
  return [...paths, ...(file === undefined ? [] : [file])].some(path => edits.isChangedFile(path));
}

/** Returns undefined if a value is unknown or cannot be computed. */
const known = <T>(compute: () => T | Unknown): T | undefined => valueIfKnown(unlessFailure(compute));

const refuse = (): never => {
  throw new Failure('evaluation-failed', 'the value may differ at each use');
};

const withMachine = ({ names, ...execution }: Execution, parts: Partial<Machine>): Execution => ({
  ...execution,
  names: names.withMachine(names.machine && { ...names.machine, ...parts }),
});

const withoutLookups = (execution: Execution): Execution => ({ ...execution, names: execution.names.withoutMachine() });

const NO_COMMANDS: Partial<Machine> = { run: refuse, fetch: refuse, plugin: refuse };

/** A value from the clock, a command or a URL differs at each use, so it says nothing about an edit. */
const withoutChance = (execution: Execution): Execution =>
  withMachine(execution, { ...NO_COMMANDS, now: refuse, secretBytes: refuse, save: refuse });

const withoutCommands = (execution: Execution): Execution => withMachine(withFixedChance(execution), NO_COMMANDS);

/** Puts constants in the place of such values, so that the rest of a task's parameters can still be compared. */
const withFixedChance = (execution: Execution): Execution =>
  withMachine(execution, {
    now: () => 0,
    run: command => command,
    fetch: url => url,
    secretBytes: count => new Uint8Array(count),
    save: () => {},
    plugin: ({ name, positional, named }) => [name, ...positional, ...named.values()].map(valueText).join(' '),
  });
