/** Hosts that a command names. Where what it says cannot be read, `known` is false: it could be any. */
export interface Hosts {
  readonly names: readonly string[];
  readonly known: boolean;
}

export interface MembershipEffect {
  readonly kind: 'membership';
  readonly change: 'add-learner' | 'add-voter' | 'promote' | 'remove' | 'update';
  /** Empty where the text does not say which. */
  readonly member: { readonly name?: string; readonly id?: string; readonly peerUrl?: string };
  /** The options with which etcdctl reaches the cluster. */
  readonly access: Readonly<Partial<Record<'endpoints' | 'cacert' | 'cert' | 'key', string>>>;
}

/** etcd stops: for good, for a moment, or with its data. `restore`: data from a snapshot take the place of its own. */
export interface ServiceEffect {
  readonly kind: 'service';
  readonly effect: 'stop' | 'restart' | 'wipe' | 'restore';
  /** Absent: where the command runs. */
  readonly hosts?: Hosts;
  /** On all of them at the same moment. */
  readonly together?: true;
}

/** A stopped etcd is started. */
export interface StartEffect {
  readonly kind: 'start';
  /** Absent: where the command runs. */
  readonly hosts?: Hosts;
}

export interface LeadershipEffect {
  readonly kind: 'leadership';
  readonly to: string;
}

/** What a command does to an etcd cluster. */
export type Effect = MembershipEffect | ServiceEffect | StartEffect | LeadershipEffect;

/**
 * What running a program comes to: it `looks` and changes nothing at all; it changes something, but neither members nor services, and may
 * be done twice (`harmless`); it `changes` something else; or these effects on etcd. Undefined: not known.
 */
export type Meaning = 'looks' | 'harmless' | 'changes' | readonly Effect[] | undefined;

/** A program about to be run. */
export interface Call {
  /** Its name, without the directory. */
  readonly program: string;
  readonly args: readonly string[];
  /** The directory that it runs in, where that is known. */
  readonly folder?: string;
  /** What it is given to read, where that is known. */
  readonly input?: string;
}

/** A table's row: what a program's arguments mean. */
export type Judge = (call: Call) => Meaning;

export const stops: readonly Effect[] = [{ kind: 'service', effect: 'stop' }];
export const starts: readonly Effect[] = [{ kind: 'start' }];
export const restarts: readonly Effect[] = [{ kind: 'service', effect: 'restart' }];
export const wipes: readonly Effect[] = [{ kind: 'service', effect: 'wipe' }];
