// Lets a drawn playbook fail or interrupts it, and judges its resume. Unlike a kill, both run `always` sections.
import { isDeepStrictEqual } from 'node:util';
import type { Plan } from '../../../src/core/plan.ts';
import { advisedOptions, advisesNewRun, followAdvice, NEW_RUN, typeCommand } from './advice.ts';
import { HIDDEN } from './drawn-playbooks.ts';
import { breachesOfOrder, REPEATABLE_VERBS } from './order.ts';
import { isUndecided, type State, type Trial, type TrialOptions, trial } from './trial.ts';

/**
 * How much of a resume could be judged:
 *
 * - `same work`: it has done exactly the work of the undisturbed run.
 * - `repeated work`: the same, but the tasks that it repeats by design have done their work more than once.
 * - `new run`: the advised new run has done all the work that every run of the playbook does.
 * - `order only`: the stopped run had taken another course, so only the order of the changes is judged.
 * - `stops`: it stops before any change, and leaves a decision to the user.
 * - `nothing`: the advice is a new run, but the playbook fails even after an undisturbed run of its own.
 */
export type Judged = 'same work' | 'repeated work' | 'new run' | 'order only' | 'stops' | 'nothing';

interface Resumed {
  readonly judged: Judged;
  readonly hasStopped: boolean;
  readonly difference?: object;
  /** Set if the printed commands do not finish the playbook. */
  readonly deadEnd?: object;
}

/** Returns undefined if the run cannot be stopped in a way after which it should end like the undisturbed one. */
export async function stopAndResume(
  plan: Plan,
  whole: Trial,
  cause: 'failure' | 'interruption',
  pick: number,
): Promise<Resumed | undefined> {
  if (whole.end.outcome !== 'done' || whole.journal.some(({ status }) => status === 'failed')) return undefined;
  const stopped = await trial(
    plan,
    undefined,
    cause === 'failure' ? failureIn(whole, pick) : interruptionIn(whole, pick),
  );
  if (stopped.end.outcome !== (cause === 'failure' ? 'failed' : 'interrupted')) return undefined;
  // A resume repeats the changes that were undone.
  if (stopped.end.undo?.done.length > 0) return undefined;

  if (advisesNewRun(stopped)) return await judgeNewRun(plan, stopped, whole);
  const deadEnd = cause === 'failure' ? await followAdvice(plan, stopped) : undefined;
  return { ...(await judgeResume(plan, stopped, whole)), deadEnd };
}

const differenceOf = (why: string, whole: Trial, stopped: Trial, last: Trial): object => ({
  why,
  expected: linesOf(whole),
  before: linesOf(stopped),
  actual: linesOf(last),
  error: last.end.error,
});

/**
 * A new run takes nothing over, so it need not do what depends on a change of the first run, such as a handler. It must
 * do the work that a first and a second undisturbed run have in common, in the right order.
 */
async function judgeNewRun(plan: Plan, stopped: Trial, whole: Trial): Promise<Resumed> {
  const second = await typeCommand(plan, whole, NEW_RUN);
  // A playbook that fails when it finds its work done cannot be finished by any command.
  if (second.end.outcome !== 'done') return { judged: 'nothing', hasStopped: false };

  const resumed = { judged: 'new run', hasStopped: false, deadEnd: await followAdvice(plan, stopped) } as const;
  const newRun = await typeCommand(plan, stopped, NEW_RUN);
  const ofSecond = new Set(piecesOf(second, whole.changes.length));
  const done = new Set(piecesOf(newRun));
  const lost = piecesOf(whole).find(piece => ofSecond.has(piece) && !done.has(piece));
  const [breach] = breachesOfOrder(newRun, stopped.changes.length).difference(breachesOfOrder(whole));
  const why = breach ?? (lost && `the new run leaves out ${lost}`);
  return why ? { ...resumed, difference: differenceOf(why, whole, stopped, newRun) } : resumed;
}

async function judgeResume(plan: Plan, stopped: Trial, whole: Trial): Promise<Resumed> {
  const advised = advisedOptions(stopped);
  let resumed = await trial(plan, stopped, advised);
  const hasStopped = isUndecided(resumed);
  const differs = (why: string): Resumed => ({
    judged: 'same work',
    hasStopped,
    difference: differenceOf(why, whole, stopped, resumed),
  });
  if (!isDeepStrictEqual(choicesOnDoubts(stopped), choicesOnDoubts(resumed)))
    return differs('the run and its resume give different advice');
  if (choicesOnDoubts(resumed)) {
    if (resumed.changes.length > stopped.changes.length) return differs('it stops after a change');
    const { repeat, assumeDone } = answersTo(resumed, stopped);
    resumed = await trial(plan, resumed, { ...advised, repeat: [...advised.repeat, ...repeat], assumeDone });
  }
  if (isUndecided(resumed)) {
    const hasChanged = resumed.changes.length > stopped.changes.length;
    return hasChanged ? differs('it stops after a change') : { judged: 'stops', hasStopped };
  }
  // The order must be right even if a host has gone on alone.
  const [breach] = breachesOfOrder(resumed, stopped.changes.length).difference(breachesOfOrder(whole));
  if (breach) return differs(breach);
  if (!isComparable(stopped, whole)) return { judged: 'order only', hasStopped };
  if (resumed.end.outcome !== 'done') return differs('it does not finish');

  const isRepeated = repetitionsOf(resumed);
  const singleWorkOf = (state: State): readonly string[] => workOf(state).filter(line => !isRepeated(line));
  if (!isDeepStrictEqual(singleWorkOf(resumed), singleWorkOf(whole))) return differs('it does other work');
  const [expected, actual] = [whole, resumed].map(state => workOf(state).filter(isRepeated).map(pieceOf));
  const countIn = (pieces: readonly string[], piece: string): number => pieces.filter(one => one === piece).length;
  const lost = expected.find(piece => countIn(actual, piece) < countIn(expected, piece));
  if (lost) return differs(`it repeats a task, but leaves out ${lost}`);
  const added = actual.find(piece => !expected.includes(piece));
  if (added) return differs(`it repeats a task, and adds ${added}`);
  return { judged: actual.length > expected.length ? 'repeated work' : 'same work', hasStopped };
}

