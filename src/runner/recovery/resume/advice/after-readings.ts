// The two ways to go back past readings that a change has followed.

import type { Reading } from '../passed-readings.ts';
import { listNames, type Way } from './way.ts';

/** Each has the answers of `way`, and those that keep the readings or make them again. */
export function waysPastReadings(way: Way, readings: readonly Reading[]): readonly Way[] {
  if (readings.length === 0) return [way];
  const { assumeDone = [], repeat = [] } = way.answers;
  const names = listNames(readings.map(({ name }) => name));
  const positions = readings.map(({ task }) => task);
  const keeping = {
    purpose: `${way.purpose}, and keep the result of ${names}, if that notes how things were before the run changed them`,
    answers: { ...way.answers, assumeDone: [...assumeDone, ...positions] },
  };
  const renewing = {
    purpose: `${way.purpose}, and read ${names} again, if that must describe the new work`,
    answers: { ...way.answers, repeat: [...repeat, ...positions] },
    drawback: 'the new reading also sees the later changes of the run',
  };
  return [keeping, renewing].map(variant => ({ ...way, ...variant }));
}
