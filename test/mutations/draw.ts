// Draws mutations with a fixed seed, so that nobody chooses those that the tests are known to catch.
//
//   node test/mutations/draw.ts            fills the places in sample.json that are empty
//   node test/mutations/draw.ts guards-3   also replaces this one, whose condition is gone
import { globSync } from 'node:fs';
import { randomFrom, shuffled } from '../campaigns/random.ts';
import { AREAS } from './areas.ts';
import { conditionsIn } from './conditions.ts';
import { type Mutation, ROOT, readSample, sourceOf, writeSample } from './sample.ts';

const SEED = 1;

type Candidate = Omit<Mutation, 'id'>;

/** Leaves out the conditions that cannot be found again by their text, and those that lie within another. */
function candidatesIn(file: string): readonly Candidate[] {
  const conditions = conditionsIn(sourceOf(file));
  return conditions.flatMap(condition => {
    const others = conditions.filter(other => other !== condition);
    const { start, end, text, weakenings } = condition;
    if (others.some(other => other.text === text || (other.start <= start && end <= other.end))) return [];
    return weakenings.map(to => ({ file, from: text, to }));
  });
}

const replaced = process.argv.slice(2);
const sample = new Map(readSample().map(mutation => [mutation.id, mutation]));
const isDrawn = ({ file, from }: Candidate): boolean =>
  sample.values().some(mutation => mutation.file === file && mutation.from === from);

for (const [area, { count, files }] of Object.entries(AREAS)) {
  const candidates = shuffled(globSync(files, { cwd: ROOT }).toSorted().flatMap(candidatesIn), randomFrom(SEED));
  for (let place = 1; place <= count; place += 1) {
    const id = `${area}-${place}`;
    if (sample.has(id) && !replaced.includes(id)) continue;
    const candidate = candidates.find(one => !isDrawn(one));
    if (!candidate) throw new Error(`${files.join(' and ')} have too few conditions for ${id}`);
    sample.set(id, { id, ...candidate });
    console.log(`${id}, one of ${candidates.length}, in ${candidate.file}: ${candidate.from} → ${candidate.to}`);
  }
}
writeSample([...sample.values()]);
