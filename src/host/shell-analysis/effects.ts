import type { NodeSelection, RoleEdit } from '../../core/platform/node-selection.ts';

/**
 * The hosts that a command targets. `known` is false if they cannot be determined, in which case any host may be
 * affected.
 */
export interface Hosts {
  readonly names: readonly string[];
  readonly known: boolean;
  /** The question by which the platform can determine the hosts, or narrow the `known` ones down. */
  readonly selection?: NodeSelection | undefined;
}

export interface MembershipEffect {
  readonly kind: 'membership';
  readonly change: 'add-learner' | 'add-voter' | 'promote' | 'remove' | 'update';
  /** The affected member. It is empty if the command does not identify one. */
  readonly member: { readonly name?: string; readonly id?: string; readonly peerUrl?: string };
  /** The options with which etcdctl reaches the cluster. */
  readonly access: Readonly<Partial<Record<'endpoints' | 'cacert' | 'cert' | 'key', string>>>;
}

/** A command stops etcd, restarts it, or wipes its data. `restore` means that a snapshot replaces its data. */
export interface ServiceEffect {
  readonly kind: 'service';
  readonly effect: 'stop' | 'restart' | 'wipe' | 'restore';
  /** The affected hosts. By default, this is the host on which the command runs. */
  readonly hosts?: Hosts;
  /** True if all hosts are affected at the same time. */
  readonly together?: true;
  /** True for a restart of the whole host. */
  readonly reboots?: true;
  /** True if the host stops answering without a full reboot, as when it is switched off. */
  readonly disconnects?: true;
  /** For a restart: true if BCM or a power controller carries it out, some time after the command has returned. */
  readonly isDeferred?: true;
  /** Set for an edit in cmsh, by which the `hosts` gain, lose or change etcd's role. BCM's rule decides what follows. */
  readonly roleEdit?: RoleEdit;
  /** For a wipe: true if the whole disk is erased. */
  readonly reinstalls?: true;
  /** For a stop: the manifest that the command writes. If there is none yet, that starts etcd instead. */
  readonly path?: string;
}

/** A stopped etcd is started. */
export interface StartEffect {
  readonly kind: 'start';
  /** The affected hosts. By default, this is the host on which the command runs. */
  readonly hosts?: Hosts;
}

/** A unit other than etcd's is started. */
export interface UnitEffect {
  readonly kind: 'unit';
  /** The affected hosts. By default, this is the host on which the command runs. */
  readonly hosts?: Hosts;
}

export interface LeadershipEffect {
  readonly kind: 'leadership';
  readonly to: string;
}

/** The next boot of some nodes will erase their disks. That has no effect until they are rebooted. */
export interface FullInstallEffect {
  readonly kind: 'full-install';
  readonly hosts: Hosts;
}

/** BCM deletes what no exclude list covers on some nodes, at once or from their next boot on. */
export interface ExposureEffect {
  readonly kind: 'exposure';
  readonly by: 'imageupdate -w' | 'a boot';
  readonly hosts: Hosts;
}

/** The effect of a command on an etcd cluster. */
export type Effect =
  MembershipEffect | ServiceEffect | StartEffect | UnitEffect | LeadershipEffect | FullInstallEffect | ExposureEffect;

/**
 * The classification of a program call. `harmless` is a repeatable change that affects neither members nor services.
 * `reloads` is a harmless change that only refreshes what systemd knows of its units. `changes` is any other change,
 * and a list gives the effects on etcd. Undefined means unknown.
 */
export type Classification = 'read-only' | 'harmless' | 'reloads' | 'changes' | readonly Effect[] | undefined;

/** A program about to be run. */
export interface Call {
  /** The program's name, without its directory. */
  readonly program: string;
  readonly args: readonly string[];
  /** The working directory, if it is known. */
  readonly folder?: string | undefined;
  /** The standard input, if it is known. */
  readonly input?: string | undefined;
  /** The environment variables that are known to be set. */
  readonly environment?: Readonly<Record<string, string>> | undefined;
}

/** A function that classifies a call of one program by its arguments. */
export type Classifier = (call: Call) => Classification;

export const stops: readonly Effect[] = [{ kind: 'service', effect: 'stop' }];
export const starts: readonly Effect[] = [{ kind: 'start' }];
export const startsUnit: readonly Effect[] = [{ kind: 'unit' }];
const restart = { kind: 'service', effect: 'restart' } as const;
export const restarts: readonly Effect[] = [restart];
export const reboots: readonly Effect[] = [{ ...restart, reboots: true }];
export const restartsHost: readonly Effect[] = [{ ...restart, disconnects: true }];
export const stopsHost: readonly Effect[] = [{ kind: 'service', effect: 'stop', disconnects: true }];
export const wipes: readonly Effect[] = [{ kind: 'service', effect: 'wipe' }];

/** Marks the restarts that the host itself knows nothing of until they begin. */
export const deferred = (effects: readonly Effect[]): readonly Effect[] =>
  effects.map(effect =>
    effect.kind === 'service' && effect.effect === 'restart' ? { ...effect, isDeferred: true } : effect,
  );
