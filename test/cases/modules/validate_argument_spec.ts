import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const argument_spec = {
  port: { type: 'int', required: true },
  mode: { choices: ['learner', 'voter'] },
  hosts: { type: 'list', elements: 'str', choices: ['a', 'b'] },
  peers: { type: 'list', elements: 'dict', options: { url: { required: true } } },
  tls: { type: 'dict', options: { on: { type: 'bool' } } },
  lag: { type: 'float' },
  any: { type: 'raw' },
};
const problems = [
  'the argument port is missing',
  'the argument mode must be one of learner, voter, not leader',
  'the argument hosts must be one of a, b, not c',
  'the argument peers[0].url is missing',
  'the argument peers[1] must be a map, not "x"',
  'the argument tls.on must be true or false, not "perhaps"',
  'the argument lag must be a number, not "x"',
];

export const cases: readonly ModuleCase[] = [
  {
    name: 'passes valid arguments',
    params: {
      argument_spec,
      validate_args_context: { type: 'role' },
      provided_arguments: {
        port: '1',
        mode: 'voter',
        hosts: ['a'],
        peers: [{ url: 'x' }],
        tls: { on: true },
        lag: 0.5,
        any: [1],
      },
    },
    expect: {
      effects: [
        { kind: 'result', fields: { msg: 'The arg spec validation passed', validate_args_context: { type: 'role' } } },
      ],
    },
  },
  {
    name: 'reports missing arguments, wrong types and invalid choices at any depth',
    params: {
      argument_spec,
      provided_arguments: { mode: 'leader', hosts: ['a', 'c'], peers: [{}, 'x'], tls: { on: 'perhaps' }, lag: 'x' },
    },
    expect: {
      effects: [
        {
          kind: 'check',
          that: false,
          message: problems.join('; '),
          fields: {
            argument_errors: problems,
            msg: `Validation of arguments failed:\n${problems.join('\n')}`,
            validate_args_context: {},
          },
        },
      ],
    },
  },
];
