import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const passed = (msg: string | string[] = 'All assertions passed') => ({ kind: 'result' as const, fields: { msg } });
const failed = (message: string, msg = 'Assertion failed') => ({
  kind: 'check' as const,
  ...{ that: false, message, fields: { msg, evaluated_to: false } },
});

export const cases: readonly ModuleCase[] = [
  { name: 'passes silently if the condition is true', params: { that: true }, expect: { effects: [passed()] } },
  {
    name: 'shows success_msg if all conditions are true',
    params: { that: [true, true], success_msg: ['three', 'voters'] },
    expect: { effects: [{ kind: 'show', text: 'three\nvoters' }, passed(['three', 'voters'])] },
  },
  {
    name: 'does not show success_msg with `quiet`',
    params: { that: true, success_msg: 'enough', quiet: true },
    expect: { effects: [passed('enough')] },
  },
  {
    name: 'fails if the condition is false',
    params: { that: false },
    expect: { effects: [failed('the condition is false')] },
  },
  {
    name: 'fails with `msg` and the number of the first false condition',
    params: { that: [true, false, false], msg: 'too few voters', success_msg: 'enough' },
    expect: { effects: [failed('too few voters (condition 2 of 3 is false)', 'too few voters')] },
  },
];
