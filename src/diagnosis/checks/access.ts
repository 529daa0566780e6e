// Checks whether quorate can run playbooks on the cluster.

import { shellCommand } from '../../core/manual-steps.ts';
import { manualSteps } from '../commands.ts';
import type { Finding } from '../finding.ts';
import type { UnfinishedRun } from '../situation.ts';
import type { Check, ClusterEvidence } from './check.ts';

export const checkRuns: Check = evidence => {
  const { lock, brokenLock, unfinishedRun, platformProblem, authentication } = evidence;
  const findings: Finding[] = [];
  const daemon = manualSteps(evidence.site).daemon;
  if (platformProblem !== undefined)
    findings.push({
      kind: 'platform-down',
      text: `${daemon?.name ?? 'the platform'} does not answer, so no playbook can run, and the nodes are the last known ones: ${platformProblem}`,
      command: daemon?.command,
      hint: daemon?.hint,
    });
  if (authentication === 'denied')
    findings.push({
      kind: 'access-denied',
      text: 'authentication is on in etcd, and the certificate of etcdctl does not belong to a user who may read keys',
      evidence: certificatesOfEtcdctl(evidence),
      hint: "As etcd's user root, add a user with the common name of that certificate, and grant it the role root",
    });
  if (lock)
    findings.push({
      kind: 'run-active',
      text: `${lock.who} has been changing this cluster since ${new Date(lock.sinceMs).toISOString()}, in the run ${lock.run}`,
      hint: `Wait until it has ended${lock.remove === undefined ? '' : `. Only if it is dead, remove its lock: ${lock.remove}`}`,
    });
  if (brokenLock) findings.push(lockBroken(brokenLock));
  if (unfinishedRun)
    findings.push({
      kind: 'run-unfinished',
      text: `the run ${unfinishedRun.run} of ${unfinishedRun.playbook} made changes and was not completed`,
      ...adviceOnRun(unfinishedRun, evidence),
    });
  return { findings, proof: 'no run is under way or unfinished' };
};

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
