import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

export const cases: readonly ModuleCase[] = [
  {
    name: 'keeps strings that spell a boolean',
    params: { a: 'Yes', b: 'false', c: 'on' },
    expect: { effects: [{ kind: 'set-facts', facts: { a: 'Yes', b: 'false', c: 'on' } }] },
  },
  {
    name: 'values keep their types',
    params: { node: 'node002', voters: 3, rest: ['node001'], done: false },
    expect: {
      effects: [{ kind: 'set-facts', facts: { node: 'node002', voters: 3, rest: ['node001'], done: false } }],
    },
  },
  {
    name: '`cacheable` gets a warning, and does not become a fact',
    params: { node: 'node002', cacheable: true },
    expect: {
      lint: [{ at: ['cacheable'], severity: 'warning' }],
      effects: [{ kind: 'set-facts', facts: { node: 'node002' } }],
    },
  },
  {
    name: 'lint rejects an invalid variable name',
    params: { 'two-words': 1, ok: 2 },
    expect: {
      lint: [{ at: ['two-words'], severity: 'error', message: '`two-words` is not a valid name for a variable' }],
    },
  },
];
