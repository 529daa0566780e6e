import { expect, test } from 'vitest';
import { projectPlugins } from '../../../src/language/syntax/project-plugins.ts';
import { foldersOf } from '../../support/playbook-world.ts';

const filters = (names: string) => `class FilterModule(object):\n    def filters(self):\n        return ${names}\n`;
const knows = projectPlugins(
  foldersOf({
    'filter_plugins/own.py': filters("{'mine': mine, 'other': other}"),
    'filter_plugins/notes.txt': "'noted'",
    'test_plugins/own.py': 'class TestModule:\n    def tests(self):\n        return dict(even=is_even)\n',
    'lookup_plugins/secrets.py': '',
    'roles/web/filter_plugins/web.py': filters('{"of_role": f}'),
    'kolla/filter_plugins/all.py': filters('filters.get_filters()'),
  }),
);

test('a lookup that has moved to a collection keeps its short name', () => {
  expect(knows({ kind: 'lookup', name: 'filetree' }, 'site.yml')).toBe(true);
});

test.each([
  ['filter', 'mine', 'site.yml', true],
  ['filter', 'mine', 'roles/web/tasks/main.yml', true],
  ['filter', 'mien', 'site.yml', false],
  ['filter', 'noted', 'site.yml', false],
  ['test', 'mine', 'site.yml', false],
  ['test', 'even', 'site.yml', true],
  ['lookup', 'secrets', 'site.yml', true],
  ['lookup', 'secret', 'site.yml', false],
  ['filter', 'of_role', 'site.yml', true],
  ['filter', 'whatever', 'kolla/site.yml', true],
  ['filter', 'whatever', 'site.yml', false],
  ['filter', 'community.crypto.parse_serial', 'site.yml', true],
  ['filter', 'ansible.builtin.combin', 'site.yml', false],
] as const)('whether the %s plugin %s is known in %s: %s', (kind, name, file, known) =>
  expect(knows({ kind, name }, file)).toBe(known),
);
