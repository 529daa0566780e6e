// Reports the errors that members keep logging although all of them serve, such as the rejection of a client that
// quorate does not know.

import { offer } from '../../../core/commands/choice.ts';
import { withoutNumbers } from '../../../facts/host/log/lines.ts';
import type { RepeatedError } from '../../../facts/host/log/node-log.ts';
import { DEFRAGMENTATION } from '../../../host/scripts/log-patterns.ts';
import { onNode, seeLog } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import { type ClusterEvidence, type ExaminedNode, examinedMembers } from '../check.ts';

/** An error that one or more members have logged several times. */
export interface SharedError extends RepeatedError {
  readonly nodes: readonly ExaminedNode[];
}

const MAX_ERRORS = 3;
/** Clients that leave and leases that expire cause these lines, and so do load balancers that test a port with the greeting of SSL 3. */
const HARMLESS =
  /transport is closing|connection reset|broken pipe|context canceled|lease not found|versions: \[(300)?\]|SSLv2/;

/** Errors about other members are left to the check of their links, and an alarm explains all errors. */
export function repeatedErrors(evidence: ClusterEvidence): readonly SharedError[] {
  const { members, alarms } = evidence.cluster;
  if (alarms.length > 0 || members.some(({ health }) => health !== 'healthy')) return [];
  const removed = evidence.nodes.flatMap(({ report }) => [...(report?.removed ?? [])]);
  const marks = [...members.flatMap(({ id, peerUrls }) => [id, ...peerUrls]), ...removed];
  const errors = examinedMembers(evidence)
    .flatMap(({ node }) => (node.report.repeated ?? []).map(error => ({ ...error, node })))
    .filter(({ text }) => !HARMLESS.test(text) && !marks.some(mark => text.includes(mark)));
  const byMessage = Map.groupBy(errors, ({ text }) => withoutNumbers(text));
  return [...byMessage.values()].slice(0, MAX_ERRORS).map(group => ({
    text: group[0]?.text ?? '',
    isLasting: group.some(({ isLasting }) => isLasting),
    nodes: group.map(({ node }) => node),
  }));
}

export function describeRepeated({ nodes, text, isLasting }: SharedError): string {
  const names = nodes.map(({ name }) => name).toSorted();
  return `etcd on ${names.join(', ')} ${isLasting ? 'keeps logging' : 'has just logged, several times'}: ${text}`;
}

const FOREIGN_CALL = /cluster ID mismatch/i;

const lastingErrors = (evidence: ClusterEvidence): readonly SharedError[] =>
  repeatedErrors(evidence).filter(({ isLasting }) => isLasting);

export function foreignCallers(evidence: ClusterEvidence): Finding | undefined {
  const [error] = lastingErrors(evidence).filter(({ text }) => FOREIGN_CALL.test(text));
  const [node] = error?.nodes ?? [];
  if (!error || !node) return undefined;
  const port = URL.parse(evidence.cluster.members.find(one => one.node === node.name)?.peerUrls[0] ?? '')?.port;
  const callers = onNode(node, `ss -tn state all sport = :${port || 2380}`);
  return {
    kind: 'errors-logged',
    text: 'an etcd of another cluster keeps calling the members, which turn it away and need nothing',
    evidence: [describeRepeated(error)],
    note: 'Stop that etcd, which may be left over from a former cluster',
    choices: [offer("Its address is the one that is not a member's", callers)],
    suspects: 'nothing',
  };
}

export function loggedErrors(evidence: ClusterEvidence): readonly Finding[] {
  const errors = lastingErrors(evidence).filter(({ text }) => !FOREIGN_CALL.test(text));
  return errors.map(error => {
    const advice = knownAdvice(error) ?? 'Remove the cause that this line names';
    return {
      kind: 'errors-logged',
      concerns: error.nodes.map(({ name }) => name),
      text: describeRepeated(error),
      note: `${advice}. This warning ends seconds after the last such line`,
      choices: error.nodes.slice(0, 1).map(node => seeLog(node, evidence.site)),
    };
  });
}

function knownAdvice({ text, nodes: [node] }: SharedError): string | undefined {
  if (new RegExp(DEFRAGMENTATION).test(text))
    return 'A member answers nobody during a defragmentation, and something keeps starting one. Stop that job or timer; the playbook defragment hands over the leadership first';
  if (!text.includes('rejected connection')) return undefined;
  const { file = "etcd's certificate", authorityFile = 'the settings of etcd' } = node?.report.certificate ?? {};
  if (text.includes('remote error'))
    return `The client at that address rejects ${file}. Give it etcd's authority, and a URL with a name or an address that is in that certificate; or add its name to the certificate`;
  if (text.includes('first record')) return 'The client at that address does not use TLS. Give it a URL with https';
  if (/cipher|version|protocol/.test(text))
    return 'The client at that address and etcd have no TLS version, cipher or protocol in common. Change the settings of one of them';
  return `etcd refuses the client at that address. It needs a current certificate that allows client authentication, from an authority in ${authorityFile}`;
}
