import { isCommand } from '../../core/event.ts';
import { countOf } from '../../core/units/count-of.ts';
import type { RunProgress } from './run-progress.ts';

/** Summarizes the changes of a run: `2 changes were made; 1 command failed partway; what it did is unknown`. */
export function describeChanges({
  check,
  resumed,
  changeCount,
  partialChanges,
  unknown,
  interrupted,
}: RunProgress): string {
  if (check) {
    const depends = unknown.size === 1 ? 'depends' : 'depend';
    const open = unknown.size === 0 ? [] : [`${countOf(unknown.size, 'step')} ${depends} on what was not run`];
    const known = open.length === 0 || changeCount > 0 ? [`${countOf(changeCount, 'change')} would be made`] : [];
    return [...known, ...open].join('; ');
  }
  const were = changeCount === 1 ? 'was' : 'were';
  const what = partialChanges.every(isCommand) ? 'command' : 'task';
  const did = partialChanges.length === 1 ? 'it' : 'they';
  const parts = [
    ...(changeCount === 0 ? [] : [`${countOf(changeCount, 'change')} ${were} made`]),
    ...(partialChanges.length === 0
      ? []
      : [`${countOf(partialChanges.length, what)} failed partway; what ${did} did is unknown`]),
    ...(interrupted.size === 0
      ? []
      : [
          `${countOf(interrupted.size, 'change')} interrupted, ${interrupted.size === 1 ? 'its' : 'their'} outcome unknown`,
        ]),
  ];
  if (parts.length > 0) return parts.join('; ');
  return resumed ? 'nothing more was changed' : 'nothing was changed';
}
