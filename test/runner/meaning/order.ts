// Checks the order of the changes that depend on each other:
//
// - `patch` needs a node that is between its `drain` and its `undrain`.
// - `work` needs a scheduler that is between its `pause` and its `release`, and no scheduler may stay paused.
// - Each `enrol` must be followed by a `publish`.
import type { Trial } from './trial.ts';

/** These steps do no harm if they run twice. */
export const REPEATABLE_VERBS: readonly string[] = ['pause', 'release', 'publish'];

/** Describes each rule that a run has broken. A resume does not answer for the first `earlier` changes. */
export function breachesOfOrder({ changes, end }: Trial, earlier = 0): ReadonlySet<string> {
  const breaches = new Set<string>();
  const drained = new Set<string>();
  const paused = new Set<string>();
  const unpublished = new Set<string>();
  for (const [index, [, program, id, host]] of changes.entries()) {
    const node = `${id} ${host}`;
    if (program === '/opt/drain') drained.add(node);
    if (program === '/opt/undrain') drained.delete(node);
    if (program === '/opt/patch' && !drained.has(node)) breaches.add(`${id} patches a node in service`);
    if (program === '/opt/pause') paused.add(id);
    if (program === '/opt/release') paused.delete(id);
    if (program === '/opt/work' && !paused.has(id)) breaches.add(`${id} works without a pause`);
    if (program === '/opt/enrol') unpublished.add(id);
    if (program === '/opt/publish') unpublished.delete(id);
    if (index < earlier) breaches.clear();
  }
  if (end.outcome !== 'done') return breaches;
  for (const id of paused) breaches.add(`${id} stays paused`);
  for (const id of unpublished) breaches.add(`${id} is published without a host`);
  return breaches;
}
