import type { EtcdCluster } from './cluster.ts';
import type { Template } from './template.ts';
import type { Json } from './value.ts';

/** The user that sudo switches to after the login. */
export interface Become {
  readonly user: string;
  /** Options of sudo, besides `-n` and `-u`. */
  readonly flags: readonly string[];
}

/** What can hold the connections to many hosts: ClusterShell, through the gateways of its topology. */
export const carriers = ['clustershell'] as const;
export type Carrier = (typeof carriers)[number];

/** What Ansible's settings and variables say of ssh, besides the target. */
export interface SshSettings {
  /** Options that win over user, port and key. */
  readonly sshArgs?: readonly string[];
  readonly sshCommonArgs?: readonly string[];
  readonly sshExtraArgs?: readonly string[];
  readonly checksHostKey?: boolean;
  readonly connectTimeoutS?: number;
}

/** Connection and user, where they differ from the inventory. */
export interface Login extends SshSettings {
  /** The host whose connection settings apply, if a task for it was sent to the address of another one. */
  readonly settingsOf?: string;
  readonly address?: string;
  readonly identityFile?: string;
  readonly connection?: 'ssh' | 'local';
  readonly user?: string;
  readonly port?: number;
  readonly become?: Become;
  /** For changes of members and overlays: by ssh without `via`. */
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
  /** Absent: ssh connects from this machine. */
  readonly via?: Carrier;
  /** Set by tasks only, never by an inventory. */
  readonly become?: Become | undefined;
  /** For sudo. A secret: it is sent only on the stdin of a shell. */
  readonly becomePassword?: string;
  /** Set for a host of etcd with `ansible_become`: guards, and modules that run on other hosts, reach it as root too. */
  readonly becomesRoot?: true;
  /** Those of `ETCD_VARIABLES` that it has, with their expressions worked out. `etcdctl_password` is a secret. */
  readonly etcdVars?: Readonly<Record<string, string>>;
  /** As written, with expressions as text. */
  readonly vars: Readonly<Record<string, Json>>;
  /** The vars that contain expressions: rendered at each use. */
  readonly templates?: ReadonlyMap<string, Template>;
  /** What the inventory says instead of `ssh` or `local`, such as `docker`: the host cannot be reached. */
  readonly unsupportedConnection?: string;
  /** True for this machine where the inventory does not list it: it can be named, and belongs to no group. */
  readonly isImplicit?: true;
}

export interface Inventory {
  /** Where it comes from, for messages: a path, or `cmsh on headnode`. */
  readonly origin: string;
  /** In the order of the inventory. */
  readonly hosts: ReadonlyMap<string, InventoryHost>;
  /** Host names in order. `all` is always present. */
  readonly groups: ReadonlyMap<string, readonly string[]>;
  /** The etcd clusters that a platform has reported. Absent: only the groups tell. */
  readonly clusters?: readonly EtcdCluster[];
  /** The variables of a group, also of one without hosts: a run can add hosts to it. */
  readonly varsOfGroup?: (group: string) => Pick<InventoryHost, 'vars' | 'templates'>;
  /** The groups that a group is directly below. */
  readonly parentsOf?: (group: string) => readonly string[];
  /** A host, known or new, with what a run has added: groups bring variables, also those that say how it is reached. Throws Failure `invalid-inventory`. */
  readonly grownHost?: (name: string, growth: HostGrowth) => InventoryHost;
}

/** What a run has added to a host. */
export interface HostGrowth {
  readonly vars: Readonly<Record<string, Json>>;
  /** All groups that it is in. */
  readonly groups: readonly string[];
  /** The groups above those that the run has made. */
  readonly parentsOf: (group: string) => readonly string[];
}

/** What an inventory may say of how a host is reached. */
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
