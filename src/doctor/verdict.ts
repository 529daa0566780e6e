import { type Assumption, type AssumptionResult, JOBS } from './assumption.ts';

export type CheckedAssumption = Pick<Assumption, 'text' | 'neededTo'> & AssumptionResult;

/** Returns the last lines of the report, which say of each job whether this site can do it. */
export function verdictOn(checked: readonly CheckedAssumption[]): readonly string[] {
  return JOBS.flatMap((job, index) => {
    const obstacles = checked.filter(
      ({ neededTo, asExpected }) => asExpected === false && neededTo && JOBS.indexOf(neededTo) <= index,
    );
    if (obstacles.length === 0) return [`This site can ${job}.`];
    const verdict = obstacles.every(({ isUnread }) => isUnread)
      ? `It is not known whether this site can ${job}`
      : `This site cannot ${job} yet`;
    const own = obstacles.filter(({ neededTo }) => neededTo === job);
    if (own.length === 0) return [`${verdict}, for the same reason.`];
    return [`${verdict}. See above:`, ...own.map(({ text }) => `  ✖ ${text}`)];
  });
}
