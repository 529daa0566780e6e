// Checks the first screen of `status` in incidents that are easy to misdiagnose.
import { expect, test } from 'vitest';
import { renderStatus } from '../../src/cli/status/status-report.ts';
import { inCertificates, inMembers, inUnits, onNodes, silenced, statusAfter, wiped } from './edits.ts';
import { recordingText, replayed } from './recordings.ts';

test.each([
  ['the alarm stays after the quota was raised', /only the alarm is left/, /Possible cause|defragment|warning:/],
  ['all nodes have new addresses', /old addresses[\s\S]*certificates[\s\S]*restore the cluster/, /renew-certificate/],
  ['a client revokes leases that have ended', /nothing to do/, /^(warning|error):/m],
  ['a power cut damages a log', /crc mismatch[\s\S]*replace-failed-member/, /no obstacle/],
  ['a power cut damages two databases', /node001, node002\s+cannot\s+be\s+read/, /newest/],
  ['the databases were deleted under all members', /run snapshot-without-quorum/, /run snapshot\./],
  ['a member of a former cluster still calls', /another cluster/, /Remove the cause/],
  ['three members were restored as one, whose log is damaged', /1 voter /, /never started|3 voters/],
  ['a member keeps being killed on a host whose journal hangs', /^warning: .*node002/m, /no problem|nothing to do/],
  ['quorate logs in with a password', /nothing to do/, /^(warning|error):/m],
  ['history fills the quota, beside many small keys', /type next: quorate run defragment/, /begin with|warning:/],
  ['a node is off, and another has new files with passwords', /node003 is off/, /^note:/m],
  ['all disks are slow', /disks of node001, node002, node003 are too slow/, /processor|warning:[\s\S]*warning:/],
])('the status screen has the right diagnosis and not the misleading one if %s', (name, right, wrong) => {
  const screen = renderStatus(replayed(name).report);
  expect(screen).toMatch(right);
  expect(screen).not.toMatch(wrong);
});

test.each(['quorate logs in with a password', 'a node is off, and another has new files with passwords'])(
  'the recording "%s" holds no password and no key',
  name => {
    expect(recordingText(name)).not.toMatch(/Quince|PRIVATE KEY/);
  },
);

test('a member with a new disk and without the role is replaced, although its image masks the unit', () => {
  const newDisk = [wiped('node003'), inUnits(['node003'], { masked: true })];
  const obstacles = [{ kind: 'file', why: '/usr/bin/etcd is missing', fix: 'put it back' }];
  const report = statusAfter(
    ...newDisk,
    onNodes(['node003'], ({ nextStart }) => ({ role: null, nextStart: { ...nextStart, obstacles } })),
  );
  expect(renderStatus(report)).not.toMatch(/mask|is missing/);
  expect(report.advice.command).toBe('quorate run replace-failed-member -e node=node003');
  expect(renderStatus(statusAfter(...newDisk))).toContain('Remove the mask');
});

test('files and programs with passwords are named in the details', () => {
  const { report } = replayed('a node is off, and another has new files with passwords');
  expect(renderStatus(report, undefined, true)).toMatch(/etcd-copy[\s\S]*etcd-check\.service has failed/);
});

test.each([
  ['serves', []],
  ['is silent', [silenced('node003')]],
])('a member with a new address that %s gets its certificate before its peer URL is corrected', (_, state) => {
  const listedElsewhere = inMembers(['node003'], () => ({ peerUrls: ['https://10.141.0.33:2380'] }));
  const { plan } = statusAfter(listedElsewhere, inCertificates(['node003'], { names: ['10.141.0.33'] }), ...state);
  expect(plan.map(({ run }) => run?.playbook)).toEqual(['renew-certificate', 'update-peer-url']);
});
