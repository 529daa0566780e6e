// The measurements by which a run proves that its changes have not harmed a cluster.

/** One measurement of a cluster. */
export interface Measurement {
  /**
   * - `serves`: a member is healthy.
   * - `client`, `peer`: a member accepts a new connection.
   * - `write`: a member commits a request, and has room for more data.
   * - `alarm`: an alarm is not raised.
   * - `data`: the data that a member has open are still in their place.
   * - `starts`: nothing is known that would keep a member from starting again.
   */
  readonly kind: 'serves' | 'client' | 'peer' | 'write' | 'alarm' | 'data' | 'starts';
  /** The member's host; for a connection, its source and then its target; for an alarm, its name. */
  readonly subjects: readonly string[];
  readonly result: 'passed' | 'failed' | 'untested';
  /** Set if it is `untested` because its answer is late or lost. If it has passed before, the run must not go on without it. */
  readonly isLate?: true;
  /** A clause that says why the check has failed or could not be made. Empty if it has passed. */
  readonly why: string;
}

/** Identifies a check across examinations. */
export const checkKey = ({ kind, subjects }: Pick<Measurement, 'kind' | 'subjects'>): string =>
  [kind, ...subjects].join(' ');

export const subjectsOfKey = (key: string): readonly string[] => key.split(' ').slice(1);

/** Chooses the costly checks of an examination. The members' health and the alarms are always checked. */
export interface ExaminationScope {
  readonly connections: boolean;
  /** Limits the connections between peers to those that begin or end at one of these hosts. */
  readonly linksOf?: readonly string[] | undefined;
  /** The hosts of the members through which a write is tried; all voters if absent. */
  readonly writesThrough?: readonly string[] | undefined;
}

/** The state of the API server of Kubernetes on one host. `unknown` means that it could not be asked. */
export interface ApiServerReading {
  readonly host: string;
  readonly state: 'ready' | 'not-ready' | 'missing' | 'unreachable' | 'unknown';
}
