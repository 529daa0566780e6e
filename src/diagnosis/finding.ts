import { type Advice, hintOf } from '../core/commands/advice.ts';
import type { NextRun } from '../core/commands/next-command.ts';
import { compareTexts } from '../core/value.ts';

/** The effect of a finding on its member, which the planner takes into account. */
export type Effect =
  /** The affected member cannot serve until the problem is fixed. */
  | 'stops'
  /** The affected member cannot serve, and its node may never come back. */
  | 'away'
  /** The affected member can never serve again: there is evidence that its data are damaged or gone. */
  | 'lost';

export type Severity = 'error' | 'warning';

interface Kind {
  /** The severity of the finding. A warning means that neither redundancy nor service is affected yet. */
  readonly severity: Severity;
  /** The wording of the plan step if a person has to fix the problem. `NODES` is replaced by the affected nodes. */
  readonly action: string;
  readonly effect?: Effect;
  /** True if restoring the cluster does not fix this problem. */
  readonly outlastsRestore?: true;
  /** True if the affected node cannot take part in a restore. */
  readonly rulesOutNode?: true;
  /** True if the finding describes an effect whose cause was not measured, so that any recent change is suspect. */
  readonly isSymptom?: true;
  /** True for a symptom that lost packets can cause. */
  readonly mayBeNetwork?: true;
  /** True if this explains why members that all run have no quorum. */
  readonly costsQuorum?: true;
  /** True for a warning about something that goes wrong already, whereas most warnings are about risks. */
  readonly isMalfunction?: true;
}

type Consequences = Omit<Kind, 'severity' | 'action'>;

const error = (action: string, more?: Consequences): Kind => ({ severity: 'error', action, ...more });
const warning = (action: string, more?: Consequences): Kind => ({ severity: 'warning', action, ...more });
const outlastsRestore = true;
const rulesOutNode = true;
const isSymptom = true;
const mayBeNetwork = true;
const costsQuorum = true;

/**
 * All kinds of findings, ordered by the cost of fixing them. First come problems that block every playbook or only need
 * time, then fixes that leave a member's data alone, fixes that need a person, and fixes that discard data or members.
 * Improvements to a healthy cluster come last.
 */
