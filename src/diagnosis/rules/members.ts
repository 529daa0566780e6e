// The rules that explain why a member is down, from the most specific cause to the least.

import { isStarted } from '../../etcd/model/cluster.ts';
import { platformOf } from '../../platforms/registry.ts';
import { hostUnknown, isInInstaller, partlyExamined, whyUnexamined } from '../checks/absent.ts';
import { certificateObstacles, certificatesForOthers } from '../checks/certificates.ts';
import { isExamined, silentLeader } from '../checks/check.ts';
import { hiddenData, isMemberMasked, lostSettings } from '../checks/member/hidden-data.ts';
import { wrongInitialCluster } from '../checks/member/initial-cluster.ts';
import { isSetUp, whyNotJoined } from '../checks/member/joining.ts';
import { lostData } from '../checks/member/lost-data.ts';
import { obstaclesToStart } from '../checks/member/next-start.ts';
import { outOfFiles, pendingRestart, proxyInFront } from '../checks/member/process.ts';
import * as running from '../checks/member/running.ts';
import {
  doesNotComeUp,
  hasFailed,
  justEnded,
  notRunning,
  pendingLaunchFinding,
  plainStop,
} from '../checks/member/stopped.ts';
import { cutFromLeader } from '../checks/network/links.ts';
import * as obstacles from '../checks/obstacles.ts';
import { misleadingName, unreachableAfterStart, wrongPeerUrl } from '../checks/peer-url.ts';
import { wrongMachine } from '../checks/wrong-machine.ts';
import { afterFirstStart, afterSetUp, hidingData, LAST_RESORTS, obstacle, silent, stopped } from './member-rows.ts';
import { AWAITS_RESTORE, OVERLAY_EMPTIED } from './platforms/head-node.ts';
import { CONTAINER_ENDED, POD_OBSTACLES, REINSTALLED } from './platforms/kubelet.ts';
import { MASK_WITHOUT_DATA, STOPPED_AND_MASKED, UNIT_OBSTACLES } from './platforms/systemd.ts';
import { isDown, type MemberRule, onHost } from './rule.ts';

const ALL_OTHERS = { rules: ['member', 'node', 'serving'] };

/** After one of these, nothing else on the host is evidence about the member. */
const WHEREABOUTS: readonly MemberRule[] = [
  {
    id: 'member/ended',
    finds: { 'etcd-starting': 'The process of etcd ended during the check.' },
    explains: ALL_OTHERS,
    findFor: ({ member, evidence }) => justEnded(member, evidence),
  },
  {
    id: 'member/joining',
    finds: {
      'voter-never-started':
        'A voter was added and has never started, and it either cannot join or is not needed for a quorum.',
      'voter-not-joined': 'A voter was added and has not joined yet, but it can be started.',
      'etcd-starting': 'The platform is starting a voter that has just been added.',
    },
    needs: ['role', 'log', 'data'],
    explains: { rules: ['member/unread'] },
    findFor: ({ member, node, evidence }) =>
      member.role === 'voter' && member.health !== 'healthy' && !isStarted(member)
        ? whyNotJoined(member, node, evidence)
        : undefined,
  },
  onHost({
    id: 'member/initial-cluster',
    finds: {
      'option-wrong': 'A new member is turned away, because its `--initial-cluster` does not match the members.',
    },
    needs: ['role', 'log', 'data'],
    explains: ALL_OTHERS,
    applies: ({ member, node, evidence }) => !isStarted(member) && isSetUp(member, node, evidence),
    find: ({ member, node, evidence }) => wrongInitialCluster(member, node, evidence),
  }),
  afterFirstStart({
    id: 'member/host-unknown',
    finds: { 'host-unknown': 'A voter does not answer, and no host that answers has its address.' },
    findFor: subject => (isDown(subject) && !subject.node ? hostUnknown(subject.member, subject.evidence) : undefined),
  }),
  {
    id: 'member/unexamined',
    finds: {
      'installation-failed':
        'A voter does not answer, and BCM lists its node as INSTALLER_FAILED or INSTALLER_UNREACHABLE, or in maintenance mode.',
      'installer-waits': 'A voter does not answer, because its node waits for the confirmation of a FULL install.',
      'node-starting': 'A voter does not answer, because its node is booting or being installed.',
      'node-slow': 'A voter does not answer, and its host is up but too slow to be examined.',
      'login-fails':
        'A voter does not answer, and the login on its host is refused, lacks rights or cannot run a script.',
      'node-unreachable': 'A voter does not answer, and neither does ssh on its host.',
      'node-off': "A voter's node does not answer over ssh, and BCM lists it as DOWN.",
      'member-shut-down': '`shut-down-member` has switched the node of a voter off, and the others have a quorum.',
    },
    needs: ['isSlow', 'loginProblem', 'deviceStatus'],
    explains: ALL_OTHERS,
    findFor({ node, ...subject }) {
      if (!node || !isDown({ node, ...subject })) return undefined;
      return isInInstaller(node) || !isExamined(node) ? whyUnexamined(node, subject.evidence) : undefined;
    },
  },
  onHost({
    id: 'member/wrong-machine',
    finds: { 'wrong-machine': "The machine at a node's address has the host name and the peer URL of another node." },
    explains: ALL_OTHERS,
    applies: isDown,
    find: ({ node, evidence }) => wrongMachine(node, evidence),
  }),
  afterFirstStart(REINSTALLED),
  onHost({
    id: 'member/unmanaged',
    finds: {
      'etcd-crashes':
        'etcd does not run, on a platform on which quorate knows neither its unit nor its data directory.',
    },
    explains: ALL_OTHERS,
    applies: subject => isDown(subject) && !platformOf(subject.evidence.site.cluster).traits.starts_members,
    find: ({ member, node }) => (node.report.unit.hasProcess || !isStarted(member) ? undefined : notRunning(node)),
  }),
];

