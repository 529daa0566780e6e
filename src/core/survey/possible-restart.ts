// A platform may restart the remaining members some time after it was told to stop one. The runner notes that here, so
// that a reading of the members can distinguish such a restart from an outage.
import type { Store } from './cluster-cache.ts';

export interface PossibleRestart {
  /** The name of the platform, for messages. */
  readonly by: string;
  /** If the restart comes at all, it has begun by this time. */
  readonly dueByMs: number;
  /** Returns the voters that should serve again afterwards. It is empty if they would be too few for a quorum. */
  voters(): readonly { readonly id?: string | undefined; readonly host: string }[];
}

/** The restarts that may still come or be under way, by the `clusterKey` of their cluster. */
export const possibleRestarts: Store<Map<string, PossibleRestart>> = () => new Map();

/** When the run last asked the platform to start etcd on each host, by giving it the role. */
export const requestedStarts: Store<Map<string, number>> = () => new Map();