export const KINDS = {
  'run-active': warning('wait for the other run'),
  'own-disk-full': error('free disk space on this machine', { outlastsRestore }),
  'platform-down': error('bring the platform back'),
  'data-unprotected': error('protect the data on NODES', { outlastsRestore }),
  'cluster-undecided': error('choose the right cluster', { costsQuorum }),
  'history-unsaved': error('save the history on NODES', { costsQuorum }),
  'histories-differ': error('choose the history to keep', { costsQuorum }),
  'role-on-category': error('take the etcd role off the category'),
  'cluster-apart': error('stop the separate etcd on NODES', { effect: 'stops', costsQuorum }),
  'empty-members-run': error('take the empty cluster out of service', { costsQuorum }),
  'access-denied': error('give etcdctl access'),
  'lock-broken': error('remove the foreign lock'),
  'client-certificate-wrong': error('replace the certificate of the client', { outlastsRestore }),
  'loopback-down': error('bring up the loopback interface of NODES', { effect: 'stops', outlastsRestore }),
  'members-unknown': error('find out why no member can be asked'),
  'wrong-machine': error('give NODES the right address', { effect: 'stops', outlastsRestore, rulesOutNode }),
  'installer-waits': error('answer the installer of NODES', { effect: 'stops', rulesOutNode }),
  'node-starting': error('wait for NODES to come up', { effect: 'stops', rulesOutNode }),
  'etcd-starting': error('wait for etcd on NODES', { effect: 'stops' }),
  'no-leader': error('find out why no leader is elected', { isSymptom, mayBeNetwork }),
  'leader-overloaded': error('relieve the members', { isSymptom, mayBeNetwork }),
  'new-cluster-forced': error('remove --force-new-cluster on NODES', { effect: 'stops' }),
  'reload-pending': error('have systemd on NODES read the unit', { effect: 'stops' }),
  'restart-pending': error('restart etcd on NODES', { effect: 'stops', costsQuorum }),
  'member-impersonated': error('give the member on NODES its own name and URLs back'),
  'authentication-on': error('give the API server access to etcd'),
  'api-server-starting': error('wait for the API server'),
  'api-server-hangs': error('restart the API server', { isSymptom }),
  'overlay-emptied': error('start etcd on NODES', { effect: 'stops' }),
  'etcd-stopped': error('start etcd on NODES', { effect: 'stops' }),
  'unit-masked': error('unmask etcd on NODES', { effect: 'stops' }),
  'peer-url-wrong': error('correct the peer URL of NODES', { effect: 'stops' }),
  'cut-from-leader': error('repair the network between NODES and the leader', { effect: 'stops' }),
  'etcd-hangs': error('restart etcd on NODES', { effect: 'stops' }),
  'authority-expired': error('renew the certificate authority', { effect: 'stops', outlastsRestore }),
  'authority-differs': error('give NODES the authority of the others', { effect: 'stops', outlastsRestore }),
  'certificate-wrong': error('replace the certificate of NODES', { effect: 'stops', outlastsRestore }),
  'not-mounted': error('mount the data of etcd on NODES', { effect: 'stops' }),
  'need-failed': error('start what etcd needs on NODES', { effect: 'stops' }),
  'unit-missing': error('put back what starts etcd on NODES', { effect: 'stops' }),
  'settings-lost': error('put back the settings of etcd on NODES', { effect: 'stops' }),
  'data-elsewhere': error('correct the data directory on NODES', { effect: 'stops' }),
  'node-slow': error('wait for NODES to respond', { effect: 'stops', rulesOutNode }),
  'login-fails': error('repair the login on NODES', { effect: 'stops' }),
  'port-blocked': error('let the peers reach NODES', { effect: 'stops', costsQuorum }),
  'path-broken': error('repair the connections of NODES', { effect: 'stops', costsQuorum }),
  'link-down': error('repair the connections between the members', { isSymptom, mayBeNetwork, costsQuorum }),
  'clients-blocked': error('let clients reach NODES', { effect: 'stops', outlastsRestore }),
  'api-server-cut-off': error('let the API server on NODES reach etcd'),
  'disk-full': error('free disk space on NODES', { effect: 'stops', outlastsRestore }),
  'storage-fault': error('repair the storage of NODES', { effect: 'away', outlastsRestore, rulesOutNode }),
  'clock-wrong': error('set the clock of NODES', { effect: 'stops', outlastsRestore }),
  'own-clock-wrong': error('set the clock of this machine', { outlastsRestore }),
  'version-refused': error('install the former etcd on NODES', { effect: 'stops' }),
  'option-wrong': error('correct the settings of etcd on NODES', { effect: 'stops' }),
  'cannot-start': error('remove the obstacle to a start on NODES', { effect: 'stops' }),
  'limit-reached': error('give etcd on NODES more file descriptors', { effect: 'stops' }),
  // A change of members waits for the API servers, so they are started before a node is given up.
  'api-server-stopped': warning('start the API servers'),
  'member-shut-down': warning('bring NODES back after the repair', { effect: 'stops', rulesOutNode }),
  'installation-failed': error('repair the installation of NODES', { effect: 'away', rulesOutNode }),
  'node-off': error('bring NODES back', { effect: 'away', rulesOutNode }),
  'node-unreachable': error('bring NODES back', { effect: 'away', rulesOutNode }),
  'host-unknown': error('find the host of the silent voter', { effect: 'away' }),
  'contact-lost': warning('bring CMDaemon on NODES back', { costsQuorum, outlastsRestore }),
  'voter-not-joined': error('start the new voter on NODES', { effect: 'stops' }),
  'pages-held': warning('end the transfer of a snapshot from NODES'),
  'quota-exceeded': error('make room in the databases'),
  'alarm-raised': error('clear the alarm'),
  'writes-refused': error('let etcd accept writes'),
  'run-unfinished': warning('resume the run, or take it back', { costsQuorum }),
  'awaits-restore': error('restore the member on NODES', { effect: 'stops', costsQuorum }),
  'etcd-crashes': error('remove the cause of the failure on NODES', { effect: 'stops' }),
  'api-server-fails': error('remove what keeps the API server on NODES from working', { isSymptom }),
  'etcd-stalled': error('remove the cause of the stall on NODES', { effect: 'stops' }),
  'started-empty': error('restore the cluster from the old data', { costsQuorum }),
  'cluster-reset': error('restore the cluster, or accept its data'),
  'addresses-changed': error('restore the cluster at its new addresses', { costsQuorum }),
  'majority-lost': error('restore the cluster'),
  'old-data-gone': warning('look for a copy of the old data of NODES', { outlastsRestore }),
  'protection-needless': warning('end the protection of NODES', { outlastsRestore }),
  'former-member-away': warning('bring NODES back', { effect: 'away', rulesOutNode }),
  'removed-member-runs': warning('stop etcd on NODES for good'),
  'learner-unwanted': warning('remove the learner'),
  'voter-never-started': error('remove the voter that never started', { effect: 'lost' }),
  'data-corrupt': error('replace the member on NODES', { effect: 'lost' }),
  'data-gone': error('replace the member on NODES', { effect: 'lost' }),
  // Deleted data are handled first, because etcd exits once it notices the missing directory, and no healthy voter can
  // be removed after that.
  'data-deleted': error('replace the member on NODES'),
  'data-differ': error('replace the member with the wrong data'),
  'kubernetes-certificate-expired': error('renew the certificates of Kubernetes', { outlastsRestore }),
  'not-examined': warning('make it possible to examine NODES', { outlastsRestore }),
  'keys-deleted': warning('restore the deleted keys, or accept their loss', { isMalfunction: true }),
  'version-old': warning('update etcd'),
  'outside-overlay': warning('have the platform run etcd on NODES'),
  'learner-wanted': warning('promote the learner on NODES'),
  'voters-few': warning('add voters'),
  'snapshot-unusable': error('take a snapshot', { outlastsRestore }),
  'api-server-missing': warning('bring the API server on NODES back'),
  'api-server-outdated': warning("update the API servers' list of members"),
  'api-server-denied': warning('give the API server on NODES full access to etcd'),
  'manifest-copied': warning('move the copy of the manifest on NODES away', { outlastsRestore }),
  'annotation-outdated': warning('correct the annotation of the pod on NODES'),
  'outside-unit': warning('hand etcd on NODES back to its unit or pod'),
  'not-enabled': warning('have etcd on NODES start at boot'),
  'rotation-unfinished': warning('complete the change of the authority', { outlastsRestore }),
  'data-not-durable': warning('make the data on NODES survive a reboot'),
  'versions-differ': warning('finish the update of etcd'),
  'settings-differ': warning('give NODES the settings of the others'),
  'prefixes-differ': warning('give the API servers the same prefix'),
  'encryption-differs': warning('give the API servers the same encryption'),
  'peers-unencrypted': warning('switch the peers to TLS, one member at a time'),
  'name-shared': warning('give each member its own name'),
  'stray-etcd': warning('stop the stray etcd on NODES'),
  'founds-alone': warning('correct --initial-cluster-state on NODES'),
  'quota-near': warning('make room in the databases'),
  'quota-small': warning('raise the quota'),
  'history-grows': warning('have etcd compact its history'),
  'v2-store-large': warning('reduce the keys of the v2 API'),
  'certificate-expires': warning('renew the certificates', { outlastsRestore }),
  'authority-expires': warning('renew the certificate authority', { outlastsRestore }),
  'client-certificate-expires': warning('renew the certificate of the client', { outlastsRestore }),
  'kubernetes-certificate-expires': warning('renew the certificates of Kubernetes', { outlastsRestore }),
  'kubernetes-authority-expires': warning('replace the authority of Kubernetes', { outlastsRestore }),
  'processor-short': warning('give etcd on NODES more processor time', { outlastsRestore, isMalfunction: true }),
  'disk-slow': warning('relieve the disk of NODES', { outlastsRestore, isMalfunction: true }),
  'requests-fail': warning('remove what makes the requests of clients fail', { isSymptom, mayBeNetwork }),
  'errors-logged': warning('remove the cause of the logged error', { isSymptom }),
  'requests-slow': warning('relieve etcd on NODES', { isSymptom, mayBeNetwork }),
  'leader-unstable': warning('find the cause of the elections', { isSymptom, mayBeNetwork }),
  'etcd-unsteady': warning('find out what terminates etcd on NODES', { isMalfunction: true }),
  'storage-hangs': warning('bring the shared storage back', { outlastsRestore }),
  'storage-not-shared': warning('mount the shared storage', { outlastsRestore }),
  'snapshot-failed': warning('repeat the scheduled snapshot', { outlastsRestore }),
  'snapshot-missed': warning('start the schedule of snapshots', { outlastsRestore }),
  'schedule-outdated': warning('update the schedule of snapshots'),
  'peers-slow': warning('find out why the peers of NODES are slow', { outlastsRestore, isSymptom, mayBeNetwork }),
  'backup-missing': warning('take a snapshot'),
  'restore-tool-missing': warning('install the program for a restore on NODES'),
} satisfies Record<string, Kind>;

