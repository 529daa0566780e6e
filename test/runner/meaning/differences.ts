// Compares each variant of a drawn playbook with its plain run.
import { isDeepStrictEqual } from 'node:util';
import { type DrawnPlaybook, HIDDEN, Project, SECRET } from './drawn-playbooks.ts';
import { type Judged, stopAndResume } from './stopped-runs.ts';
import { isUndecided, planOf, type State, type Trial, tasksToRepeat, trial } from './trial.ts';

const CAUSES = ['failure', 'interruption'] as const;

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

export interface Findings {
  /** One example for each way in which the playbook differs. */
  readonly differences: Map<string, unknown>;
  /** How each resume has ended. One that `stops` does so before any change, and leaves a decision to the user. */
  readonly resumes: Map<string, 'goes on' | 'stops'>;
  /** For each run that has failed or was interrupted: how much of its resume could be judged. */
  readonly judged: Judged[];
}

/** Each variant is killed at one place, which `pick` chooses, and its resume is killed once more. Two of them also fail, and are interrupted. */
export async function compareVariants(playbook: DrawnPlaybook, pick: number): Promise<Findings> {
  const findings: Findings = { differences: new Map(), resumes: new Map(), judged: [] };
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
      const unknown = run.journal.find(event => JSON.stringify(event).match(/"status":"unknown"|\(unknown\)/));
      if (unknown) note('unknown value', { unknown });
      const leak = variant.noLog ? findLeak(run, playbook.isHidden) : undefined;
      if (leak) note('leak', { leak });
    };

    const plan = await planOf(files);
    let run = await trial(plan);
    plain ??= run;
    compare(name, run);
    for (const cause of variant.dryRun === (pick % 3 === 0) ? CAUSES : []) {
      const resumed = await stopAndResume(plan, run, cause, pick);
      if (resumed) findings.resumes.set(`${name}, ${cause}`, resumed.hasStopped ? 'stops' : 'goes on');
      if (resumed) findings.judged.push(resumed.judged);
      if (resumed?.difference) note(`${name}, ${cause}`, resumed.difference);
      if (resumed?.deadEnd) note(`${name}, advice`, resumed.deadEnd);
    }
    for (const [index, turn] of [pick, pick >> 4].entries()) {
      const from = run.kills[turn % run.kills.length];
      if (!from) break;
      run = await trial(plan, from);
      const way = `${name}, kill ${index + 1}`;
      const hasStopped = variant.noLog && isUndecided(run) && run.changes.length === from.changes.length;
      findings.resumes.set(way, hasStopped ? 'stops' : 'goes on');
      if (hasStopped) {
        const repeat = tasksToRepeat(run);
        const { outcome, error } = (await trial(plan, run, { repeat })).end;
        if (outcome !== 'done' && outcome !== 'failed' && !error.message.includes('hidden items'))
          note('advice', { repeat, error });
        break;
      }
      compare(way, run, from);
    }
  }
  return findings;
}
