// The rule that chooses among the copies of a cluster, whether they are snapshots on a disk or copies off the site.
import { posix } from 'node:path';
import { type Copy, REVISION_BUMP, relationOf } from './relation.ts';

export type Choice<T> =
  | {
      /** The copies of the cluster's present data, the best first. It is empty only if there are no copies at all. */
      readonly ranked: readonly T[];
      /** Explains why later copies were not chosen, if there are any. */
      readonly passedOver?: string | undefined;
    }
  /** Explains why only the user can choose. */
  | { readonly doubt: string };

/** An unbroken line of copies, in which each continues the one before it. */
interface History<T> {
  readonly copies: T[];
  readonly first: T;
  /** The copy with the highest revision. */
  best: T;
  endMs: number;
}

/** Follows the cluster through its restores, and never chooses a copy from after it has started empty. */
export function chooseCopy<T extends Copy>(copies: readonly T[]): Choice<T> {
  const [oldest, ...others] = historiesOf(copies);
  if (!oldest) return { ranked: [] };
  let present = oldest;
  const withData = [oldest];
  const emptied: History<T>[] = [];
  for (const history of others) {
    const relations = withData.map(({ best }) => relationOf(best, history.first));
    if (relations.includes('restored')) {
      withData.push(history);
      present = history;
    } else if (relations.includes('emptied')) emptied.push(history);
    else return ambiguousChoice(present.best, history.best);
  }
  // A copy for staging is restored too, but the original goes on beside it.
  const concurrent = withData.find(history => history !== present && history.endMs > present.first.takenMs);
  if (concurrent) return ambiguousChoice(concurrent.best, present.best);

  const later = emptied.filter(({ endMs }) => endMs >= present.endMs);
  const unbumped = { ...present.best, revision: present.best.revision % REVISION_BUMP };
  const grown = later.find(({ best }) => relationOf(unbumped, best) !== 'emptied');
  if (grown)
    return {
      doubt: `the cluster has started empty after ${labelOf(present.best)}, and has new data in ${labelOf(grown.best)}`,
    };
  const last = later.at(-1)?.best;
  return {
    ranked: present.copies.toSorted((a, b) => b.revision - a.revision || b.takenMs - a.takenMs),
    passedOver: last && `${labelOf(last)} is later, but was passed over, because the cluster had started empty by then`,
  };
}

/** Groups copies into histories, in the order in which these begin. */
function historiesOf<T extends Copy>(copies: readonly T[]): readonly History<T>[] {
  const histories: History<T>[] = [];
  for (const copy of copies.toSorted((a, b) => a.takenMs - b.takenMs || a.revision - b.revision)) {
    const fitting = histories.filter(({ best }) => ['continues', 'lags'].includes(relationOf(best, copy)));
    const history = fitting.findLast(({ best }) => best.identity === copy.identity) ?? fitting.at(-1);
    if (!history) {
      histories.push({ copies: [copy], first: copy, best: copy, endMs: copy.takenMs });
      continue;
    }
    history.copies.push(copy);
    history.endMs = copy.takenMs;
    if (copy.revision >= history.best.revision) history.best = copy;
  }
  return histories;
}

export const ambiguousChoice = (a: Labelled, b: Labelled): { readonly doubt: string } => ({
  doubt: `${labelOf(a)} and ${labelOf(b)} may be of several clusters`,
});

type Labelled = Pick<Copy, 'path' | 'revision'>;

const labelOf = ({ path, revision }: Labelled): string => `${posix.basename(path)} (revision ${revision})`;
