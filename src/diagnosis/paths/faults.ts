// Selects the broken network paths that no other finding explains, and finds the host that they have in common.

import { isBroken, isUndelivered, type Path } from '../../etcd/client/paths/follow.ts';
import { isStarted } from '../../etcd/model/cluster.ts';
import { certificateObstacles } from '../checks/certificates.ts';
import {
  type ClusterEvidence,
  describeUnexamined,
  type ExaminedMember,
  type ExaminedNode,
  examinedMembers,
  labelOf,
} from '../checks/check.ts';
import { lostSettings } from '../checks/member/hidden-data.ts';
import { wrongInitialCluster } from '../checks/member/initial-cluster.ts';
import { startFindings } from '../checks/member/next-start.ts';
import { isBeforeEtcd, pendingRestart } from '../checks/member/process.ts';
import { quotesFrom } from '../checks/member/quotes.ts';
import { wrongPeerUrl } from '../checks/peer-url.ts';
import type { PlacedMember } from '../situation.ts';
import { explainPath, type PathFault } from './explain.ts';

/** A process younger than this may not have opened its ports yet. */
const OPENING_MS = 5000;

export function targetOfPath({ memberId }: Path, evidence: ClusterEvidence): ExaminedMember | undefined {
  return examinedMembers(evidence).find(({ member }) => member.id === memberId);
}

export const endsOf = (path: Path, evidence: ClusterEvidence): readonly string[] =>
  [targetOfPath(path, evidence)?.node.name ?? [], path.from].flat();

export function faultsOf(user: Path['user'], evidence: ClusterEvidence): readonly PathFault[] {
  const broken = (evidence.paths ?? []).filter(
    path => path.user === user && isBroken(path) && !isExplained(path, evidence),
  );
  const faults = broken.map(path => explainPath(path, targetOfPath(path, evidence)?.node, evidence));
  const pairOf = ({ path }: PathFault): string => endsOf(path, evidence).toSorted().join();
  const followsFrom = (fault: PathFault, cause: PathFault): boolean =>
    CONSEQUENCES[cause.layer] === fault.layer && pairOf(cause) === pairOf(fault);
  return faults.filter(fault => !faults.some(cause => followsFrom(fault, cause)));
}

/**
 * How a fault shows in the opposite direction. A host that cannot send to another one cannot answer it either, and etcd
 * rejects a peer if it cannot resolve the names in its certificate.
 */
const CONSEQUENCES: Partial<Record<PathFault['layer'], PathFault['layer']>> = {
  source: 'connection',
  name: 'client-rejected',
};

/**
 * True if a connection may have been dropped only because the member's queue is full. etcd listens on its client port
 * at once, but accepts nothing until it is ready, which takes long if it has to receive its database.
 */
export function meetsFullQueue(path: Path, { report }: ExaminedNode): boolean {
  const port = Number(new URL(path.url).port);
  const isBacklogged = report.listeners.some(listener => listener.port === port && listener.isBacklogged);
  // A firewall that rejects a connection gives a reason, and a full queue does not.
  return isBacklogged && path.end === 'connection' && /timed? ?out/i.test(`${path.message} ${path.reason}`);
}

function isExplained(path: Path, evidence: ClusterEvidence): boolean {
  const target = targetOfPath(path, evidence);
  if (!target) return path.memberId !== undefined;
  const { member, node } = target;
  const { unit, clockMs, isShuttingDown } = node.report;
  const isOpening = !member.status && clockMs - unit.sinceMs < OPENING_MS;
  const isClosed = !unit.hasProcess || isBeforeEtcd(node) || isOpening || isShuttingDown || path.hasEnded;
  // Whatever its process does, a member stays out of reach if its peers find no way to its host.
  if (isClosed && !(path.user === 'peer' && (path.end === 'name' || isUndelivered(path)))) return true;
  if (!isStarted(member) && wrongInitialCluster(member, node, evidence) !== undefined) return true;
  // A member that waits for a quorum, or hangs, accepts connections and does not answer.
  if (path.end === 'answer') return !losesPackets(path, evidence);
  if (meetsFullQueue(path, node)) return true;
  if (path.user === 'peer' && wrongPeerUrl(member, node)) return true;
  if (pendingRestart(member, node, evidence) || lostSettings(member, node, evidence)) return true;
  // If the member's host runs another cluster or holds another member's data, that already explains the failed
  // connection.
  if (member.health !== 'healthy' && node.report.data.owner?.memberId !== member.id && isStarted(member)) return true;
  // A test of a client URL takes its certificate from the etcd on the calling host, which may have none or have ended.
  const caller = examinedMembers(evidence).find(one => one.node.name === path.from);
  const lacksCertificate = path.user === 'client' && path.end === 'client-rejected' && path.files?.cert === undefined;
  if (lacksCertificate && caller && caller.member.health !== 'healthy') return true;
  const isAboutTls = path.end === 'server-rejected' || path.end === 'client-rejected';
  const involved = examinedMembers(evidence).filter(
    one => one.node === node || (one.node.name === path.from && path.user !== 'api-server'),
  );
  return involved.some(
    one =>
      (isAboutTls && certificateObstacles(one.node, evidence).length > 0) ||
      (isAboutTls && (startFindings(one.node, evidence).length > 0 || lostSettings(one.member, one.node, evidence))),
  );
}