export type FindingKind = keyof typeof KINDS;

/** A problem that `status` has found. If the plan has no repair of its own for it, it uses this command and advice. */
export interface Finding extends Advice {
  readonly kind: FindingKind;
  /** Set if the severity depends on more than the kind. Read it through `severityOf`. */
  readonly severity?: Severity;
  readonly text: string;
  /** The ID of the affected member. */
  readonly memberId?: string | undefined;
  /**
   * The affected host, always by its inventory name. A member chooses its own name, so that name must never appear in a
   * command.
   */
  readonly node?: string | undefined;
  /** The command that fixes the problem: a shipped playbook or a shell command line. */
  readonly command?: NextRun | string | undefined;
  /** Supporting details for the user: log lines, and differences from the healthy members. */
  readonly evidence?: readonly string[] | undefined;
  /**
   * True if the finding is only a consequence of another one. It then gets a step in the plan but is not listed as a
   * cause.
   */
  readonly isImplied?: true;
  /** The nodes that the finding is about, if there are several. The most suspect one comes first. */
  readonly concerns?: readonly string[] | undefined;
  /** The rule's own guess at a cause that it could not measure, as a clause that can follow "Possible cause:". */
  readonly guess?: Advice | string | undefined;
  /**
   * Where a change or a difference may be the cause: in or around the `member`, in the `network` of the nodes,
   * or `anywhere`, which is the default for a symptom.
   */
  readonly suspects?: 'member' | 'network' | 'anywhere' | 'nothing' | undefined;
  /** The time of the first earlier check that had this finding too. */
  readonly sinceMs?: number | undefined;
  /** True if the plan ends with its manual step, because that changes what is known about the cluster. */
  readonly isLast?: true;
  /**
   * Returns the combined text and note if several nodes have this finding. It is needed if their texts differ in more
   * than the node name.
   */
  readonly shared?: (nodes: readonly string[]) => Pick<Finding, 'text' | 'note'>;
}

