import { expect, test } from 'vitest';
import { silenced, statusAfter, unexamined } from './edits.ts';

test.each([
  ['PENDING', 'node-starting', 'is waiting for BCM to switch it on'],
  ['BOOTING', 'node-starting', 'is booting'],
  ['INSTALLING', 'node-starting', 'being installed'],
  ['INSTALLER_CALLINGINIT', 'node-starting', 'is booting'],
  ['INSTALLER_REBOOTING', 'node-starting', 'is booting'],
  ['GOING_DOWN', 'node-starting', 'is shutting down or rebooting'],
  ['INSTALLER_FAILED', 'installation-failed', 'has failed'],
  ['INSTALLER_UNREACHABLE', 'installation-failed', 'its status is INSTALLER_UNREACHABLE'],
  ['DOWN', 'node-off', 'is off'],
  ['CLOSED', 'node-unreachable', 'is closed in BCM'],
  ['UP', 'node-unreachable', 'does not answer over ssh'],
])('status reports a silent node that BCM lists as %s as %s', (deviceStatus, kind, text) => {
  const { causes } = statusAfter(silenced('node003'), unexamined(['node003'], { deviceStatus }));
  expect(causes[0]).toMatchObject({ kind, text: expect.stringContaining(text) });
});
