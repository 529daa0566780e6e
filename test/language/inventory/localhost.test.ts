import { expect, test } from 'vitest';
import { emptyInventory, withLocalhost } from '../../../src/language/inventory/localhost.ts';
import { type GivenVars, mergeVars } from '../../../src/language/inventory/merge-vars.ts';
import { type Entry, startOf } from '../../../src/language/syntax/document.ts';
import { Findings } from '../../../src/language/syntax/findings.ts';

const span = startOf({ name: 'vars', text: '' });
const entry = (key: string, value: string): readonly [string, Entry] => [
  key,
  { key, keySpan: span, value: { kind: 'scalar', span, value, locate: () => span } },
];

test('localhost has the vars of `all` and those in host_vars/localhost, though no inventory names it', () => {
  const given: readonly GivenVars[] = [
    { level: 'all-beside-playbook', of: { group: 'all' }, vars: new Map([entry('a', 'all'), entry('b', 'all')]) },
    { level: 'hosts-beside-playbook', of: { host: 'localhost' }, vars: new Map([entry('b', 'here')]) },
    { level: 'hosts-beside-playbook', of: { host: 'other' }, vars: new Map([entry('c', 'other')]) },
  ];
  const { hosts, groups } = withLocalhost(mergeVars(emptyInventory, given, new Findings()));
  expect(hosts.get('localhost')).toMatchObject({ connection: 'local', vars: { a: 'all', b: 'here' } });
  expect(hosts.get('127.0.0.1')?.vars).toEqual({ ansible_connection: 'local', a: 'all', b: 'all' });
  expect(groups.get('all')).toEqual([]);
});
