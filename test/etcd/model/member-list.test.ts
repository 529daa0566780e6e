import { describe, expect, test } from 'vitest';
import { agreedList } from '../../../src/etcd/model/member-list.ts';

/** `a: abc`: a tells that a, b and c are the voters; `a@y: abc` of another cluster than the others. */
function told(text: string) {
  const [teller = '', list = ''] = text.split(': ');
  const [by = '', clusterId = 'x'] = teller.split('@');
  const members = [...list].map(id => ({ id, name: id, role: 'voter' as const, peerUrls: [], clientUrls: [] }));
  return { by, clusterId, members, text };
}

describe('of lists of members that differ', () => {
  test.each([
    ['the one that all give', ['a: abc', 'b: abc'], 'a: abc'],
    ['not that of one that invents dead members', ['a: axyz', 'b: abc', 'c: abc'], 'b: abc'],
    ['not that of one that leaves all others out', ['a: a', 'b: abc', 'c: abc'], 'b: abc'],
    ['not that of one that says it three times', ['a: axyz', 'a: axyz', 'a: axyz', 'b: abc', 'c: abc'], 'b: abc'],
    ['not that of one that was removed and does not know it', ['d: abcd', 'a: abc', 'b: abc'], 'a: abc'],
    ['not that of one that is no voter of it', ['d: abc', 'a: ab'], 'a: ab'],
    ['not that of a member of another cluster', ['a@y: abc', 'b: abc', 'c: abc'], 'b: abc'],
    ['none, where nobody tells one', [], undefined],
  ])('%s', (_, lists, wanted) => {
    expect(agreedList(lists.map(told))?.text).toBe(wanted);
  });
});
