import type { EtcdCluster } from './cluster.ts';
import type { Unreachable } from './failure.ts';
import type { Template } from './template.ts';
import type { Json } from './value.ts';

/** The user that sudo switches to after the login. */
export interface Become {
  readonly user: string;
  /** Options of sudo, besides `-n` and `-u`. */
  readonly flags: readonly string[];
}

/** The effect of a plain `become: true`. */
export const AS_ROOT: Become = { user: 'root', flags: ['-H'] };

/**
 * The tools that can carry the connections to many hosts. ClusterShell does so through the gateways of its topology.
 */
export const carriers = ['clustershell'] as const;
export type Carrier = (typeof carriers)[number];

/** The ssh options from Ansible's settings and variables, apart from the target. */
export interface SshSettings {
  /** Arguments for ssh that take precedence over the user, port and key. */
  readonly sshArgs?: readonly string[];
  readonly sshCommonArgs?: readonly string[];
  readonly sshExtraArgs?: readonly string[];
  readonly checksHostKey?: boolean;
  readonly connectTimeoutS?: number;
}

/** The connection and user settings that override the inventory's. */
export interface Login extends SshSettings {
  /** The host whose connection settings apply, if its task was sent to another host's address. */
  readonly settingsOf?: string;
  readonly address?: string;
  readonly identityFile?: string;
  readonly connection?: 'ssh' | 'local';
  readonly user?: string;
  readonly port?: number;
  readonly become?: Become;
  /** Connects by ssh directly, ignoring `via`. This is used for changes to members and overlays. */
  readonly isDirect?: true;
}

/** A host a playbook can name. */
export interface InventoryHost extends SshSettings {
  readonly name: string;
  readonly connection: 'ssh' | 'local';
  /** The address that ssh connects to; the name if no other is known. */
  readonly address: string;
  readonly user?: string;
  readonly port?: number;
  /** A private key for ssh, besides its default ones. */
  readonly identityFile?: string;
  /** The tool that carries the connection. If absent, ssh connects directly from this machine. */
  readonly via?: Carrier;
  /** The user to switch to with sudo. Only tasks set this, never an inventory. */
  readonly become?: Become | undefined;
  /** The password for sudo. It is a secret, and is sent only on the stdin of a shell. */
  readonly becomePassword?: string;
  /**
   * Set for an etcd host with `ansible_become`. Guards, and modules that run on other hosts, then also access it as
   * root.
   */
  readonly becomesRoot?: true;
  /** The host's `ETCD_VARIABLES`, with their expressions evaluated. `etcdctl_password` is a secret. */
  readonly etcdVars?: Readonly<Record<string, string>>;
  /** The variables as written, with their expressions not yet evaluated. */
  readonly vars: Readonly<Record<string, Json>>;
  /** The vars that contain expressions: rendered at each use. */
  readonly templates?: ReadonlyMap<string, Template> | undefined;
  /** A connection type other than `ssh` or `local`, such as `docker`. If it is set, the host cannot be reached. */
  readonly unsupportedConnection?: string;
  /**
   * True for the local machine if the inventory does not list it. A playbook can name it, but it belongs to no group.
   */
  readonly isImplicit?: true;
  /** The failure of the last login, if the host may be off. Only a run sets this, when it tries again. */
  readonly lastFailure?: Unreachable;
}

/** One of several files that make up an inventory, with the hosts that it names. */
export interface InventorySource {
  readonly origin: string;
  readonly hosts: ReadonlyMap<string, unknown>;
}

/** The platform's output for each query that was made to read the inventory. */
export interface InventoryOutputs {
  readonly readAtMs: number;
  readonly outputs: ReadonlyMap<string, string>;
}

/** The defaults that a site has for the common inputs. */
export interface SiteDefaults {
  readonly file: string;
  readonly values: Readonly<Record<string, Json>>;
}

export interface Inventory {
  /** The source of the inventory, for messages: a path, or `cmsh on headnode`. */
  readonly origin: string;
  /** Set if the inventory was read from several files. */
  readonly sources?: readonly InventorySource[] | undefined;
  /** The texts of the files in `group_vars` and `host_vars`, by path. */
  readonly varsFiles?: ReadonlyMap<string, string>;
  /** The hosts by name, in inventory order. */
  readonly hosts: ReadonlyMap<string, InventoryHost>;
  /** Maps each group to its host names, in order. The group `all` is always present. */
  readonly groups: ReadonlyMap<string, readonly string[]>;
  /** The etcd clusters that a platform has reported. If absent, the clusters are derived from the groups. */
  readonly clusters?: readonly EtcdCluster[];
  readonly answers?: InventoryOutputs | undefined;
  readonly siteDefaults?: SiteDefaults | undefined;
  /** Returns the variables of a group, even an empty one, because a run can add hosts to it. */
  readonly varsOfGroup?: (group: string) => Pick<InventoryHost, 'vars' | 'templates'>;
  /** Returns the direct parents of a group. */
  readonly parentsOf?: (group: string) => readonly string[];
  /**
   * Returns an existing or new host with a run's additions applied. Its groups contribute variables, including
   * connection variables. Throws Failure `invalid-inventory`.
   */
  readonly hostWithAdditions?: (name: string, growth: HostAdditions) => InventoryHost;
}

/** The variables and groups that a run has added to a host. */
export interface HostAdditions {
  readonly vars: Readonly<Record<string, Json>>;
  /** All groups that the host belongs to. */
  readonly groups: readonly string[];
  /** Returns the parents of a group that the run has created. */
  readonly parentsOf: (group: string) => readonly string[];
}

/** The connection settings that an inventory can give a host. */
export type ConnectionVars = Partial<
  Pick<
    InventoryHost,
    'address' | 'user' | 'port' | 'connection' | 'identityFile' | 'via' | 'unsupportedConnection' | 'becomePassword'
  >
> &
  SshSettings;

/** The value of the variable `groups`. As in Ansible, `ungrouped` is there even if it is empty. */
export function groupsVariable({ groups }: Pick<Inventory, 'groups'>): Readonly<Record<string, readonly string[]>> {
  return { all: [], ungrouped: [], ...Object.fromEntries(groups) };
}

/** The hosts and groups, as a journal has them. Only those before format 14 have `vars`. */
export interface RecordedInventory {
  readonly origin: string;
  readonly hosts: readonly {
    readonly name: string;
    readonly address: string;
    readonly vars?: Readonly<Record<string, Json>>;
  }[];
  readonly groups: { readonly [name: string]: readonly string[] };
}