export const effectOf = ({ kind }: Finding): Effect | undefined => KINDS[kind].effect;

export const severityOf = ({ kind, severity }: Finding): Severity => severity ?? KINDS[kind].severity;

const isError = ({ kind }: Finding): boolean => KINDS[kind].severity === 'error';

/** Takes any text, because a stored kind may be that of a later release. */
export const isErrorKind = (kind: string): boolean =>
  Object.entries<Kind>(KINDS).some(([name, { severity }]) => name === kind && severity === 'error');

export const lacksCause = ({ kind }: Finding): boolean => KINDS[kind].isSymptom === true;

export const namesCause = (finding: Finding): boolean => isError(finding) && !lacksCause(finding);

/** True if the cluster does not work as it should. */
export const isMalfunction = (finding: Finding): boolean =>
  isError(finding) || lacksCause(finding) || KINDS[finding.kind].isMalfunction === true;

/** True for a warning that has no bearing on a lost quorum. */
export const canWaitForQuorum = ({ kind }: Finding): boolean =>
  KINDS[kind].severity === 'warning' && !KINDS[kind].costsQuorum && kind !== 'run-active';

export const actionFor = (kind: FindingKind, nodes: readonly string[]): string =>
  KINDS[kind].action.replace('NODES', () => nodes.join(', ') || 'its node');

