// The list of mutations in sample.json, and how each is found in today's source.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type Condition, conditionsIn } from './conditions.ts';

export interface TestName {
  readonly file: string;
  /** The titles from the outermost to the test's own, joined by ` > `. Empty if the file fails outside its tests. */
  readonly test: string;
}

export interface Mutation {
  readonly id: string;
  readonly file: string;
  /** A condition that occurs once in the file. */
  readonly from: string;
  readonly to: string;
  /** The test that caught it last time, which the next run tries first. */
  readonly caughtBy?: TestName | undefined;
  /** The reason why no test can catch it. */
  readonly harmless?: string;
}

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));
export const SAMPLE = 'test/mutations/sample.json';

export const readSample = (): readonly Mutation[] => JSON.parse(readFileSync(ROOT + SAMPLE, 'utf8'));

export function writeSample(mutations: readonly Mutation[]): void {
  writeFileSync(ROOT + SAMPLE, `${JSON.stringify(mutations, undefined, 2)}\n`);
}

export const sourceOf = (file: string): string => (existsSync(ROOT + file) ? readFileSync(ROOT + file, 'utf8') : '');

/** Finds the condition that a mutation replaces. Throws unless the source has it exactly once. */
export function locate({ id, file, from }: Mutation, source = sourceOf(file)): Condition {
  const [first, ...others] = conditionsIn(source).filter(({ text }) => text === from);
  if (first && others.length === 0) return first;
  throw new Error(
    [
      `${file} has the condition of the mutation ${id} ${first ? 'more than once' : 'no longer'}: ${from}`,
      `If it has moved or was reworded, correct "file", "from" and "to" in ${SAMPLE}.`,
      `If it is gone, put another in its place: node test/mutations/draw.ts ${id}`,
      `Then see that a test catches it: npm run mutations ${id}`,
    ].join('\n'),
  );
}
