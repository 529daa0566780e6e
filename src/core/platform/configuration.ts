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
  /** The role's other settings. */
  readonly settings: string;
  /** Says what its next boot would do to the member, unless that is harmless. */
  readonly harmOfBoot?: string | undefined;
}

/** One of the platform's objects, with those of its properties that decide on `NodeWithRole`. */
export interface ConfiguredObject extends RoleOrigin {
  /** Set for etcd's role inside that object. */
  readonly isRole?: true | undefined;
  /** Absent if the object does not exist. */
  readonly values?: Readonly<Record<string, readonly string[]>> | undefined;
}

/** It is plain data, because the journal has it. */
export interface Configuration {
  readonly nodes: readonly NodeWithRole[];
  /** By category, the list of its nodes. */
  readonly categories: Readonly<Record<string, string>>;
  readonly objects: readonly ConfiguredObject[];
}

/** The consequences that a change of the configuration has for one etcd cluster. */
export interface Consequences {
  readonly cluster: string;
  /** Says what has changed, in one clause each. */
  readonly changes: readonly string[];
  /** The stops, restarts and starts that the platform is going to make. */
  readonly effects: readonly Risk[];
  /** The wipes that the next boots would make. */
  readonly wipes: readonly Risk[];
}