const ORDER: readonly string[] = Object.keys(KINDS);

export const inOrder = (findings: readonly Finding[]): readonly Finding[] =>
  findings.toSorted((a, b) => ORDER.indexOf(a.kind) - ORDER.indexOf(b.kind) || byNode(a, b));

const byNode = (a: Finding, b: Finding): number => compareTexts(a.node ?? '', b.node ?? '');

/** Returns the nodes that a step for these findings is about. */
export const subjectsOf = (findings: readonly Finding[]): readonly string[] => [
  ...new Set(findings.flatMap(({ node, concerns = [] }) => node ?? concerns.toSorted())),
];

export const nodesOf = (findings: readonly Pick<Finding, 'node'>[]): readonly string[] => [
  ...new Set(findings.flatMap(({ node }) => node ?? [])),
];

/** Merges findings of the same fault on several nodes. Returns a map from each merged finding to the original ones. */
export function mergeFindings(findings: readonly Finding[]): ReadonlyMap<Finding, readonly Finding[]> {
  const groups = Map.groupBy(findings, finding => sameFault(finding, nodesOf(findings)));
  return new Map(
    [...groups.values()].flatMap((parts): [Finding, readonly Finding[]][] => {
      const [first] = parts;
      if (!first) return [];
      return [[parts.length > 1 ? combined(first, parts) : first, parts]];
    }),
  );
}

/** Returns a grouping key that is equal for findings of the same fault on different nodes. */
function sameFault(finding: Finding, nodes: readonly string[]): unknown {
  const { kind, shared, command, text } = finding;
  if (shared) return kind;
  const neutral = withNodes(finding, nodes, 'NODES');
  return neutral === text || typeof command === 'object' ? finding : `${kind} ${neutral}`;
}

/**
 * Replaces the node name in a finding's text with a list of nodes. It does so only after "on" or "of", where the
 * grammar stays correct, and not where the name already begins a list of these nodes.
 */
function withNodes({ text, node }: Finding, nodes: readonly string[], list = nodes.join(', ')): string {
  return text.replace(/(?<= o[nf] )[\w.-]+(?=, ([\w.-]+)|)/g, (word, next: string = '') =>
    word === node && !nodes.includes(next) ? list : word,
  );
}

function combined(first: Finding, parts: readonly Finding[]): Finding {
  const nodes = nodesOf(parts);
  if (first.shared) return { ...first, ...first.shared(nodes) };
  const commands = new Set(parts.flatMap(({ command }) => (typeof command === 'string' ? [command] : [])));
  const isSameAdvice = parts.every(part => hintOf(part) === hintOf(first));
  return {
    ...first,
    text: withNodes(first, nodes),
    evidence: [...new Set(parts.flatMap(({ evidence = [] }) => evidence))],
    command: [...commands].join(' && ') || undefined,
    ...(isSameAdvice ? {} : likewise(first, nodes.slice(1))),
  };
}

/** Extends the advice for one node to the others, without repeating its commands for each. */
function likewise({ note, choices = [] }: Advice, others: readonly string[]): Advice {
  const remark = `(and likewise for ${others.join(', ')})`;
  const last = choices.at(-1);
  if (!last) return { note: note && `${note} ${remark}` };
  return { choices: choices.with(-1, { ...last, purpose: `${last.purpose} ${remark}` }) };
}
