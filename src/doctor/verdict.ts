import { type Assumption, type AssumptionResult, JOBS } from './assumption.ts';

export type CheckedAssumption = Pick<Assumption, 'text' | 'neededTo'> & AssumptionResult;

const UNTESTED = [
  'What CMDaemon does after a commit is untested, because only a real change shows it.',
  'So make your first change with `quorate run … --step`, which asks before each step.',
];

/** Returns the last lines of the report: what stands in the way of each job, and what no check can tell. */
export const verdictOn = (checked: readonly CheckedAssumption[]): readonly string[] => [
  ...obstaclesOf(checked),
  ...UNTESTED,
];

function obstaclesOf(checked: readonly CheckedAssumption[]): readonly string[] {
  return JOBS.flatMap((job, index) => {
    const obstacles = checked.filter(
      ({ neededTo, asExpected }) => asExpected === false && neededTo && JOBS.indexOf(neededTo) <= index,
    );
    if (obstacles.length === 0) return [`No check stands in the way if you want to ${job}.`];
    const verdict = obstacles.every(({ isUnread }) => isUnread)
      ? `It is not known whether this site can ${job}`
      : `This site cannot ${job} yet`;
    const own = obstacles.filter(({ neededTo }) => neededTo === job);
    if (own.length === 0) return [`${verdict}, for the same reason.`];
    return [`${verdict}. See above:`, ...own.map(({ text }) => `  ✖ ${text}`)];
  });
}
