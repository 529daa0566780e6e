// Each test aims at one condition of the planner, and fails if only that condition is removed.
import { expect, test } from 'vitest';
import { settleState } from '../../src/diagnosis/plan/state.ts';
import { after } from './edits.ts';

test('a majority no longer counts as lost once the steps have brought its members back', () => {
  const { cluster } = after();
  const open = [{ kind: 'majority-lost', text: "node002, node003 can't serve again" }];
  expect(settleState({ cluster, open, spares: [], givesUp: false }).open).toEqual([]);
});
