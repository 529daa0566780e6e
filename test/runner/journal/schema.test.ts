import { expect, test } from 'vitest';
import type { RunEvent } from '../../../src/core/event.ts';
import { faultsIn, knownTypes } from '../../support/journal-lines.ts';
import { goodRun, stampEvents, stoppedRun, where } from '../../support/run-events.ts';

test('the events of the sample runs match the event schema', () => {
  for (const run of [goodRun, stoppedRun]) expect(faultsIn(stampEvents(run.map(plainStart)))).toEqual([]);
});

test('the event schema knows every event type, and rejects extra, missing and invalid fields', () => {
  expect(knownTypes).toHaveLength(35);
  const [good] = stampEvents([{ type: 'decided', where: where('t'), decision: 'done', how: 'typed' }]);
  expect(faultsIn([good])).toEqual([]);
  for (const wrong of [
    { ...good, more: 1 },
    { ...good, how: 'guessed' },
    { ...good, where: { ...where('t'), item: 3 } },
    { ...good, sequence: undefined },
    { ...good, type: 'rumour' },
    { journal: 3, run: 'r1' },
  ]) {
    expect(faultsIn([wrong]), JSON.stringify(wrong)).toHaveLength(1);
  }
});

/** Removes the extra fields that the test helpers add to a task-started event. */
function plainStart(event: RunEvent): RunEvent {
  if (event.type !== 'task-started') return event;
  const { type, task, name, module, within, hosts } = event;
  return { type, task, name, module, within, hosts };
}
