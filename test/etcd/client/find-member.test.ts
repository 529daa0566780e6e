import { describe, expect, test } from 'vitest';
import type { MembershipRisk } from '../../../src/core/guard.ts';
import { findMember, findMemberByName, targetOf } from '../../../src/etcd/client/find-member.ts';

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
    ['finds it by its ID', { id: '0A1' }, 'a1'],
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

  test('uses only the peer URL for an addition', () => {
    const add = (peerUrl: string): Pick<MembershipRisk, 'change' | 'member'> => ({
      change: 'add-learner',
      member: { name: 'node002', peerUrl },
    });
    expect(targetOf(members, add('https://10.141.0.9:2380'))).toBeUndefined();
    expect(targetOf(members, add('https://10.141.0.2:2380'))?.id).toBe('b2');
  });
});
