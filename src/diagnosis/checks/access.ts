// Checks whether quorate can run playbooks on the cluster.

import { shellCommand } from '../../core/manual-steps.ts';
import type { Finding } from '../finding.ts';
import type { UnfinishedRun } from '../situation.ts';
import type { ClusterEvidence } from './check.ts';

export function deniedAccess(evidence: ClusterEvidence): Finding | undefined {
  if (evidence.authentication !== 'denied') return undefined;
  return {
    kind: 'access-denied',
    text: 'authentication is on in etcd, and the certificate of etcdctl does not belong to a user who may read keys',
    evidence: certificatesOfEtcdctl(evidence),
    hint: "As etcd's user root, add a user with the common name of that certificate, and grant it the role root",
  };
}

export function takenLock({ lock, brokenLock }: ClusterEvidence): readonly Finding[] {
  const broken = brokenLock ? [lockBroken(brokenLock)] : [];
  if (!lock) return broken;
  const text = `${lock.who} has been changing this cluster since ${new Date(lock.sinceMs).toISOString()}, in the run ${lock.run}`;
  const hint = `Wait until it has ended${lock.remove === undefined ? '' : `. Only if it is dead, remove its lock: ${lock.remove}`}`;
  return [{ kind: 'run-active', text, hint, isLast: true }, ...broken];
}

export function unfinishedRun(evidence: ClusterEvidence): Finding | undefined {
  const { unfinishedRun: run } = evidence;
  if (!run) return undefined;
  const text = `the run ${run.run} of ${run.playbook} made changes and was not completed`;
  return { kind: 'run-unfinished', text, concerns: run.nodes, ...adviceOnRun(run, evidence) };
}

/** If a voter is down, the run's own change is the likely cause, so taking it back comes first. */
function adviceOnRun({ run, canUndo }: UnfinishedRun, { cluster }: ClusterEvidence): Pick<Finding, 'command' | 'hint'> {
  const [resume, undo] = ['resume', 'undo'].map(command => shellCommand(['quorate', command, run]));
  if (!canUndo) return { command: resume };
  const isHealthy = cluster.linearizable && cluster.members.every(({ health }) => health === 'healthy');
  if (isHealthy) return { command: resume, hint: `To take its changes back instead: ${undo}` };
  return { command: undo, hint: `To continue it instead: ${resume}` };
}

/** The certificates of members are not among those of the clients, although etcdctl may use them. */
function certificatesOfEtcdctl({ clientCertificates = [], nodes }: ClusterEvidence): readonly string[] {
  const own = clientCertificates.filter(({ client }) => client === 'etcdctl');
  if (own.length > 0) return own.map(({ node, certificate }) => `etcdctl on ${node} uses ${certificate.file}`);
  return nodes.flatMap(({ name, report }) => {
    const file = (report?.peerCertificate ?? report?.certificate)?.file;
    return file === undefined ? [] : [`on ${name}, quorate gives etcdctl a certificate of the member, such as ${file}`];
  });
}

function lockBroken({ remove, expiresS }: NonNullable<ClusterEvidence['brokenLock']>): Finding {
  const text = 'the key that locks the membership in etcd was not written by quorate, and blocks every run';
  if (expiresS === undefined) return { kind: 'lock-broken', text, command: remove };
  const hint = `It expires in ${expiresS} s unless somebody renews it. If it stays, find out who writes it, or remove it: ${remove}`;
  return { kind: 'lock-broken', text, hint };
}
