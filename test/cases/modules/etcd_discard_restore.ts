import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { clean, FRESH, on } from '../../support/restore-stubs.ts';

const exists = `test -e ${FRESH}`;

export const cases: readonly ModuleCase[] = [
  {
    name: 'removes only the data that a restore has prepared',
    params: {},
    ...on({ [exists]: { code: 0, later: [{ code: 1 }] } }),
    expect: { changes: [{ what: FRESH, after: 'absent' }], risks: [], runs: [`node001: ${clean}`] },
  },
  {
    name: 'changes nothing if there are no prepared data',
    params: {},
    ...on({ [exists]: { code: 1 } }),
    expect: { changes: 'same' },
  },
];
