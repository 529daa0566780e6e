import { execa } from 'execa';

/** A command line, or a function that makes a new one for each round. */
export type Command = readonly string[] | (() => readonly string[]);

/**
 * The median time of each command in milliseconds. They take turns in each round, so that whatever else the machine does affects all of
 * them. Throws if one fails.
 */
export async function medianTimes(commands: readonly Command[], rounds = 5): Promise<readonly number[]> {
  const times = commands.map((): number[] => []);
  for (let round = 0; round <= rounds; round += 1) {
    for (const [i, command] of commands.entries()) {
      const [program = '', ...args] = typeof command === 'function' ? command() : command;
      const { durationMs } = await execa(program, args, { stdin: 'ignore' });
      // The first round fills the caches of the machine.
      if (round > 0) times[i]?.push(durationMs);
    }
  }
  return times.map(median);
}

export const median = (all: readonly number[]): number =>
  all.toSorted((a, b) => a - b)[Math.floor(all.length / 2)] ?? Number.NaN;

/** The `bin/quorate` of another version, if `QUORATE_BASELINE` names one. It takes turns with this version. */
export const baselines: readonly string[] = process.env.QUORATE_BASELINE ? [process.env.QUORATE_BASELINE] : [];

/** True if the program is on the PATH. */
export async function isInstalled(program: string): Promise<boolean> {
  return !(await execa('sh', ['-c', 'command -v "$0"', program], { reject: false })).failed;
}

/** Prints a row of a Markdown table. */
export const printRow = (...cells: readonly (string | number)[]): void => console.log(`| ${cells.join(' | ')} |`);

export function printHead(...titles: readonly string[]): void {
  console.log();
  printRow(...titles);
  console.log(`|${'---|'.repeat(titles.length)}`);
}

/** Empty if the time was not measured. */
export const ratio = (ms: number | undefined, floorMs = Number.NaN): string =>
  ms === undefined ? '' : (ms / floorMs).toFixed(ms / floorMs < 2 ? 2 : 1);

export const seconds = (ms = Number.NaN): string =>
  `${ms < 99_500 ? (ms / 1000).toPrecision(2) : Math.round(ms / 1000)} s`;
