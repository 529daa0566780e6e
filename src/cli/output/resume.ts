import type { RunEvent, Where } from '../../core/event.ts';
import { countOf } from '../../core/units/count-of.ts';
import { hostRanges } from '../../core/units/node-ranges.ts';
import { oneLine, titleOf, titleWithItem } from './text/format.ts';
import { MAX_LINES } from './text/host-ranges.ts';

/** Summarizes the run that is resumed: completed, interrupted and failed tasks. */
export function resumedLines({ done, underWay, failed, undoes }: RunEvent & { readonly type: 'resumed' }): string[] {
  if (undoes) return ['its changes are taken back, the latest first'];
  const open = foldHosts(underWay).map(where => `interrupted, outcome unknown: ${titleOf(where)}`);
  const again = foldHosts(failed).map(where => `not completed, will run again: ${titleOf(where)}`);
  return [`${countOf(done, 'task')} completed, will not run again`, ...open, ...again];
}

/** Combines many executions that differ only in their host. */
function foldHosts(executions: readonly Where[]): readonly Where[] {
  if (executions.length <= MAX_LINES) return executions;
  const alike = Map.groupBy(executions, ({ host, on, ...rest }) => JSON.stringify([rest, on === host || on]));
  return [...alike.values()].flatMap(group => {
    const host = hostRanges(group.map(where => where.host).sort());
    return group.slice(0, 1).map(where => ({ ...where, host, on: where.on === where.host ? host : where.on }));
  });
}

/** Describes the decision on whether to repeat an interrupted task that must run only once. */
export function decisionText({ where, decision, how }: RunEvent & { readonly type: 'decided' }): string {
  const title = titleWithItem(where.name, where.within, where.item);
  if (how === 'record')
    return `${title} ${decision === 'done' ? 'has already run; its result is read from the host' : 'was never started, and runs now'}`;
  return `${title} ${decision === 'done' ? 'was completed and will not run again' : 'will run again'} (${how})`;
}

export function rewindText({ name, hosts, keeps = [], realigns }: RunEvent & { readonly type: 'rewound' }): string {
  if (realigns) return 'the edit has moved tasks; the completed ones are recognised by their names or parameters';
  return `going back to ${oneLine(name)}${hosts ? ` on ${hostRanges(hosts.toSorted())}` : ''}; it and everything after it run again${keeps.length > 0 ? `, except ${keeps.join(', ')}` : ''}`;
}

/** Describes in one line the result of rechecking the cluster when a run is resumed. */
export function recheckText(event: Extract<RunEvent, { type: 'cluster-changed' | 'rechecked' }>): string {
  if (event.type === 'cluster-changed') return `the cluster has changed: ${oneLine(event.differences.join('; '))}`;
  return event.holds
    ? 'the checks of the run were repeated, and passed'
    : 'going on, because of --allow cluster-changed';
}

/** Announces that a block's changes are being taken back. */
export function undoText({ block }: RunEvent & { readonly type: 'undo' }): string {
  return `taking back: ${oneLine(block.name)}`;
}
