// The commands that quorate suggests, as data, and the one function that writes them for a shell.
import type { EtcdCluster } from '../cluster.ts';
import { shellCommand } from '../manual-steps.ts';

/** The inputs of a suggested command. Undefined, false and empty ones are omitted, and lists are joined with commas. */
export type NextInputs = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;

interface SiteSelection {
  /**
   * The inputs that select the cluster and describe its setup (`SITE_INPUTS`). A suggested command includes only the
   * ones that it accepts. If `etcd_cluster` is absent, the command targets the caller's cluster; if it is empty, the
   * default cluster.
   */
  readonly site?: Readonly<Record<string, string>> | undefined;
}

/** A run of a shipped playbook. */
export interface NextRun extends SiteSelection {
  readonly playbook: string;
  readonly inputs?: NextInputs | undefined;
  readonly allow?: readonly string[] | undefined;
}

/** True if a playbook is given by the name of a shipped one. A path has a slash or a dot. */
export const isShippedName = (playbook: string): boolean => !/[/.]/.test(playbook);

/** A command that reports on the cluster. */
export interface NextReport extends SiteSelection {
  readonly report: 'status' | 'snapshots' | 'inspect';
  readonly options?: readonly string[] | undefined;
}

export type NextCommand = NextRun | NextReport;

export const STATUS: NextReport = { report: 'status' };

/** The parts of the current command line that every suggested command must repeat to reach the same hosts. */
export interface Caller {
  /** The value of `-i`. */
  readonly inventory?: string | undefined;
  /** The login options as they were typed, such as `['--user', 'admin']`. */
  readonly login?: readonly string[] | undefined;
  readonly cluster?: Pick<EtcdCluster, 'name' | 'isDefault'> | undefined;
  /** The user who started the run, and its `--note`. */
  readonly author?: { readonly user: string; readonly note: string } | undefined;
  /** The run that is under way, and the line that starts it again. */
  readonly run?: (Partial<NextRun> & { readonly line: string }) | undefined;
}

const MEMBERSHIP_PLAYBOOKS = [
  'add-member',
  'cancel-add',
  'extend-to-three',
  'migrate-member',
  'preflight',
  'remove-member',
  'replace-failed-member',
  'replace-online-member',
  'restart-api-server',
  'restore-cluster',
  'start-api-servers',
  'start-cluster',
  'stop-old-members',
  'update-api-servers',
  'update-peer-url',
];
const DATA_COPY_PLAYBOOKS = ['backup-member', 'restore-member', 'snapshot-without-quorum'];

/**
 * The inputs that override what a platform reports, each with the shipped playbooks that take it. All take
 * `etcd_cluster`.
 */
export const SITE_INPUTS: Readonly<Record<string, readonly string[]>> = {
  overlay: [...MEMBERSHIP_PLAYBOOKS, ...DATA_COPY_PLAYBOOKS, 'raise-quota', 'set-options', 'start-member', 'verify'],
  learners_overlay: [...MEMBERSHIP_PLAYBOOKS, 'start-member', 'verify'],
  spool: [...MEMBERSHIP_PLAYBOOKS, ...DATA_COPY_PLAYBOOKS],
};

/** Returns the name by which a command selects a cluster; empty for the default cluster. */
export const nameToRepeat = (cluster: Caller['cluster']): string => (cluster?.isDefault === false ? cluster.name : '');

/** Returns the inventory and login options that a command needs to reach the caller's hosts. */
export function hostOptions({ inventory, login = [] }: Caller): readonly string[] {
  return inventory === undefined ? login : ['-i', inventory, ...login];
}

/** Writes a command for a shell, with the inventory, the login options and the cluster of the caller. */
export function formatCommand(next: NextCommand, caller: Caller): string {
  const { etcd_cluster = nameToRepeat(caller.cluster), ...overrides } = next.site ?? {};
  if ('report' in next) {
    const cluster = etcd_cluster === '' ? [] : ['--etcd-cluster', etcd_cluster];
    return shellCommand(['quorate', next.report, ...hostOptions(caller), ...cluster, ...(next.options ?? [])]);
  }
  const { playbook, inputs, allow = [] } = next;
  const acceptedOverrides = Object.entries(overrides).filter(([name]) => SITE_INPUTS[name]?.includes(playbook));
  const given = inputTexts({ ...inputs, etcd_cluster, ...Object.fromEntries(acceptedOverrides) });
  return shellCommand([
    'quorate',
    'run',
    playbook,
    ...hostOptions(caller),
    ...given.flatMap(([name, value]) => ['-e', `${name}=${value}`]),
    ...allow.flatMap(risk => ['--allow', risk]),
  ]);
}

/** Returns the inputs that are set, each with its value as `-e` takes it. */
export function inputTexts(inputs: NextInputs): readonly (readonly [name: string, text: string])[] {
  return Object.entries(inputs)
    .filter(([, value]) => value !== undefined && value !== false)
    .map(([name, value]) => [name, `${value}`] as const)
    .filter(([, text]) => text !== '');
}

interface OnCluster {
  readonly caller?: Caller | undefined;
  readonly cluster: EtcdCluster;
}

/** Returns the caller of a probe, with the cluster that it works on. */
export const callerOn = ({ caller, cluster }: OnCluster): Caller => ({ ...caller, cluster });

/** Formats a suggested command with the inventory, login options and cluster of the current invocation. */
export const commandFor = (probe: OnCluster, next: NextCommand): string => formatCommand(next, callerOn(probe));