/**
 * True if a peer connection opens and then stalls although its target answers another host, and no connection in the
 * opposite direction works either. The network is then at fault, not the target.
 */
function losesPackets(path: Path, evidence: ClusterEvidence): boolean {
  const peerPaths = (evidence.paths ?? []).filter(({ user }) => user === 'peer');
  const target = targetOfPath(path, evidence);
  const isAnswered = peerPaths.some(({ memberId, end }) => memberId === path.memberId && end === 'open');
  const back = peerPaths.find(
    other => other.from === target?.node.name && targetOfPath(other, evidence)?.node.name === path.from,
  );
  return path.user === 'peer' && isAnswered && back?.end === 'answer';
}

/**
 * Returns whichever host of a failed connection is involved in more failed connections, or undefined if there is a tie.
 */
export function commonEnd(
  { path, side }: PathFault,
  all: readonly PathFault[],
  evidence: ClusterEvidence,
): string | undefined {
  if (side !== undefined) return side;
  const ends = endsOf(path, evidence);
  const [first = 0, second = 0] = ends.map(
    end => all.filter(other => endsOf(other.path, evidence).includes(end)).length,
  );
  if (first === second) return undefined;
  return first > second ? ends[0] : ends[1];
}

/**
 * Returns the error messages of the failed connections. It also quotes what the calling member logs about them, and
 * what a rejecting member demands.
 */
export function pathEvidence(faults: readonly PathFault[], evidence: ClusterEvidence): readonly string[] {
  const errors = faults.slice(0, 4).map(({ path: { from, url, message } }) => `from ${from} to ${url}: ${message}`);
  const ofCallers = faults.flatMap(({ path }) => {
    const caller = examinedMembers(evidence).find(({ node }) => node.name === path.from);
    const marks = [new URL(path.url).host, path.memberId ?? path.url];
    return caller && path.user === 'peer'
      ? quotesFrom(caller.node, line => marks.some(mark => line.includes(mark)))
      : [];
  });
  const refusing = faults
    .filter(({ layer }) => layer === 'client-rejected')
    .flatMap(({ path }) => targetOfPath(path, evidence)?.node ?? []);
  return [...errors, ...ofCallers.slice(0, 1), ...[...new Set(refusing)].flatMap(whyItRejects)];
}

const RESTRICTION = /^--.*(allowed-|cipher-suites|tls-m..-version|crl-file)/;

function whyItRejects(node: ExaminedNode): readonly string[] {
  const restrictions = [...node.report.traits].filter(([trait]) => RESTRICTION.test(trait));
  return [
    ...quotesFrom(node, line => line.includes('rejected')).slice(0, 1),
    ...restrictions.map(([flag, value]) => `${node.name} restricts its callers with ${flag}=${value}`),
  ];
}

/** Lists what a path check could not verify. `unproven` holds the members that no connection has reached. */
export function pathGaps(
  user: Path['user'],
  unproven: readonly PlacedMember[],
  evidence: ClusterEvidence,
): readonly string[] {
  const open = evidence.paths?.find(path => path.user === user && path.end !== 'open');
  if (open?.end === 'unknown') return [`connections from ${open.from} could not be tested: ${open.message}`];
  if (describeUnexamined(evidence).length > 0) return describeUnexamined(evidence);
  if (unproven.length > 0) return [`no connection to ${unproven.map(labelOf).toSorted().join(', ')} was proven`];
  return open ? [`the connection from ${open.from} to ${open.url} was not proven`] : [];
}
