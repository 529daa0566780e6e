// Decides whether a member's HTTP pages confirm an earlier reading of its cluster. In etcd 3.4 to 3.6:
// - `/members`, on the port for peers, is that member's own copy of the list, with the cluster's ID in a header.
// - `/health` is true only if the member knows of no alarm, has a leader, and completes a read that needs the quorum.
//   It bypasses gRPC and logins, and does not say who has answered.
// - `/debug/vars` has the member's ID, term and leader. It costs a tenth as much as `/metrics`.

import { mapIn } from '../../../core/value.ts';
import { type Cluster, termOf } from '../../model/cluster.ts';
import { listIn, parseEtcdJson } from '../json.ts';
import { memberIn } from '../reads.ts';
import { isListedAlike } from '../reread.ts';
import { hasNoRoom, spaceIn } from '../space.ts';

export type Page = 'members' | 'health' | 'debug/vars' | 'metrics';

interface Expectation {
  readonly cluster: Cluster;
  /** The member that should have answered. */
  readonly memberId: string | undefined;
}

const CHECKS: Readonly<Record<Page, (text: string, expected: Expectation) => boolean>> = {
  members(text, { cluster: { id, members } }) {
    const entries = listIn(parseEtcdJson(/^\[.*/m.exec(text)?.[0] ?? '')).map(mapIn);
    const listed = entries.map(entry => memberIn({ ...entry, ID: entry.id ?? '' }));
    return (
      /^X-Etcd-Cluster-Id: (.*)/m.exec(text)?.[1] === id &&
      listed.length === members.length &&
      members.every(member => listed.some(entry => isListedAlike(entry, member)))
    );
  },
  health: text => /^\{"health":"true"/m.test(text),
  'debug/vars'(text, { cluster, memberId }) {
    const { id, lead, term } = mapIn(parseEtcdJson(/^"raft\.status": (\{.*\})/m.exec(text)?.[1] ?? ''));
    return id !== undefined && id === memberId && lead === cluster.leaderId && term === termOf(cluster);
  },
  metrics(text) {
    const space = spaceIn(text);
    return 'value' in space && !hasNoRoom(space.value);
  },
};

/** True if `text` has the answer of each page, and all are as expected. */
export function arePagesGood(pages: readonly Page[], text: string, expected: Expectation): boolean {
  return pages.every(page => CHECKS[page](text, expected));
}
