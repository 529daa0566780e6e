import { expect, test } from 'vitest';
import { changesInDiff } from '../../../src/runner/interpreter/tasks/kinds/ansible-diff.ts';

const file = { before: 'a\n', after: 'b\n', before_header: '/etc/a (content)', after_header: '/etc/a (content)' };

test.each([
  ['nothing', undefined, []],
  ['a file', file, [{ what: '/etc/a (content)', texts: { before: 'a\n', after: 'b\n' } }]],
  ['a part that stays', [{ before: '', after: '' }], []],
  [
    'attributes',
    [{ before: { mode: '0644' }, after: { mode: '0600' } }],
    [{ what: 'its state', texts: { before: '{\n  "mode": "0644"\n}\n', after: '{\n  "mode": "0600"\n}\n' } }],
  ],
  ['a text', 'prepared', []],
])('the changes are extracted from the diff of an Ansible module: %s', (_, diff, changes) => {
  expect(changesInDiff(diff)).toEqual(changes);
});
