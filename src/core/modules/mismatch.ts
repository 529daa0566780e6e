import { Failure } from '../failure.ts';

/** The part of a site that would have to be different for a task to succeed. */
export type Subject =
  /** Nothing at the site matters, because the parameters contradict each other. */
  | { readonly kind: 'parameters' }
  /** The member list, as it is after the changes in `Probe.assumed`. */
  | { readonly kind: 'members' }
  /** The hosts, the overlays and the nodes on which etcd is set up, also after the assumed changes. */
  | { readonly kind: 'setup' }
  /** The units that are installed. */
  | { readonly kind: 'units' }
  /** Whether etcd runs on a host at present. */
  | { readonly kind: 'process'; readonly host: string }
  /** The present contents of these paths. */
  | { readonly kind: 'files'; readonly host: string; readonly paths: readonly string[] };

/**
 * A task does not fit the site, and waiting would not help. If none of the changes that a dry run has skipped can affect
 * the subject, the real run would fail in the same way.
 */
export class Mismatch extends Failure {
  readonly subject: Subject;

  constructor(subject: Subject, ...failure: ConstructorParameters<typeof Failure>) {
    super(...failure);
    this.subject = subject;
  }
}

export const PARAMETERS: Subject = { kind: 'parameters' };
export const MEMBERS: Subject = { kind: 'members' };
export const SETUP: Subject = { kind: 'setup' };

export const filesOn = (host: string, ...paths: readonly string[]): Subject => ({ kind: 'files', host, paths });
