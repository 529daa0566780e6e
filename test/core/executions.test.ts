import { expect, test } from 'vitest';
import { Executions } from '../../src/core/events/executions.ts';
import { where } from '../support/run-events.ts';

test('with a limit, all executions are counted and the last ones kept', () => {
  const executions = new Executions<number>(4);
  for (let i = 1; i <= 100; i += 1) executions.add({ ...where('loop'), item: String(i) }, i);
  executions.add(where('loop'), 0);
  expect([executions.size, executions.all]).toEqual([100, [97, 98, 99, 100]]);
});
