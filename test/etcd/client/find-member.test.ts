import { describe, expect, test } from 'vitest';
import {
  findMember,
  findMemberByName,
  isUnnamed,
  memberName,
  ownNodeOf,
  targetOf,
} from '../../../src/etcd/client/find-member.ts';

const member = (id: string, name: string, node: number) => ({
  id,
  name,
  role: 'voter' as const,
  peerUrls: [`https://10.141.0.${node}:2380`],
  clientUrls: [],
});
const members = [
  member('a1', 'node001', 1),
  member('b2', 'node002', 2),
  member('c3', 'node002', 3),
  member('d4', '', 4),
];

describe('looking up a member', () => {
  test.each([
    ['finds it by its ID', { id: '00A1' }, 'a1'],
    ['finds it by its ID, even if another has the same name', { id: 'c3', name: 'node002' }, 'c3'],
    ['finds it by its peer URL', { peerUrl: 'HTTPS://10.141.0.3:2380/' }, 'c3'],
    [
      'finds it by its peer URL if several have its name',
      { peerUrl: 'https://10.141.0.2:2380', name: 'node002' },
      'b2',
    ],
    ['finds it by its name', { name: 'node001' }, 'a1'],
    ['finds nothing for an empty name', { name: '' }, undefined],
    ['finds nothing if no member matches', { name: 'node009' }, undefined],
  ] as const)('%s', (_, reference, id) => {
    expect(findMember(members, reference)?.id).toBe(id);
  });

  test('fails for an ambiguous name, and lists the peer URLs to choose from', () => {
    const error = expect.objectContaining({
      code: 'ambiguous-member',
      message: '2 members have the name node002: https://10.141.0.2:2380 (ID b2); https://10.141.0.3:2380 (ID c3)',
      hint: 'choose one by its peer URL: to: https://10.141.0.2:2380  or  to: https://10.141.0.3:2380',
    });
    expect(() => findMemberByName(members, 'node002', 'to')).toThrow(error);
    expect(findMemberByName(members, 'https://10.141.0.3:2380', 'to')?.id).toBe('c3');
  });

  test.each([
    ['add-learner', 'https://10.141.0.9:2380', undefined],
    ['add-voter', 'https://10.141.0.9:2380', undefined],
    ['add-learner', 'https://10.141.0.2:2380', 'b2'],
    ['add-learner', undefined, 'a1'],
    ['remove', 'https://10.141.0.9:2380', 'a1'],
  ] as const)('for %s with the peer URL %s, uses the name only if no new entry can be meant', (change, peerUrl, id) => {
    expect(targetOf(members, { change, member: { name: 'node001', peerUrl } })?.id).toBe(id);
  });

  test('is impossible only without an ID, a peer URL and a name', () => {
    expect([{}, { id: 'a1' }, { peerUrl: 'x' }, { name: 'x' }].map(isUnnamed)).toEqual([true, false, false, false]);
  });
});

describe('members and their hosts', () => {
  const locator = { hostAt: (address: string) => `node00${address.at(-1)}`, clusterCache: { memberHosts: new Map() } };
  const started = (id: string, name: string, node: number) => ({
    ...member(id, name, node),
    clientUrls: [`https://10.141.0.${node}:2379`],
  });

  test("an entry that never started has no node of its own on a started member's host", () => {
    const all = [started('a1', 'one', 1), started('b2', 'two', 2), member('c3', '', 2), member('d4', '', 4)];
    expect(all.map(one => ownNodeOf(locator, one, all))).toEqual(['node001', 'node002', undefined, 'node004']);
  });

  test("a member's own name beats the name of another member's host", () => {
    const crossed = [started('a1', 'node002', 1), started('b2', 'two', 2), started('c3', 'three', 3)];
    const names = ['node002', 'node003', 'node009'].map(wanted => memberName(locator, crossed, wanted));
    expect(names).toEqual(['node002', 'three', 'node009']);
  });
});
