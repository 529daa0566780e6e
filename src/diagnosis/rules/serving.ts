// The rules about members that serve, but may fail or may not come back from a restart.

import { servingUnexamined } from '../checks/absent.ts';
import { expiringCertificates } from '../checks/certificates.ts';
import { bootFindings, startFindings } from '../checks/member/next-start.ts';
import { outOfFiles, pendingRestart } from '../checks/member/process.ts';
import { unencryptedPeers, wrongPeerUrl } from '../checks/peer-url.ts';
import { bootstrapsAlone, instabilityFinding } from '../checks/threats.ts';
import { serving } from './member-rows.ts';
import { OUTSIDE_OVERLAY } from './platforms/head-node.ts';
import { POD_THREATS } from './platforms/kubelet.ts';
import { UNIT_THREATS } from './platforms/systemd.ts';
import { type Rule, withQuorum } from './rule.ts';

const explains = { rules: ['serving/unsteady'] };

export const SERVING_RULES: readonly Rule[] = [
  serving({
    id: 'serving/peer-url',
    finds: { 'peer-url-wrong': 'A member serves, but none of its registered peer URLs leads to it.' },
    explains,
    find: ({ member, node }) => wrongPeerUrl(member, node),
  }),
  serving({
    id: 'serving/old-settings',
    finds: {
      'restart-pending': 'Connections to a member fail, and it still runs with settings that have been changed since.',
      'reload-pending': 'Connections to a member fail, and systemd has not read its changed unit yet.',
    },
    needs: ['nextStart'],
    explains,
    find: ({ member, node, evidence }) => pendingRestart(member, node, evidence),
  }),
  serving({
    id: 'serving/files',
    finds: { 'limit-reached': 'A member serves, but has used up its file descriptors.' },
    needs: ['nextStart'],
    explains,
    find: ({ node }) => outOfFiles(node),
  }),
  ...UNIT_THREATS,
  ...POD_THREATS,
  serving({
    id: 'serving/unsteady/failures',
    finds: {
      'etcd-unsteady':
        'A member has failed three times in ten minutes while it served, or once because of a setting that it still has.',
    },
    needs: ['log', 'properties'],
    find: ({ node, evidence }) => instabilityFinding(node, evidence),
  }),
  serving({
    id: 'serving/founds-alone',
    finds: {
      'founds-alone': 'If the member ever started without its data, its settings would make it a cluster of its own.',
    },
    needs: ['nextStart'],
    find: ({ node, evidence }) => bootstrapsAlone(node, evidence),
  }),
  OUTSIDE_OVERLAY,
  serving({
    id: 'serving/next-start',
    check: 'restart',
    finds: {
      'data-deleted': 'A member serves from files that were deleted, so its data are gone as soon as it stops.',
      'option-wrong': 'A member serves, but etcd would reject its settings at the next start.',
      'cannot-start': 'A member serves, but its files or limits would fail the next start.',
      'need-failed': 'A member serves, but something that its next start depends on does not run.',
      'version-refused':
        'A member serves, but its next start would make a change of version that etcd does not support.',
    },
    needs: ['nextStart'],
    find: ({ node, evidence }) => startFindings(node, evidence),
  }),
  serving({
    id: 'serving/next-boot',
    check: 'restart',
    finds: {
      'not-enabled': 'A member would not start after a reboot.',
      'data-not-durable': 'A member would lose data in a reboot or a power failure.',
    },
    find: ({ node, evidence }) => bootFindings(node, evidence),
  }),
  {
    id: 'serving/peers-unencrypted',
    check: 'links',
    finds: {
      'peers-unencrypted': "A member's settings advertise an https peer URL, but the member is registered with http.",
    },
    needs: ['settings'],
    applies: withQuorum,
    find: unencryptedPeers,
  },
  {
    id: 'certificates/expiry',
    finds: {
      'certificate-expires': "A member's certificate expires within 30 days.",
      'authority-expires': "The members' certificate authority expires within 90 days.",
    },
    needs: ['certificates'],
    find: expiringCertificates,
  },
  {
    id: 'serving/unexamined',
    finds: {
      'not-examined':
        'A member serves, but its host is unknown, refuses the login, or has not delivered all its facts in time.',
    },
    find: servingUnexamined,
  },
];