const HIDDEN_DATA: readonly MemberRule[] = [
  hidingData({
    id: 'member/hidden/broken-settings',
    finds: { 'option-wrong': 'A file of settings is missing or malformed, so the place of the data is unknown.' },
    needs: ['nextStart'],
    applies: ({ node }) => node.report.host?.conditions?.defect !== undefined,
    find: ({ node, evidence }) => obstaclesToStart(node, evidence).find(({ kind }) => kind === 'option-wrong'),
  }),
  hidingData({
    id: 'member/hidden/lost-settings',
    finds: { 'settings-lost': "The member's data are there, but etcd starts with its default settings." },
    needs: ['nextStart'],
    explains: { rules: ['node/options'] },
    find: ({ member, node, evidence }) => lostSettings(member, node, evidence),
  }),
  hidingData({
    id: 'member/hidden/unit',
    finds: {
      'unit-missing':
        "The member's data are there, but the unit or the manifest that starts etcd with them is missing.",
    },
    explains: { rules: ['member/stopped/masked'] },
    // BCM writes the unit when the node gets its role back.
    applies: ({ node }) => node.role !== null || isMemberMasked(node),
    find: ({ member, node, evidence }) =>
      hiddenData(member, node, evidence).filter(({ kind }) => kind === 'unit-missing'),
  }),
  hidingData({
    id: 'member/hidden/place',
    finds: {
      'not-mounted': "The file system with the member's data is not mounted, or another mount hides them.",
      'data-elsewhere': "The member's data are in another directory than the one with which etcd starts.",
    },
    find: ({ member, node, evidence }) =>
      hiddenData(member, node, evidence).filter(({ kind }) => kind !== 'unit-missing'),
  }),
  MASK_WITHOUT_DATA,
];

/** The rules whose IDs begin with `node` also apply to members that serve, because these would fail next. */
const HOST_OBSTACLES: readonly MemberRule[] = [
  obstacle({
    id: 'node/port',
    finds: { 'cannot-start': 'Another program holds a port on which etcd has to listen.' },
    needs: ['log'],
    find: ({ node }) => obstacles.portTaken(node),
  }),
  obstacle({
    id: 'node/loopback',
    finds: { 'loopback-down': 'The loopback interface of the host is down.' },
    explains: { rules: ['latency/measurements'] },
    find: ({ node }) => obstacles.loopbackDown(node),
  }),
  obstacle({
    id: 'node/storage',
    finds: { 'storage-fault': 'The data directory is read-only, or etcd has logged an error of its disk.' },
    explains: { rules: ['node/disk'] },
    find: ({ node }) => obstacles.storageFault(node),
  }),
  obstacle({
    id: 'node/disk',
    finds: { 'disk-full': 'The file system of the data or of the log has less than 64 MiB free, or no inodes.' },
    find: ({ node }) => (obstacles.isFull(node.report.disk) ? obstacles.diskFull(node, node.report.disk) : undefined),
  }),
];

