// The rules about members that serve, but may fail or may not come back from a restart.

import { servingUnexamined } from '../checks/absent.ts';
import { expiringCertificates } from '../checks/certificates.ts';
import { bootFindings, startFindings } from '../checks/member/next-start.ts';
import { outOfFiles, pendingRestart } from '../checks/member/process.ts';
import { unencryptedPeers, wrongPeerUrl } from '../checks/peer-url.ts';
import { foundsAlone, unsteadiness } from '../checks/threats.ts';
import { serving } from './member-rows.ts';
import { OUTSIDE_OVERLAY } from './platforms/head-node.ts';
import { POD_THREATS } from './platforms/kubelet.ts';
import { UNIT_THREATS } from './platforms/systemd.ts';
import { type Rule, withQuorum } from './rule.ts';

const explains = { rules: ['serving/unsteady'] };

export const SERVING_RULES: readonly Rule[] = [
  serving({
    id: 'serving/peer-url',
    kinds: ['peer-url-wrong'],
    when: 'A member serves, but none of its registered peer URLs leads to it.',
    needs: [],
    explains,
    find: ({ member, node }) => wrongPeerUrl(member, node),
  }),
  serving({
    id: 'serving/old-settings',
    kinds: ['restart-pending', 'reload-pending'],
    when: 'Connections to a member fail, and it still runs with settings that have been changed since.',
    needs: ['nextStart'],
    explains,
    find: ({ member, node, evidence }) => pendingRestart(member, node, evidence),
  }),
  serving({
    id: 'serving/files',
    kinds: ['limit-reached'],
    when: 'A member serves, but has used up its file descriptors.',
    needs: ['nextStart'],
    explains,
    find: ({ node }) => outOfFiles(node),
  }),
  ...UNIT_THREATS,
  ...POD_THREATS,
  serving({
    id: 'serving/unsteady/failures',
    kinds: ['etcd-unsteady'],
    when: 'A member has failed three times in ten minutes while it served, or once because of a setting that it still has.',
    needs: ['log', 'properties'],
    find: ({ node, evidence }) => unsteadiness(node, evidence),
  }),
  serving({
    id: 'serving/founds-alone',
    kinds: ['founds-alone'],
    when: 'If the member ever started without its data, its settings would make it a cluster of its own.',
    needs: ['nextStart'],
    find: ({ node, evidence }) => foundsAlone(node, evidence),
  }),
  OUTSIDE_OVERLAY,
  serving({
    id: 'serving/next-start',
    check: 'restart',
    kinds: ['data-deleted', 'option-wrong', 'cannot-start', 'need-failed', 'version-refused'],
    when: 'A member serves, but its open files were deleted, or its files, settings, limits or version would fail a start.',
    needs: ['nextStart'],
    find: ({ node, evidence }) => startFindings(node, evidence),
  }),
  serving({
    id: 'serving/next-boot',
    check: 'restart',
    kinds: ['not-enabled', 'data-not-durable'],
    when: 'A member would not start after a reboot, or would lose data in a reboot or a power failure.',
    needs: [],
    find: ({ node, evidence }) => bootFindings(node, evidence),
  }),
  {
    id: 'serving/peers-unencrypted',
    check: 'links',
    kinds: ['peers-unencrypted'],
    when: "A member's settings advertise an https peer URL, but the member is registered with http.",
    needs: ['settings'],
    applies: withQuorum,
    find: unencryptedPeers,
  },
  {
    id: 'certificates/expiry',
    check: 'certificates',
    kinds: ['certificate-expires', 'authority-expires'],
    when: "A member's certificate expires within 30 days, or its authority within 90.",
    needs: ['certificates'],
    find: expiringCertificates,
  },
  {
    id: 'serving/unexamined',
    check: 'members',
    kinds: ['not-examined'],
    when: 'A member serves, but its host is unknown, refuses the login, or has not delivered all its facts in time.',
    needs: [],
    find: servingUnexamined,
  },
];
