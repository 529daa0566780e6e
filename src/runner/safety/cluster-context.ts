import type { Consent } from '../dry-run/consent.ts';
import type { RunContext } from '../interpreter/run-context.ts';
import type { ClusterHistory } from './cluster-history.ts';

/** The dependencies for reading and reporting the members of clusters. */
export interface ClusterContext extends RunContext {
  readonly history: ClusterHistory;
  readonly consent: Consent;
}
