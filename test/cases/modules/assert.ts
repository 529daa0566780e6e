import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const passed = (msg: string | string[] = 'All assertions passed') => ({ kind: 'result' as const, fields: { msg } });
const failed = (message: string, assertion: string, msg = 'Assertion failed') => ({
  kind: 'check' as const,
  ...{ that: false, message, fields: { msg, evaluated_to: false, assertion } },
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
    name: 'fails with the text of the condition that is false, in one line',
    params: { that: [true, false], written: ['voters is odd', 'learners\n  == 0\n'] },
    expect: { effects: [failed('`learners == 0` is false', 'learners\n  == 0\n')] },
  },
  {
    name: 'fails with `msg` alone if there is one condition',
    params: { that: false, written: 'voters > 2', msg: 'too few voters' },
    expect: { effects: [failed('too few voters', 'voters > 2', 'too few voters')] },
  },
  {
    name: 'fails with `msg` and the first false one of several conditions',
    params: { that: [true, false, false], written: ['a', 'b', 'c'], msg: 'too few voters', success_msg: 'enough' },
    expect: { effects: [failed('too few voters (`b` is false)', 'b', 'too few voters')] },
  },
];
