import { expect, test } from 'vitest';
import { type Accounts, newerAccounts } from '../../../src/etcd/model/database/accounts.ts';

const accounts = (revision: number, records: Readonly<Record<string, string>>, isEnabled = false): Accounts => ({
  revision,
  isEnabled,
  records: new Map(Object.entries(records).map(([label, record]) => [label, Buffer.from(record)])),
});

const SNAPSHOT = accounts(5, { 'user alice': 'hash', 'role reader': 'read' });

test.each([
  ["another member's hash of the same password", accounts(5, { 'user alice': 'salted', 'role reader': 'read' }), []],
  ['data that are older', accounts(4, { 'user alice': 'hash' }), []],
  ['a role that was added and deleted again', accounts(7, { 'user alice': 'hash', 'role reader': 'read' }), []],
  ['a new password', accounts(6, { 'user alice': 'new', 'role reader': 'read' }), ['user alice']],
  ['a deleted user, whom the restore would bring back', accounts(6, { 'role reader': 'read' }), ['user alice']],
  ['authentication that was switched on', { ...SNAPSHOT, isEnabled: true }, ['whether authentication is on']],
])('newerAccounts compares users and roles with those of the snapshot: %s', (_, data, newer) => {
  expect(newerAccounts(data, SNAPSHOT)).toEqual(newer);
});
