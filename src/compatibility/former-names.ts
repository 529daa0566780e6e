// Lists the names from earlier releases that the code no longer uses. They are translated on input and output, so no
// other code depends on them. docs/reference/older-releases.md lists them for users.
import type { Code } from '../core/codes.ts';
import type { RunEvent } from '../core/event.ts';

/** Maps the current name of a field to its former name, and to the renames inside the field or its items. */
export interface Renames {
  readonly [name: string]: { readonly was?: string; readonly inside?: Renames };
}

/** Former error codes, which are still accepted in `quorate.yml`, `quorate-ignore` comments, baselines and journals. */
export const formerCodes: ReadonlyMap<string, Code> = new Map([
  ['outside-link', 'outside-file'],
  ['consent-missing', 'not-confirmed'],
]);

/**
 * Former event types, which are still accepted in journals. An event has only one `type`, so `--json` prints the
 * current one.
 */
export const formerEvents: ReadonlyMap<string, RunEvent['type']> = new Map([
  ['rehearsing', 'dry-run'],
  ['course', 'planned-changes'],
  ['consent', 'confirmed'],
]);

const counts: Renames = { spareVoters: { was: 'margin' } };
const membership: Renames = { quorumStatus: { was: 'standing', inside: counts } };
const verdict: Renames = { before: { inside: counts }, after: { inside: counts } };

/** `--json` prints these fields under both names. */
export const jsonFields = {
  event: {
    view: { inside: membership },
    verdict: { inside: verdict },
    steps: { inside: { verdict: { inside: verdict } } },
  },
  plan: {
    members: { inside: membership },
    steps: { inside: { verdicts: { inside: verdict } } },
    yes: { inside: { changes: { was: 'course' } } },
    simulation: { inside: { undecided: { was: 'untold' }, undecidedAnew: { was: 'untoldAnew' } } },
  },
  history: {
    confirmations: { was: 'consents' },
    before: { inside: membership },
    after: { inside: membership },
    steps: { inside: { verdicts: { inside: verdict } } },
  },
  status: membership,
} as const satisfies Readonly<Record<string, Renames>>;

/** The result fields that each module returns under both names. */
export const resultFields: ReadonlyMap<string, Renames> = new Map([
  ['etcd_status', { quorum_status: { was: 'standing', inside: { spare_voters: { was: 'margin' } } } }],
]);

/** The renamed fields of a module definition. A custom module may use either name. */
export const moduleFields = {
  guarded: { was: 'weighed' },
  expectedRisks: { was: 'foretells' },
} as const satisfies Renames;

/** Inputs of shipped playbooks that are accepted and have no effect. */
export const formerInputs = [
  {
    playbooks: ['preflight', 'restore-cluster', 'verify'],
    names: ['api_unit', 'api_url', 'api_ca'],
    why: 'quorate finds the API servers of Kubernetes itself; `api_hosts` names their hosts',
  },
];

/**
 * The plays of the first release that take a voter away on purpose. Users' copies of them lack
 * `lowers_fault_tolerance`, which was added later.
 */
export const loweringPlays: ReadonlySet<string> = new Set([
  'Back up a member with rsync, which stops it',
  'Remove a member from an etcd cluster',
  'Restore an etcd cluster from a snapshot',
]);

/**
 * The module names of the first release. Any other name was free then, so a custom module with such a name overrides a
 * built-in module added later.
 */
export const reservedModules: ReadonlySet<string> = new Set(
  `assert cmsh_device cmsh_overlay command copy debug directory etcd_health etcd_move_leader etcd_restore etcd_snapshot
  etcd_snapshot_check etcd_status etcdctl_member fail file include_vars pause read_file rsync_dir script set_fact shell stat
  systemd_check systemd_service template validate_argument_spec wait_for wait_for_learner`.split(/\s+/),
);

/**
 * Suggests a replacement for a missing tasks file, if its path is in the folder that installations had before 0.3.0.
 */
export const formerProcedureHint = (path: string): string | undefined =>
  path.includes('quorate') && path.includes('/playbooks/procedures/')
    ? 'quorate no longer has this folder; call a shipped playbook by its name, such as `include_procedure: add-member`'
    : undefined;

/** Returns the current name of an error code. Any other string is returned unchanged. */
export const currentCode = (code: string): string => formerCodes.get(code) ?? code;
