// Remedies that keep all members and their data.

import { joinAdvice } from '../../core/commands/advice.ts';
import { offer } from '../../core/commands/choice.ts';
import { onNode, shellCommand } from '../../core/manual-steps.ts';
import { votersOf } from '../../etcd/model/cluster.ts';
import { platformOf } from '../../platforms/registry.ts';
import { hasOnlyStaleAlarms, isFullOfData, isNearQuota, spaceOf } from '../checks/alarms.ts';
import { issuesCertificates } from '../checks/certificates.ts';
import { type ClusterEvidence, type ExaminedNode, isExamined } from '../checks/check.ts';
import { isLinkDown } from '../checks/network/links.ts';
import { manualSteps } from '../commands.ts';
import { effectOf, type Finding, type FindingKind, nodesOf } from '../finding.ts';
import { type Proposal, prepare, type Remedy } from './remedy.ts';
import {
  blockersOf,
  majorityLost,
  type PlanState,
  settleState,
  withMembers,
  withoutAlarms,
  withoutFindings,
} from './state.ts';

const STOPPED: readonly FindingKind[] = ['etcd-stopped', 'overlay-emptied', 'unit-masked', 'etcd-hangs'];
const isStop = ({ kind, command }: Finding): boolean => STOPPED.includes(kind) && command === undefined;

const allVoters = ({ cluster }: PlanState): readonly string[] => votersOf(cluster.members).map(({ id }) => id);

/**
 * Proposes to take the nodes without data out of the overlay before it gains other nodes. BCM would restart them with
 * the others, and an empty member could then elect a leader that lacks the newest writes.
 */
function takeOutEmptyNodes(state: PlanState, { nodes, site, overlay }: ClusterEvidence): Proposal | undefined {
  const isInOverlay = ({ role }: ExaminedNode): boolean => role?.from === 'overlay' && !role.isForLearners;
  // An earlier step may have brought the data back, such as by mounting their file system.
  const isStillEmpty = ({ name, report }: ExaminedNode): boolean =>
    report.data.owner === undefined && state.open.some(finding => finding.node === name && !isStop(finding));
  const isNeverAdded = ({ name, role, report }: ExaminedNode): boolean =>
    role?.from === 'overlay' && !report.data.owner && !state.cluster.members.some(({ node }) => node === name);
  const empty = nodes
    .filter(isExamined)
    .filter(node => (isInOverlay(node) && isStillEmpty(node)) || isNeverAdded(node));
  if (empty.length === 0) return undefined;
  const names = empty.map(({ name }) => name).join(', ');
  return prepare('empty nodes out', state, {
    action: `take ${names} out of the overlay`,
    note: `First take ${names} out of the overlay. Otherwise BCM would restart etcd there without its data when the overlay gains a node`,
    command: empty.map(node => manualSteps(site, overlay).stop(node)).join(' && '),
  });
}

/** `start-member` leaves the started nodes outside the overlay while another voter is down. A later step puts them back. */
function withRolesToGive(state: PlanState, started: readonly Finding[], { nodes, site }: ClusterEvidence): PlanState {
  const isVoterDown = votersOf(settleState(state).cluster.members).some(({ health }) => health !== 'healthy');
  if (!isVoterDown || !platformOf(site.cluster).traits.has_head_node) return state;
  const outside = nodes
    .filter(({ name, role }) => role === null && nodesOf(started).includes(name))
    .map(
      ({ name }): Finding => ({
        kind: 'outside-overlay',
        node: name,
        text: `${name} is in no overlay`,
        isImplied: true,
      }),
    );
  return { ...state, open: [...state.open, ...outside] };
}

