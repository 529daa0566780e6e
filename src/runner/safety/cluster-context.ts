import type { Consent } from '../dry-run/consent.ts';
import type { RunContext } from '../interpreter/run-context.ts';
import type { ClusterHistory } from './cluster-history.ts';
import type { MemberRecord } from './member-record.ts';

/** What is needed to read the members of clusters, and to report them. */
export interface ClusterContext extends RunContext {
  readonly history: ClusterHistory;
  readonly members: MemberRecord;
  readonly consent: Consent;
}