const choicesOnDoubts = ({ end: { choices } }: Trial) => choices;

/** One command fails without an effect. */
function failureIn({ changes, journal }: State, pick: number): TrialOptions {
  const probes = journal.filter(({ type, where }) => type === 'changing' && where.name === 'probe');
  const failing = pick % (changes.length + probes.length);
  let count = 0;
  return { fails: line => /^\w+ \/opt\/(?!list)/.test(line) && count++ === failing };
}

function interruptionIn({ journal }: State, pick: number): TrialOptions {
  const ends = journal.filter(({ type }) => type === 'ended');
  return { interrupts: ({ sequence }) => sequence === ends[pick % ends.length]?.sequence };
}

const linesOf = ({ changes }: State): readonly string[] =>
  changes.map(change => change.join(' ').replaceAll(/\d{12}!/g, 'password'));

const workOf = (state: State): readonly string[] =>
  linesOf(state)
    .filter(line => !line.includes('drain '))
    .toSorted();

/**
 * Reduces a change to what stays the same if its task runs again. The values that it gets from other tasks may differ,
 * and so may the host that runs a step for all hosts.
 */
function pieceOf(line: string): string {
  const [, program, id, host, item] = line.split(' ');
  const isForAllHosts = REPEATABLE_VERBS.includes(program.replace('/opt/', ''));
  return (isForAllHosts ? [program, id] : [program, id, host, item]).join(' ');
}

const piecesOf = (state: State, from = 0): readonly string[] => linesOf(state).slice(from).map(pieceOf);

/** Returns a function that recognises the changes of the tasks that the resume has repeated on purpose. */
function repetitionsOf(resumed: State): (line: string) => boolean {
  const repeated = repeatedTasks(resumed).map(name => name.replace(`${HIDDEN} `, ''));
  return line => {
    const [, program, id] = line.split(' ');
    return repeated.includes(id) || repeated.includes(program.replace('/opt/', ''));
  };
}

/** Returns the names of the tasks that a resume runs again by design. */
function repeatedTasks({ journal }: State): readonly string[] {
  const retried = journal.filter(({ type }) => type === 'retry').map(({ where }) => where.task);
  return journal.flatMap(({ name, handler, once, how, again, status, where }) => {
    if (handler && once) return name;
    const isInAlways = again && /\..+\.a\d/.test(where.task);
    const restartsAttempts = status === 'stopped' && retried.includes(where.task);
    return how === '--repeat' || isInAlways || restartsAttempts ? where.name : [];
  });
}

/** Answers as a user who knows the playbook: the tasks whose order matters are repeated, and the others still hold. */
function answersTo({ end }: Trial, stopped: State): TrialOptions {
  const doubts = [...end.error.message.matchAll(/“([^”]+)” \((p[\w.]+)\)/g)].map(([, name, task]) => ({ name, task }));
  const repeatable = doubts.filter(({ name }) => REPEATABLE_VERBS.includes(name)).map(({ task }) => task);
  const repeat = [...openDrains(stopped), ...repeatable];
  return { repeat, assumeDone: doubts.map(({ task }) => task).filter(task => !repeat.includes(task)) };
}

/** Returns the drains that a user would repeat: those of the blocks that were left before their patch. */
function openDrains({ journal }: State): readonly string[] {
  const blocks = journal.filter(({ type }) => type === 'block-unfinished').map(({ step }) => step);
  const drains = journal
    .filter(({ type, where }) => type === 'changing' && where.name === 'drain')
    .map(({ where }) => where.task);
  return drains.filter(task => blocks.some(block => [`${block}.b0`, block.replace(/1$/, '0')].includes(task)));
}

/**
 * False if the disturbed run has done work that the other did not do at that point, apart from an undrain: in `always`, in
 * a forced handler, or on a host that went on alone and shares results with the failed one.
 */
function isComparable(stopped: State, whole: State): boolean {
  const endsOf = ({ journal }: State, host: string): readonly string[] =>
    journal
      .filter(
        ({ type, where, status }) =>
          type === 'ended' &&
          where.host === host &&
          where.name !== 'undrain' &&
          status !== 'failed' &&
          status !== 'stopped',
      )
      .map(({ where, status }) => JSON.stringify([where.task, where.within, where.item, status]));
  const [done, all] = [workOf(stopped), workOf(whole)];
  const followsWhole = (host: string): boolean => {
    const expected = endsOf(whole, host);
    return endsOf(stopped, host).every((end, index) => end === expected[index]);
  };
  return done.every(line => all.includes(line)) && ['one', 'two', 'three'].every(followsWhole);
}
