import type { NextRun } from '../core/commands/next-command.ts';
import { compareTexts } from '../core/value.ts';

/** What a finding means for the plan. */
export type Effect =
  /** Its member cannot serve until it is fixed. */
  | 'stops'
  /** The same, and the node may never come back. */
  | 'away'
  /** Its member can never serve again: there is evidence that its data are damaged or gone. */
  | 'lost';

export type Severity = 'error' | 'warning';

interface Kind {
  /** A warning affects neither redundancy nor service yet. */
  readonly severity: Severity;
  readonly effect?: Effect;
}

const error = (effect?: Effect): Kind => ({ severity: 'error', ...(effect && { effect }) });
const warning = (): Kind => ({ severity: 'warning' });

/**
 * All kinds of findings, in the order of what fixing them costs: what blocks every playbook or only takes time; what puts a member back to work without touching
 * its data; what needs a person; what gives up data or members; and last what only makes a healthy cluster safer.
 */
export const KINDS = {
  'run-active': warning(),
  'platform-down': error(),
  'cluster-undecided': error(),
  'cluster-apart': error('stops'),
  'empty-members-run': error(),
  'access-denied': error(),
  'lock-broken': error(),
  'client-certificate-wrong': error(),
  'members-unknown': error(),
  'node-starting': error('stops'),
  'etcd-starting': error('stops'),
  'no-leader': error(),
  'new-cluster-forced': error('stops'),
  'authentication-on': error(),
  'api-server-hangs': error(),
  'overlay-emptied': error('stops'),
  'etcd-stopped': error('stops'),
  'unit-masked': error('stops'),
  'peer-url-wrong': error('stops'),
  'cut-from-leader': error('stops'),
  'etcd-hangs': error('stops'),
  'authority-expired': error('stops'),
  'certificate-wrong': error('stops'),
  'not-mounted': error('stops'),
  'need-failed': error('stops'),
  'unit-missing': error('stops'),
  'data-elsewhere': error('stops'),
  'node-slow': error('stops'),
  'login-fails': error('stops'),
  'port-blocked': error('stops'),
  'link-down': error(),
  'disk-full': error('stops'),
  'storage-fault': error('away'),
  'clock-wrong': error('stops'),
  'own-clock-wrong': error(),
  'option-wrong': error('stops'),
  'node-off': error('away'),
  'node-unreachable': error('away'),
  'host-unknown': error('away'),
  'voter-not-joined': error('stops'),
  'quota-exceeded': error(),
  'alarm-raised': error(),
  'run-unfinished': warning(),
  'awaits-restore': error('stops'),
  'etcd-crashes': error('stops'),
  'started-empty': error(),
  'cluster-reset': error(),
  'majority-lost': error(),
  'removed-member-runs': warning(),
  'learner-unwanted': warning(),
  'voter-never-started': error('lost'),
  'data-corrupt': error('lost'),
  'data-gone': error('lost'),
  // First, because etcd ends as soon as it misses its directory, and no healthy voter can be removed then.
  'data-deleted': error(),
  'data-differ': error(),
  'learner-wanted': warning(),
  'outside-overlay': warning(),
  'voters-few': warning(),
  'snapshot-unusable': error(),
  'stray-etcd': warning(),
  'founds-alone': warning(),
  'quota-near': warning(),
  'quota-small': warning(),
  'certificate-expires': warning(),
  'authority-expires': warning(),
  'client-certificate-expires': warning(),
  'leader-unstable': warning(),
  'etcd-unsteady': warning(),
  'storage-not-shared': warning(),
  'snapshot-failed': warning(),
  'snapshot-missed': warning(),
  'schedule-outdated': warning(),
  'disk-slow': warning(),
  'peers-slow': warning(),
  'backup-missing': warning(),
} satisfies Record<string, Kind>;

export type FindingKind = keyof typeof KINDS;

/** Something that is not as it should be. If no remedy cures its kind, `command` and `hint` say what a person does about it. */
export interface Finding {
  readonly kind: FindingKind;
  readonly text: string;
  /** The member that it is about. */
  readonly memberId?: string | undefined;
  /** Always a host of the inventory: a member chooses its name itself, so no command may hold that. */
  readonly node?: string | undefined;
  /** A shipped playbook, or a line for a shell. */
  readonly command?: NextRun | string | undefined;
  readonly hint?: string | undefined;
  /** Lines of the log, and differences from the healthy members. */
  readonly evidence?: readonly string[];
  /** It only follows from another finding, so it gets a step in the plan and is not listed. */
  readonly isImplied?: true;
  /** Its words if several nodes have it. They are then listed as one finding. */
  readonly shared?: (nodes: readonly string[]) => Pick<Finding, 'text' | 'hint'>;
}

export const effectOf = ({ kind }: Finding): Effect | undefined => KINDS[kind].effect;

const ORDER: readonly string[] = Object.keys(KINDS);

export const inOrder = (findings: readonly Finding[]): readonly Finding[] =>
  findings.toSorted((a, b) => ORDER.indexOf(a.kind) - ORDER.indexOf(b.kind) || byNode(a, b));

const byNode = (a: Finding, b: Finding): number => compareTexts(a.node ?? '', b.node ?? '');

export const nodesOf = (findings: readonly Pick<Finding, 'node'>[]): readonly string[] => [
  ...new Set(findings.flatMap(({ node }) => node ?? [])),
];

/** Turns the findings of one kind that several nodes have in common into one; the result maps it to its parts. */
export function merged(findings: readonly Finding[]): ReadonlyMap<Finding, readonly Finding[]> {
  const groups = Map.groupBy(findings, finding => (finding.shared ? finding.kind : finding));
  return new Map(
    [...groups.values()].flatMap((parts): [Finding, readonly Finding[]][] => {
      const [first] = parts;
      if (!first) return [];
      return [[parts.length > 1 ? { ...first, ...first.shared?.(nodesOf(parts)) } : first, parts]];
    }),
  );
}
