// The words for histories, which `status` and the errors of runs share.
import type { SomeWrites } from '../database/compare.ts';
import type { History } from './decide.ts';

export const listHosts = (histories: readonly History[]): string =>
  histories.flatMap(({ cluster }) => cluster.hosts).join(', ');

export const serves = ({ cluster }: History): boolean => cluster.servingHosts.length > 0;

/** Describes a history, for example as `node001 (serves clients, revision 9) alone has 3 writes, the last to "/a"`. */
export function describeHistory(history: History): string {
  const { cluster, ownWrites } = history;
  const state = serves(history) ? 'serves clients' : 'does not serve';
  const subject = `the cluster on ${listHosts([history])} (${state}, revision ${cluster.revision ?? 'unknown'})`;
  switch (ownWrites.kind) {
    case 'none':
      return `${subject} has no write of its own`;
    case 'unknown':
      return `${subject} may have writes of its own: ${ownWrites.why}`;
    case 'some':
      if (ownWrites.areAccounts) return `${subject} alone has ${JSON.stringify(ownWrites.lastKey)}`;
      return `${subject} alone has ${countOf(ownWrites)}, the last to ${JSON.stringify(ownWrites.lastKey)}`;
  }
}

/** Names what is lost with these histories. Returns undefined if that is nothing. */
export function describeLoss(histories: readonly History[]): string | undefined {
  const losses = histories.flatMap(history => {
    const { ownWrites } = history;
    if (ownWrites.kind === 'none') return [];
    const what = ownWrites.kind === 'some' ? countOf(ownWrites) : 'whatever was written only';
    return [`${what} on ${listHosts([history])}`];
  });
  return losses.join(' and ') || undefined;
}

function countOf({ count, isExact }: SomeWrites): string {
  return `${isExact ? '' : 'at least '}${count} ${count === 1 ? 'write' : 'writes'}`;
}