const SET_UP_OBSTACLES: readonly MemberRule[] = [
  obstacle({
    id: 'node/forced',
    finds: { 'new-cluster-forced': 'The settings for the next start have `--force-new-cluster`.' },
    find: ({ node, evidence }) => obstacles.forcedCluster(node, evidence),
  }),
  obstacle({
    id: 'node/options/rejected',
    finds: {
      'option-wrong': 'etcd has logged that it rejects an option which the trial start leaves out, such as a URL.',
    },
    needs: ['log'],
    find: ({ node, evidence }) => obstacles.rejectedOption(node, evidence),
  }),
  ...POD_OBSTACLES,
  ...UNIT_OBSTACLES,
  obstacle({
    id: 'member/own-name',
    finds: { 'path-broken': "`/etc/hosts` gives the name in a member's own peer URL the address of another member." },
    needs: ['properties'],
    applies: isDown,
    find: ({ member, node, evidence }) => misleadingName(member, node, evidence),
  }),
  obstacle({
    id: 'member/start/files',
    finds: {
      'option-wrong': 'A member is down, and etcd rejects its settings.',
      'cannot-start': 'A member is down, and its files or limits keep it from starting.',
      'need-failed': 'A member is down, and something that its start depends on does not run.',
      'version-refused': 'A member is down, and the installed version of etcd does not fit its data or its peers.',
    },
    needs: ['nextStart'],
    applies: isDown,
    find: ({ node, evidence }) => obstaclesToStart(node, evidence),
  }),
  obstacle({
    id: 'member/start/loopback',
    finds: { 'option-wrong': 'A stopped member would listen for peers on loopback only, unlike the others.' },
    needs: ['properties'],
    applies: isDown,
    find: ({ member, node, evidence }) => unreachableAfterStart(member, node, evidence),
  }),
  obstacle({
    id: 'node/certificates',
    finds: {
      'certificate-wrong':
        "A member's certificate is missing, expires within a week, or does not fit its key, address or authority.",
      'authority-expired': 'The certificate authority that a member trusts has expired.',
      'authority-differs': "A member's file of authorities lacks the one that the other members use.",
      'clients-blocked':
        "The authority that a member trusts for clients has not issued its own certificate, which quorate's etcdctl uses.",
      'option-wrong': "A member's settings name the wrong certificate or key.",
      'cannot-start': "A member's certificate is missing or for another address, and kubeadm has to create it again.",
    },
    needs: ['certificates'],
    find: ({ node, evidence }) => certificateObstacles(node, evidence),
  }),
  obstacle({
    id: 'member/new-address',
    finds: {
      'peer-url-wrong':
        'A node has a new address, so that neither its certificate nor the peer URL of its member fits.',
    },
    needs: ['certificates'],
    applies: subject => isDown(subject) && certificatesForOthers(subject.node).length > 0,
    find: ({ member, node }) => wrongPeerUrl(member, node),
  }),
];

const CRASH = stopped({
  id: 'member/stopped/cause/crash',
  finds: {
    'etcd-crashes': 'The last start has failed for a reason that no other rule names, and nothing has changed since.',
    'cannot-start': 'The first start of a new member has failed, for a reason that no other rule names.',
  },
  needs: ['log'],
  implies: ['member/stopped/state'],
  applies: ({ node, evidence }) => !node.report.unit.masked && hasFailed(node, evidence),
  // A new member has no data that could be to blame, so it would fail again if it were set up anew.
  find: ({ member, node, evidence }) => ({
    ...running.crashes(node, evidence),
    kind: isStarted(member) ? 'etcd-crashes' : 'cannot-start',
  }),
});

const STOPPED: readonly MemberRule[] = [
  CONTAINER_ENDED,
  OVERLAY_EMPTIED,
  STOPPED_AND_MASKED,
  stopped({
    id: 'member/stopped/cause/launching',
    finds: {
      'etcd-starting':
        'The settings have changed in the last minute, and the platform is about to start etcd with them.',
    },
    needs: ['log', 'properties'],
    explains: { rules: ['member/stopped'] },
    find: ({ node, evidence }) => pendingLaunchFinding(node, evidence),
  }),
  stopped({
    id: 'member/stopped/cause/overdue',
    finds: {
      'etcd-crashes':
        'etcd is set to run and logs nothing, but differs from the others in a setting that may be the reason.',
    },
    needs: ['log', 'properties'],
    implies: ['member/stopped/state'],
    find: ({ node, evidence }) => doesNotComeUp(node, evidence),
  }),
  stopped({
    id: 'member/stopped/state/stopped',
    finds: { 'etcd-stopped': 'etcd is stopped, and its data are there.' },
    needs: ['log'],
    applies: ({ node }) => !node.report.unit.masked,
    find: ({ node, evidence }) => plainStop(node, evidence),
  }),
];