const start: Remedy = {
  cures: STOPPED,
  propose(finding, state, evidence) {
    const cures = state.open.filter(one => isStop(one) && blockersOf(state, one.memberId).every(isStop));
    if (!cures.includes(finding) || majorityLost(state).length > 0) return undefined;
    // Members that are started before a quorum is possible would only wait. Certificate problems are the exception,
    // because a renewal waits for these members.
    const after = settleState(withoutFindings(state, cures));
    const others = after.open.filter(one => effectOf(one) === 'stops' || (effectOf(one) === 'away' && !state.givesUp));
    if (!after.cluster.linearizable && !others.every(one => one.kind === 'certificate-wrong' || isStop(one)))
      return undefined;
    const node = nodesOf(cures).toSorted();
    // BCM restarts the members that still run when the overlay gains a node.
    const runsOn = state.cluster.members.some(({ health }) => health === 'healthy');
    const refillsOverlay = cures.some(({ kind }) => kind === 'overlay-emptied');
    const restartsOnlyAbsent = refillsOverlay && !runsOn && state.open.some(one => effectOf(one) === 'away');
    if (restartsOnlyAbsent && !state.givesUp) return undefined;
    const clearing = refillsOverlay ? takeOutEmptyNodes(state, evidence) : undefined;
    if (clearing) return clearing;
    // The guard cannot read the cluster's state from members that are unreachable or waiting for a quorum, so `unseen`
    // must be allowed.
    const isUnseen = restartsOnlyAbsent || (refillsOverlay && runsOn && evidence.isPresumed);
    const allow = [...(refillsOverlay && runsOn ? ['voters-down'] : []), ...(isUnseen ? ['unseen'] : [])];
    return {
      action: `start etcd on ${node.join(', ')}`,
      run: { playbook: 'start-member', inputs: { node }, allow },
      cures,
      effect: now => (refillsOverlay ? now : withRolesToGive(now, cures, evidence)),
    };
  },
};

/** A renewal would wait in vain for a member that has lost its data. Its successor gets new certificates if it finds none. */
function discardCertificates(finding: Finding, { nodes }: ClusterEvidence): Proposal | undefined {
  const node = nodes.filter(isExamined).find(({ name }) => name === finding.node);
  if (!node) return undefined;
  const files = [node.report.certificate, node.report.peerCertificate].flatMap(one => one?.file ?? []);
  if (files.length === 0) return undefined;
  return {
    action: `move the certificates of ${node.name} aside, so that its next member gets new ones`,
    command: files
      .map(file => onNode(node, shellCommand(['mv', '--backup=numbered', file, `${file}.old`])))
      .join(' && '),
    cures: [finding],
  };
}

const renewWrong: Remedy = {
  cures: ['certificate-wrong'],
  propose(finding, state, evidence) {
    const hasQuorum = state.cluster.linearizable;
    // A new voter joins as soon as it has its certificate.
    const isCured = (one: Finding): boolean => isStop(one) || one.kind === 'voter-never-started';
    const isReplaced =
      hasQuorum && blockersOf(state, finding.memberId).some(one => effectOf(one) === 'lost' && !isCured(one));
    if (isReplaced && !platformOf(evidence.site.cluster).advice.createCertificate)
      return discardCertificates(finding, evidence);
    // The renewal starts the member and waits for it, so nothing else may block the start. With a wrong peer URL, the
    // member still connects to those that serve.
    const allowsStart = (one: Finding): boolean =>
      one.kind === finding.kind ||
      isStop(one) ||
      effectOf(one) === 'lost' ||
      (hasQuorum && one.kind === 'peer-url-wrong');
    const isReady = ({ memberId }: Finding): boolean => blockersOf(state, memberId).every(allowsStart);
    const wrong = hasQuorum ? [finding] : state.open.filter(({ kind }) => kind === finding.kind);
    if (!wrong.every(isReady) || majorityLost(state).length > 0) return undefined;
    const node = nodesOf(wrong).toSorted();
    const ids = wrong.flatMap(({ memberId }) => memberId ?? []);
    return {
      action: `renew the certificates of ${node.join(', ')}`,
      note: hasQuorum
        ? undefined
        : 'The renewal stops etcd there until new certificates are issued, for a minute or so',
      run: { playbook: 'renew-certificate', inputs: { node }, allow: hasQuorum ? [] : ['unseen'] },
      change: hasQuorum ? { kind: 'restart', ids, together: false } : undefined,
      cures: [...wrong, ...ids.flatMap(id => blockersOf(state, id).filter(isCured))],
    };
  },
};

