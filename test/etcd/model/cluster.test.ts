import { describe, expect, test } from 'vitest';
import type { Member } from '../../../src/etcd/model/cluster.ts';
import { fingerprint, hasPeerUrl } from '../../../src/etcd/model/cluster.ts';

const member = (n: number, more: Partial<Member> = {}): Member => ({
  id: `a${n}`,
  name: `node00${n}`,
  role: 'voter',
  peerUrls: [`https://10.141.0.${n}:2380`],
  clientUrls: [`https://10.141.0.${n}:2379`],
  ...more,
});

describe('members', () => {
  test('the fingerprint does not depend on the order of the members, and changes with a promotion', () => {
    const [a, b] = [member(1), member(2, { role: 'learner' })];
    expect(fingerprint([a, b])).toBe('a1:voter a2:learner');
    expect(fingerprint([b, a])).toBe(fingerprint([a, b]));
    expect(fingerprint([a, { ...b, role: 'voter' }])).not.toBe(fingerprint([a, b]));
  });

  test('peer URLs match regardless of case and of a trailing slash', () => {
    expect(hasPeerUrl(member(1), 'HTTPS://10.141.0.1:2380/')).toBe(true);
    expect(hasPeerUrl(member(1), 'https://10.141.0.11:2380')).toBe(false);
  });
});
