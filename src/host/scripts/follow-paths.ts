import { COMING_RESTARTS, LOST_FILES, loadScript, shellVariables } from './load.ts';
import { namedScript } from './named-script.ts';

/** Matches the lines of etcd's pages that are read. The others are many, and include its command line. */
export const WANTED_LINES =
  '^(X-Etcd-Cluster-Id|..?"(id|health)"|"raft.status"|etcd_mvcc_db_total_size|etcd_server_quota)';

export const FOLLOW_PATHS = namedScript(
  'follow-paths',
  shellVariables({ WANTED_LINES }) + LOST_FILES + COMING_RESTARTS + loadScript('follow-paths'),
);
