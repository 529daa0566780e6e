import type { Json } from '../../../src/core/value.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const shows = (text: string, msg?: Json): ModuleCase['expect'] => ({
  effects: [{ kind: 'show', text }, ...(msg === undefined ? [] : [{ kind: 'result' as const, fields: { msg } }])],
});

export const cases: readonly ModuleCase[] = [
  { name: 'prints a string', params: { msg: 'three voters' }, expect: shows('three voters', 'three voters') },
  { name: 'prints a list of strings, one per line', params: { msg: ['a', 'b'] }, expect: shows('a\nb', ['a', 'b']) },
  { name: 'prints a number', params: { msg: 3 }, expect: shows('3', 3) },
  {
    name: 'prints a map as JSON',
    params: { var: { leader: 'node001' }, expression: 'health' },
    expect: {
      effects: [
        { kind: 'show', text: '{\n  "leader": "node001"\n}' },
        { kind: 'result', fields: { health: { leader: 'node001' } } },
      ],
    },
  },
  {
    name: 'prints a null value as "null"',
    params: { var: null },
    expect: {
      effects: [
        { kind: 'show', text: 'null' },
        { kind: 'result', fields: { var: null } },
      ],
    },
  },
  { name: 'nothing', params: {}, expect: shows('Hello world!', 'Hello world!') },
  {
    name: 'with `verbosity: 2`, prints only with -vv',
    params: { msg: 'x', verbosity: '2' },
    expect: {
      effects: [
        { kind: 'show', text: 'x', verbosity: 2 },
        { kind: 'result', fields: { msg: 'x' } },
      ],
    },
  },
  {
    name: 'rejects `msg` together with `var`',
    params: { msg: 'x', var: 'y' },
    expect: {
      lint: [{ at: ['var'], severity: 'error' }],
      effects: [{ kind: 'check', that: false, message: 'debug shows either msg or var; remove one of them' }],
    },
  },
];
