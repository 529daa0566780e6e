// Compares each variant of a drawn playbook with its plain run.
import { isDeepStrictEqual } from 'node:util';
import { type DrawnPlaybook, HIDDEN, Project, SECRET } from './drawn-playbooks.ts';
import { planOf, type State, type Trial, trial } from './trial.ts';

const VARIANTS = {
  plain: { dryRun: false, noLog: false },
  'dry run': { dryRun: true, noLog: false },
  no_log: { dryRun: false, noLog: true },
  'dry run, no_log': { dryRun: true, noLog: true },
};

/** The hosts of one task run at the same time, so their order does not count. Nor do the digits of a password. */
function changesOf({ changes }: State): readonly string[] {
  const byTask: string[][][] = [];
  for (const words of changes.map(change => change.join(' ').split(' '))) {
    if (byTask.at(-1)?.[0][2] !== words[2]) byTask.push([]);
    byTask.at(-1).push(words);
  }
  const hostsOf = ([on, , , host]: readonly string[]): string => `${on} ${host}`;
  const lines = byTask.flatMap(ofTask => ofTask.toSorted((a, b) => hostsOf(a).localeCompare(hostsOf(b))));
  const passwords = [...new Set(lines.join().match(/\d{12}!/g))];
  return lines.map(words => words.join(' ').replaceAll(/\d{12}!/g, found => `password${passwords.indexOf(found)}`));
}

/** A resume asks a hidden question again if it needs the answer, so those count once. */
function meaningOf(run: Trial, askedAgain: readonly string[]) {
  const isFirst = (question: string, index: number): boolean => run.questions.indexOf(question) === index;
  const questions = run.questions.filter(
    (one, index) => !askedAgain.includes(`${HIDDEN} ${one}`) || isFirst(one, index),
  );
  return { outcome: run.end.outcome, changes: changesOf(run), questions };
}

function findLeak({ journal }: State, isAllHidden: boolean): string | undefined {
  const hidden = journal.filter(event => isAllHidden || (event.where ?? event).name?.startsWith(HIDDEN));
  return hidden.map(event => JSON.stringify(event)).find(line => line.includes(SECRET));
}

/** Returns the tasks that the advice of a stopped resume repeats. */
export const tasksToRepeat = ({ end }: Trial): readonly string[] =>
  [...end.next.join().matchAll(/--repeat ([\w.]+)/g)].map(([, task]) => task);

export interface Findings {
  /** One example for each way in which the playbook differs. */
  readonly differences: Map<string, unknown>;
  resumes: number;
  /** The number of resumes that have stopped before any change, because a hidden value was lost. */
  stops: number;
}

/** Each variant is killed at one place, which `pick` chooses, and its resume is killed once more. */
export async function compareVariants(playbook: DrawnPlaybook, pick: number): Promise<Findings> {
  const findings: Findings = { differences: new Map(), resumes: 0, stops: 0 };
  let plain: Trial;
  for (const [name, variant] of Object.entries(VARIANTS)) {
    const { files } = new Project(playbook, variant);
    const note = (way: string, details: object): unknown => findings.differences.set(way, { files, ...details });
    const compare = (way: string, run: Trial, from?: State): void => {
      const askedAgain = run.journal.flatMap(event =>
        event.type === 'recalled' && event.again ? event.where.name : [],
      );
      const [expected, actual] = [meaningOf(plain, askedAgain), meaningOf(run, askedAgain)];
      const isRefusedInTime = expected.outcome === 'failed' && actual.outcome === 'refused' && run.changes.length === 0;
      const killedAfter = from?.journal.findLast(event => event.type === 'ended')?.where;
      if (actual.outcome === 'defect' || !(isRefusedInTime || isDeepStrictEqual(actual, expected)))
        note(way, { killedAfter, expected, actual, error: run.end.error });
      const leak = variant.noLog ? findLeak(run, playbook.isHidden) : undefined;
      if (leak) note('leak', { leak });
    };

    const plan = await planOf(files, playbook.semantics);
    let run = await trial(plan);
    plain ??= run;
    compare(name, run);
    for (const turn of [pick, pick >> 4]) {
      const from = run.kills[turn % run.kills.length];
      if (!from) break;
      run = await trial(plan, from);
      findings.resumes += 1;
      if (variant.noLog && run.end.error?.message.includes('is lost') && run.changes.length === from.changes.length) {
        findings.stops += 1;
        const { outcome, error } = (await trial(plan, run, tasksToRepeat(run))).end;
        if (outcome !== 'done' && outcome !== 'failed') note('advice', { advice: run.end.next, error });
        break;
      }
      compare(`${name}, resume`, run, from);
    }
  }
  return findings;
}
