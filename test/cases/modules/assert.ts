import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const passed = (msg = 'All assertions passed') => ({ kind: 'result' as const, fields: { msg } });
const failed = (message: string, msg = 'Assertion failed') => ({
  kind: 'check' as const,
  ...{ that: false, message, fields: { msg, evaluated_to: false } },
});

export const cases: readonly ModuleCase[] = [
  { name: 'one that is true shows nothing', params: { that: true }, expect: { effects: [passed()] } },
  {
    name: 'all true, with a message',
    params: { that: [true, true], success_msg: ['three', 'voters'] },
    expect: { effects: [{ kind: 'show', text: 'three\nvoters' }, passed('three\nvoters')] },
  },
  {
    name: 'all true, with a message that is not shown',
    params: { that: true, success_msg: 'enough', quiet: true },
    expect: { effects: [passed('enough')] },
  },
  { name: 'one that is false', params: { that: false }, expect: { effects: [failed('the condition is false')] } },
  {
    name: 'the second of three, with a message',
    params: { that: [true, false, false], msg: 'too few voters', success_msg: 'enough' },
    expect: { effects: [failed('too few voters (condition 2 of 3 is false)', 'too few voters')] },
  },
];
