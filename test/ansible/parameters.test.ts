import { expect, test } from 'vitest';
import { paramsValidator } from '../../src/core/validate.ts';
import { validators } from '../../src/generated/validators.js';
import { ansibleModule } from '../../src/modules/ansible/ansible-module.ts';
import type { ModuleTraits } from '../../src/modules/ansible/bridge.ts';

const traits: ModuleTraits = {
  name: 'ansible.builtin.greet',
  check_mode: 'full',
  no_log: ['token'],
  action: false,
  parameters: {
    name: { required: true, aliases: ['who'] },
    state: { choices: ['present', 'absent'] },
    upgrade: { choices: ['yes', 'dist'] },
    loud: { type: 'bool' },
    times: { type: 'int' },
    friends: { type: 'list' },
    mode: { type: 'raw' },
    token: {},
  },
};

/** Returns the parameters as the module receives them, or the validation errors. */
function check(module: Parameters<typeof ansibleModule>[0], given: Readonly<Record<string, unknown>>) {
  const params = { ...given };
  const errors = paramsValidator(ansibleModule(module), validators)(params);
  return errors.length === 0
    ? params
    : errors.map(({ keyword, path, params }) => [keyword, ...path, ...Object.values(params)]);
}

test.each([
  ['an alias', { who: 'ada' }, { name: 'ada' }],
  ['texts for other types', { name: 'a', loud: 'yes', times: '2' }, { name: 'a', loud: true, times: 2 }],
  ['a list with commas', { name: 'a', friends: 'b,c' }, { name: 'a', friends: ['b', 'c'] }],
  ['permissions that YAML takes for a number', { name: 'a', mode: 644 }, { name: 'a', mode: '0644' }],
  ['true for `yes`', { name: 'a', upgrade: true }, { name: 'a', upgrade: 'yes' }],
  ['a parameter of a newer version', { name: 'a', something_new: 1 }, { name: 'a', something_new: 1 }],
  ['nothing', {}, [['required', 'name']]],
  ['a misspelt parameter', { name: 'a', stat: 'absent' }, [['additionalProperties', 'stat']]],
  ['another value', { name: 'a', state: 'gone' }, [['enum', 'state', ['present', 'absent']]]],
  ['a text that is no boolean', { name: 'a', loud: 'maybe' }, [['type', 'loud', 'bool']]],
  ['a text that is no number', { name: 'a', times: 'twice' }, [['type', 'times', 'int']]],
  ['what Ansible converts', { name: 'a', loud: 1, times: '-1' }, { name: 'a', loud: true, times: -1 }],
])('the parameters of an Ansible module are converted or rejected: %s', (_, given, expected) => {
  expect(check({ name: 'greet', traits }, given)).toEqual(expected);
});

const ruled: ModuleTraits = {
  ...{ name: 'acme.tools.put', check_mode: 'full', no_log: [], action: false },
  parameters: { path: { aliases: ['dest'] }, text: {}, src: {}, user: {}, group: {}, state: {}, size: {}, unit: {} },
  mutually_exclusive: [['text', 'src']],
  required_together: [['user', 'group']],
  required_one_of: [['dest', 'size']],
  required_if: [
    { name: 'state', value: 'present', needs: ['text', 'src'], any: true, usual: true },
    { name: 'state', value: 'sized', needs: ['size', 'unit'], any: false, usual: false },
  ],
};

test.each([
  ['all that is needed', { path: '/a', text: 'a' }, []],
  ['both of a group', { path: '/a', text: 'a', user: 'a', group: 'b' }, []],
  ['one of a group', { path: '/a', text: 'a', user: 'a' }, ['needs `group` with `user`']],
  ['none of a group', { src: 'a' }, ['needs `path` or `size`']],
  ['the default of a condition', { path: '/a' }, ['needs `text` or `src` if `state` is `present`']],
  ['another value', { path: '/a', state: 'absent' }, []],
  ['a condition', { path: '/a', state: 'sized' }, ['needs `size` and `unit` if `state` is `sized`']],
])('given %s, the check of dependent parameters names the missing ones', (_, given, expected) => {
  const errors = paramsValidator(ansibleModule({ name: 'put', traits: ruled }), validators)({ ...given });
  expect(errors.map(({ message }) => message)).toEqual(expected);
});

test('mutually exclusive parameters of an Ansible module are rejected', () => {
  const find = ansibleModule({ name: 'put', traits: ruled }).lint;
  expect(find?.({ path: '/a', text: 'a' })).toEqual([]);
  expect(find?.({ text: 'a', src: 'b' })).toMatchObject([{ message: '`text` and `src` cannot be used together' }]);
});

test('parameters that are not documented are warnings, unless they are misspelt', () => {
  const find = ansibleModule({ name: 'greet', traits }).lint;
  expect(find?.({ name: 'a', something_new: 1, stat: 'absent' })).toMatchObject([
    { at: ['something_new'], severity: 'warning' },
  ]);
  expect(ansibleModule({ name: 'greet' }).lint?.({ something_new: 1 })).toEqual([]);
});

test('an undocumented Ansible module gets all its parameters, with a numeric `mode` converted to an octal string', () => {
  expect(check({ name: 'greet' }, { a: 1, mode: 755 })).toEqual({ a: 1, mode: '0755' });
});

test('a module with an action plugin has no required parameters, because the plugin may add them', () => {
  expect(check({ name: 'greet', traits: { ...traits, action: true } }, {})).toEqual({});
});

test('the secret parameters of an Ansible module are found at any nesting depth', () => {
  const params = { name: 'a', token: 's3cret', friends: [{ token: 'other' }] };
  expect(ansibleModule({ name: 'greet', traits }).secretsIn?.(params)).toEqual(['s3cret', 'other']);
});