const OF_CLIENTS: readonly FindingKind[] = ['client-certificate-wrong', 'client-certificate-expires'];
const OF_KUBERNETES: readonly FindingKind[] = ['kubernetes-certificate-expired', 'kubernetes-certificate-expires'];

/** One run renews everything that is due, as far as the members may be restarted for it. */
function renewal(kinds: readonly FindingKind[], { open }: PlanState): Proposal {
  const cures = open.filter(({ kind }) => kinds.includes(kind));
  const inputs = cures.some(({ kind }) => OF_KUBERNETES.includes(kind)) ? { control_plane: true } : undefined;
  const action = cures.every(({ kind }) => OF_CLIENTS.includes(kind))
    ? 'renew the certificates of the clients'
    : 'renew the certificates';
  return { action, run: { playbook: 'renew-certificate', ...(inputs && { inputs }) }, cures };
}

const renewAll: Remedy = {
  cures: ['certificate-expires'],
  propose: ({ kind }, state, evidence) => ({
    ...renewal([kind, ...OF_KUBERNETES, ...(issuesCertificates(evidence) ? OF_CLIENTS : [])], state),
    change: { kind: 'restart', ids: allVoters(state), together: false },
  }),
};

const renewClients: Remedy = {
  isAvailable: issuesCertificates,
  cures: [...OF_CLIENTS, ...OF_KUBERNETES],
  propose: (_finding, state) => renewal([...OF_CLIENTS, ...OF_KUBERNETES], state),
};

const renewAuthority: Remedy = {
  isAvailable: issuesCertificates,
  cures: ['authority-expires'],
  propose({ kind }, state) {
    return {
      action: 'extend the certificate authority',
      note: 'It keeps its key, so all certificates stay valid. Without -e extend=true, a new authority replaces it',
      run: { playbook: 'rotate-authority', inputs: { extend: true } },
      change: { kind: 'restart', ids: allVoters(state), together: false },
      cures: state.open.filter(finding => finding.kind === kind),
    };
  },
};

const updatePeerUrl: Remedy = {
  cures: ['peer-url-wrong'],
  propose(finding, state) {
    // The playbook checks that the member answers at its new URL, with a certificate for that address.
    const blockers = blockersOf(state, finding.memberId);
    if (blockers.some(({ kind }) => kind === 'certificate-wrong' || kind === 'cannot-start')) return undefined;
    return {
      action: `correct the peer URL of ${finding.node}`,
      run: { playbook: 'update-peer-url', inputs: { node: finding.node } },
      effect: now =>
        withMembers(
          now,
          now.cluster.members.map(one => (one.id === finding.memberId ? { ...one, peerUrls: [] } : one)),
        ),
      cures: [finding],
    };
  },
};

const moveLeader: Remedy = {
  cures: ['cut-from-leader'],
  propose(finding, { cluster: { members, linearizable }, open }, evidence) {
    const reachesAll = votersOf(members).find(
      voter =>
        voter.health === 'healthy' && members.every(other => !other.status || !isLinkDown(evidence, voter, other)),
    );
    if (reachesAll?.node === undefined || !linearizable)
      return { action: 'repair the network', ...joinAdvice(finding), cures: [finding] };
    return {
      action: `make ${reachesAll.node}, which reaches all members, the leader`,
      note: `A leader that ${finding.node} can reach brings it back for now`,
      run: { playbook: 'move-leader', inputs: { to: reachesAll.node } },
      cures: open.filter(({ kind }) => kind === finding.kind),
    };
  },
};

