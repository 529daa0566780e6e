import type { RestoreRecord } from '../../src/modules/etcd/restore/restore-record.ts';

/** The result of `etcd_restore_record` if no cluster was ever restored. */
export const NO_RECORD = {
  ...{ format: 2, cluster_id: '', snapshot: '', sha256: '', nodes: [], fenced: [], started_at: '', finished: true },
  ...{ revision: 0, bumped: false, categories: [], all_head_nodes: false, old_nodes: [], bound_nodes: [] },
} satisfies RestoreRecord;