const SILENT: readonly MemberRule[] = [
  silent({
    id: 'member/silent/proxy',
    finds: { 'clients-blocked': "Another program has the port of the member's client URL, and does not pass gRPC on." },
    find: ({ member, node }) => proxyInFront(member, node),
  }),
  silent({
    id: 'member/silent/old-settings',
    finds: { 'restart-pending': 'etcd does not answer, and still runs with settings that have been changed since.' },
    needs: ['nextStart'],
    find: ({ member, node, evidence }) => pendingRestart(member, node, evidence),
  }),
  silent({
    id: 'member/silent/files',
    finds: { 'limit-reached': 'etcd does not answer, and has used up its file descriptors.' },
    needs: ['nextStart'],
    find: ({ node }) => outOfFiles(node),
  }),
  silent({
    id: 'member/silent/shutdown',
    finds: { 'etcd-starting': 'etcd has got a signal, and is shutting down.' },
    needs: ['log'],
    find: ({ node }) => running.shuttingDown(node),
  }),
  silent({
    id: 'member/silent/script',
    finds: { 'etcd-stalled': 'The unit runs a script that has not started etcd after five seconds.' },
    find: ({ node, evidence }) => running.stuckInScript(node, evidence),
  }),
  silent({
    id: 'member/silent/peer-url',
    finds: { 'peer-url-wrong': 'A member does not answer, and none of its registered peer URLs leads to it.' },
    find: ({ member, node }) => wrongPeerUrl(member, node),
  }),
  silent({
    id: 'member/silent/leader-link',
    finds: { 'cut-from-leader': 'A member has lost its connection to the leader, but not to all others.' },
    needs: ['metrics'],
    find: ({ member, evidence }) => cutFromLeader(member, evidence),
  }),
  silent({
    id: 'member/silent/unexplained/crash-loop',
    finds: { 'etcd-crashes': 'etcd has just been started again, after more than three failures in ten minutes.' },
    needs: ['log'],
    applies: ({ node, evidence }) => running.isComingUp(node) && running.isInCrashLoop(node, evidence),
    find: ({ node, evidence }) => running.crashes(node, evidence),
  }),
  silent({
    id: 'member/silent/unexplained/starting',
    finds: {
      'etcd-starting': 'etcd was started less than five minutes ago, and has not yet reported that it is ready.',
    },
    applies: ({ node, evidence }) => running.isComingUp(node) && !running.awaitsQuorum(node, evidence),
    find: ({ node }) => running.stillStarting(node),
  }),
  silent({
    id: 'member/silent/unexplained/busy-leader',
    finds: { 'etcd-stalled': 'The leader serves its peers, but does not answer its own clients in time.' },
    applies: ({ member, evidence }) => member.id === silentLeader(evidence)?.id,
    find: ({ member, evidence }) => running.busyLeader(member, evidence),
  }),
  silent({
    id: 'member/silent/unexplained/stuck',
    finds: {
      'etcd-stalled': 'etcd runs and does not answer, and a restart would probably not help.',
      'etcd-hangs':
        'etcd runs and does not answer. No other check has reached it, and nothing suggests that it would stall again after a restart.',
    },
    needs: ['log'],
    applies: ({ node, evidence }) => !running.awaitsQuorum(node, evidence),
    find: ({ member, node, evidence }) => running.whyStuck(member, node, evidence),
  }),
];

const LOSS = onHost({
  id: 'member/loss',
  finds: {
    'data-corrupt': "A member's write-ahead log or database is damaged, or etcd has logged that its data are unusable.",
    'data-gone': 'A member that has run before no longer has its own data.',
  },
  needs: ['log', 'damage', 'nextStart', 'role', 'stoppedForBackup'],
  explains: { rules: ['member/stopped', ...LAST_RESORTS] },
  applies: isDown,
  find: ({ member, node, evidence }) => lostData(member, node, evidence),
});

const UNREAD: MemberRule = {
  id: 'member/unread',
  finds: { 'node-slow': 'A voter does not answer, and the facts that could tell why were not read.' },
  findFor: subject => (isDown(subject) && subject.node ? partlyExamined(subject.node) : undefined),
};

export const MEMBER_RULES: readonly MemberRule[] = [
  ...WHEREABOUTS,
  ...HIDDEN_DATA.map(afterFirstStart),
  ...HOST_OBSTACLES,
  ...SET_UP_OBSTACLES.map(afterSetUp),
  ...[AWAITS_RESTORE, LOSS].map(afterFirstStart),
  afterSetUp(CRASH),
  ...[...STOPPED, ...SILENT].map(afterFirstStart),
  UNREAD,
];
