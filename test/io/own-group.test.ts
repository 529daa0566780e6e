import { expect, test } from 'vitest';
import { type Accounts, isOwnGroup } from '../../src/io/own-group.ts';

const debian: Accounts = {
  passwd: ['root:x:0:0', 'alice:x:1000:1000', 'bob:x:1001:1005', 'carol:x:1002:100', 'dave:x:1003:100'].join('\n'),
  group: [
    'root:x:0:',
    'utmp:x:43:',
    'users:x:100:',
    'alice:x:1000:',
    'bob:x:1005:bob',
    'lab:x:2000:alice',
    'ops:x:2001:alice,bob',
  ].join('\n'),
  nsswitch: 'passwd:  files systemd\ngroup: files\n',
};
const withLdap = { nsswitch: 'passwd: files ldap\n' };
const withUser = (line: string) => ({ passwd: `${debian.passwd}\n${line}\n` });

test.each<[string, uid: number, gid: number, Partial<Accounts>, boolean]>([
  ["root's own group", 0, 0, {}, true],
  ["root's group where system users have it, as on RHEL", 0, 0, withUser('operator:x:11:0'), false],
  ["a user's own group", 1000, 1000, {}, true],
  ['the same with another number, and the user listed', 1001, 1005, {}, true],
  ['the same beside a directory service', 1001, 1005, withLdap, true],
  ['the own group of a user of a directory service', 7000, 7000, withLdap, true],
  ["root's group, for any user of a container", 54_321, 0, {}, true],
  ['another group with only the user', 1000, 2000, {}, true],
  ['the same beside a directory service, whose users may be in it', 1000, 2000, withLdap, false],
  ['a group that lists another member', 1000, 2001, {}, false],
  ['the primary group of two users', 1002, 100, {}, false],
  ["a group with the user's number that is another's primary group", 1000, 1000, withUser('eve:x:1009:1000'), false],
  ['a group without members', 1000, 43, {}, false],
  ["another user's own group, for root", 0, 1000, {}, false],
  ['any group, if the groups are not known', 1000, 1000, { group: '' }, false],
])('isOwnGroup decides whether a group is private to the user: %s', (_, uid, gid, changed, expected) => {
  expect(isOwnGroup(uid, gid, { ...debian, ...changed })).toBe(expected);
});