const restartApiServer: Remedy = {
  cures: ['api-server-hangs'],
  propose: finding => ({ action: 'restart the API server', run: { playbook: 'restart-api-server' }, cures: [finding] }),
};

/** The quota that `raise-quota` sets, which is the maximum that etcd's documentation recommends. */
const LARGEST_QUOTA_BYTES = 8 * 1024 ** 3;

/** Returns the finding about a member's settings if the databases would fit into the quota of all other members. */
function oddQuota({ open }: PlanState, { cluster, nodes }: ClusterEvidence): Finding | undefined {
  return open.find(({ kind, node }) => {
    const others = nodes.filter(({ name }) => name !== node);
    const { sizeBytes, quotaBytes } = spaceOf(cluster.members, others);
    const isLarger = quotaBytes > spaceOf(cluster.members, nodes).quotaBytes;
    return kind === 'settings-differ' && isLarger && !isNearQuota(sizeBytes, quotaBytes);
  });
}

const makeRoom: Remedy = {
  cures: ['quota-exceeded', 'quota-near', 'quota-small'],
  propose(finding, state, evidence) {
    const { cluster, nodes, isCompacted, disarmCommand } = evidence;
    const space = spaceOf(cluster.members, nodes);
    const common = { cures: [finding], effect: (now: PlanState) => withoutAlarms(now, kind => kind === 'NOSPACE') };
    if (hasOnlyStaleAlarms(evidence)) return { ...common, action: 'clear the alarm', command: disarmCommand };
    const ids = allVoters(state);
    const odd = oddQuota(state, evidence);
    if (odd)
      return { action: `give ${odd.node} the quota of the others`, ...joinAdvice(odd), cures: [odd], isLast: true };
    if (!isFullOfData(space, isCompacted)) {
      const change = { kind: 'restart', ids, together: false } as const;
      return { ...common, action: 'free space in the databases', run: { playbook: 'defragment' }, change };
    }
    if (space.quotaBytes >= LARGEST_QUOTA_BYTES) {
      const note = 'Delete data that are not needed, because etcd is not made for larger databases';
      return { ...common, action: 'delete data', note, choices: [offer('Then', { playbook: 'defragment' })] };
    }
    return {
      ...common,
      action: 'raise the quota',
      note: 'The members are restarted for this, one after the other if the platform can',
      run: { playbook: 'raise-quota' },
      change: { kind: 'restart', ids, together: true },
      restartsVoters: true,
    };
  },
};

/** Clears the alarms, but only once the remaining voters are proven to hold the same data. */
const disarm: Remedy = {
  cures: ['alarm-raised'],
  propose(finding, state, { hashes, disarmCommand }) {
    const voters = votersOf(state.cluster.members);
    const isOpen =
      state.open.some(({ kind }) => kind === 'data-differ') || voters.some(voter => voter.health !== 'healthy');
    if (isOpen) return undefined;
    if (!hashes && voters.length > 1) {
      const choices = [offer('Find out which member differs', { playbook: 'verify' })];
      return { action: 'compare the members', choices, cures: [], isLast: true };
    }
    return {
      action: 'clear the alarm',
      note: 'It may be cleared only when all voters hold the same data, as they do at that step',
      command: disarmCommand,
      cures: [finding],
      effect: now => withoutAlarms(now, kind => kind !== 'NOSPACE'),
    };
  },
};

const takeSnapshot: Remedy = {
  cures: ['snapshot-unusable', 'backup-missing'],
  propose: (finding, state) =>
    state.cluster.linearizable
      ? { action: 'take a snapshot', ...joinAdvice(finding), run: { playbook: 'snapshot' }, cures: [finding] }
      : undefined,
};

export const REPAIRS: readonly Remedy[] = [
  ...[start, renewWrong, renewAll, renewClients, renewAuthority, updatePeerUrl, moveLeader, restartApiServer],
  ...[makeRoom, disarm, takeSnapshot],
];
