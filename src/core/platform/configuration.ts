// The configuration by which a platform runs etcd, as far as a task can change it without saying so.

import type { Risk } from '../events/risks.ts';

/** The object that gives a node its role, such as an overlay. */
export interface RoleOrigin {
  readonly from: string;
  readonly name: string;
}

export interface NodeWithRole {
  readonly node: string;
  readonly source: RoleOrigin;
  /** The name of its etcd cluster. */
  readonly cluster: string;
  /** The flags that the platform adds for its etcd. A later one overrules an earlier one. */
  readonly options: readonly string[];
  /** The settings by which the member finds its data and its peers. */
  readonly identity: string;
  /** The other properties of the role and of its cluster, as a JSON object. */
  readonly settings: string;
  /** Describes how the node's next boot would harm the member. Absent if that boot is harmless. */
  readonly harmOfBoot?: string | undefined;
}

/** One of the platform's objects, with those of its properties that decide on `NodeWithRole`. */
export interface ConfiguredObject extends RoleOrigin {
  /** Set for etcd's role inside that object. */
  readonly isRole?: true | undefined;
  /** Absent if the object does not exist. */
  readonly values?: Readonly<Record<string, readonly string[]>> | undefined;
}

/** A configuration is plain data, because it is stored in the journal. */
export interface Configuration {
  readonly nodes: readonly NodeWithRole[];
  /** By category, the list of its nodes. */
  readonly categories: Readonly<Record<string, string>>;
  readonly objects: readonly ConfiguredObject[];
}

/** The consequences that a change of the configuration has for one etcd cluster. */
export interface Consequences {
  readonly cluster: string;
  /** One clause for each change. */
  readonly changes: readonly string[];
  /** The stops, restarts and starts that the platform is going to make. */
  readonly effects: readonly Risk[];
  /** The wipes that the next boots would make. */
  readonly wipes: readonly Risk[];
}
