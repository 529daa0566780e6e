import { describe, expect, test } from 'vitest';
import { agreedList } from '../../../src/etcd/model/member-list.ts';

/** `a: abc` means that member a reports the voters a, b and c. In `a@y: abc`, a belongs to another cluster, y. */
function told(text: string) {
  const [teller = '', list = ''] = text.split(': ');
  const [by = '', clusterId = 'x'] = teller.split('@');
  const members = [...list].map(id => ({ id, name: id, role: 'voter' as const, peerUrls: [], clientUrls: [] }));
  return { by, clusterId, members, text };
}

describe('if members report different member lists, agreedList', () => {
  test.each([
    ['returns the list on which all agree', ['a: abc', 'b: abc'], 'a: abc'],
    ['ignores a member that invents dead members', ['a: axyz', 'b: abc', 'c: abc'], 'b: abc'],
    ['ignores a member that omits all others', ['a: a', 'b: abc', 'c: abc'], 'b: abc'],
    [
      'counts a member only once if it reports three times',
      ['a: axyz', 'a: axyz', 'a: axyz', 'b: abc', 'c: abc'],
      'b: abc',
    ],
    ['ignores a member that does not know of its own removal', ['d: abcd', 'a: abc', 'b: abc'], 'a: abc'],
    ['ignores a member that is not a voter in its own list', ['d: abc', 'a: ab'], 'a: ab'],
    ['ignores a member of another cluster', ['a@y: abc', 'b: abc', 'c: abc'], 'b: abc'],
    ['returns nothing if no member reports a list', [], undefined],
  ])('%s', (_, lists, wanted) => {
    expect(agreedList(lists.map(told))?.text).toBe(wanted);
  });
});
