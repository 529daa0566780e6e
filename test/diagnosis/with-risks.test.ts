import { expect, test } from 'vitest';
import { withAllRisks } from '../../src/diagnosis/with-risks.ts';

const member = { id: 'a', name: 'node001', role: 'voter', health: 'healthy', peerUrls: [], clientUrls: [] };
const cluster = { id: 'c', members: [member], leaderId: 'a', alarms: [], linearizable: true };
const alarmed = { ...cluster, alarms: [{ memberId: 'a', kind: 'CORRUPT' }] };
const foreign = { ...cluster, members: [{ ...member, status: { clusterId: 'other', memberId: 'a' } }] };
const RESTORE = 'quorate run restore-cluster --allow quorum-lost';

test.each([
  [RESTORE, cluster, RESTORE],
  [RESTORE, alarmed, `${RESTORE} --allow alarm`],
  [RESTORE, foreign, `${RESTORE} --allow wrong-cluster`],
  ['quorate run defragment', alarmed, 'quorate run defragment'],
])('an advised command carries every risk: %s (%#)', (command, seen, expected) => {
  expect(withAllRisks({ text: '', command }, { cluster: seen }).command).toBe(expected);
});
