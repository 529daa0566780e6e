// The rules about what clients get: the connections, the speed, the answers, and the API servers of Kubernetes.

import * as apiServers from '../checks/api-servers.ts';
import { cutOffFindings, unreachableMembers } from '../checks/network/clients.ts';
import { behindProxy, brokenPeerPaths, lostLinks } from '../checks/network/links.ts';
import { outdatedLists } from '../checks/service/api-server-lists.ts';
import * as burdens from '../checks/service/burdens.ts';
import { foreignCallers, loggedErrors } from '../checks/service/logged-errors.ts';
import * as performance from '../checks/service/performance.ts';
import { failingRequests } from '../checks/service/requests.ts';
import { type ClusterRule, withQuorum } from './rule.ts';

/** No wait or restart helps a member that cannot be reached, so these come before the rules about members. */
export const PATH_RULES: readonly ClusterRule[] = [
  {
    id: 'links/paths',
    check: 'links',
    kinds: ['link-down', 'port-blocked', 'path-broken'],
    when: 'A connection between members fails. The first layer that fails is named: the name, the route, the port or TLS.',
    needs: ['paths'],
    explains: {
      rules: ['member/silent/unexplained', 'member/unread', 'links/metrics', 'requests/log'],
      kinds: ['etcd-starting'],
    },
    implies: ['member/stopped/state'],
    find: brokenPeerPaths,
  },
  {
    id: 'clients/paths',
    check: 'clients',
    kinds: ['clients-blocked'],
    when: 'A voter does not answer at its client URL from another host, or another member answers there.',
    needs: ['paths'],
    explains: { rules: ['member/silent/unexplained'] },
    find: unreachableMembers,
  },
];

/** etcd counts a request under one of these codes if it or its client gives up waiting. */
const TIMEOUTS = ['Unavailable', 'DeadlineExceeded', 'Unknown'];

const SLOWNESS = ['latency', 'requests/slow'];

export const SERVICE_RULES: readonly ClusterRule[] = [
  {
    id: 'links/proxy',
    check: 'links',
    kinds: ['path-broken'],
    when: 'etcd has a proxy in its environment, and logs that connections through it fail.',
    needs: ['log', 'properties'],
    explains: { rules: ['links/metrics'], anywhere: true },
    find: behindProxy,
  },
  {
    id: 'links/metrics',
    check: 'links',
    kinds: ['link-down'],
    when: 'The metrics of two members show no connection between them, although a new one can be opened.',
    needs: ['metrics', 'paths'],
    find: lostLinks,
  },
  {
    id: 'clients/api-servers',
    check: 'clients',
    kinds: ['api-server-cut-off'],
    when: 'An API server reaches none of its etcd servers.',
    needs: ['paths'],
    find: cutOffFindings,
  },
  {
    id: 'latency/processor',
    check: 'latency',
    kinds: ['processor-short'],
    when: 'A slow member waits for a processor five times as long as it has one, and not mainly for its disk.',
    needs: ['metrics', 'workloads'],
    explains: { rules: SLOWNESS, anywhere: true },
    find: performance.shortOfProcessor,
  },
  {
    id: 'latency/disk',
    check: 'latency',
    kinds: ['disk-slow'],
    when: 'More than 1 % of the writes of the log take over 512 ms, or of the commits over 256 ms.',
    needs: ['metrics'],
    explains: { rules: SLOWNESS, anywhere: true },
    find: performance.slowDisks,
  },
  {
    id: 'latency/peers',
    check: 'latency',
    kinds: ['peers-slow'],
    when: 'More than 1 % of the round trips between members take over 205 ms, and no disk or processor explains it.',
    needs: ['metrics'],
    find: performance.slowPeers,
  },
  {
    id: 'latency/measurements',
    check: 'latency',
    kinds: ['requests-slow'],
    when: 'A member serves, but the measurements on its node do not end within ten seconds.',
    needs: ['metrics', 'paths'],
    find: performance.tooSlowToMeasure,
  },
  {
    id: 'leader/elections',
    check: 'leader',
    kinds: ['leader-unstable'],
    when: 'There were three unplanned elections in ten minutes, and the next one is not overdue.',
    needs: ['log'],
    explains: { rules: ['leader/none'], anywhere: true },
    find: performance.unstableLeader,
  },
  {
    id: 'leader/none',
    check: 'leader',
    kinds: ['no-leader'],
    when: 'The voters do not agree on a leader.',
    needs: ['cluster'],
    applies: withQuorum,
    find: ({ cluster }) => (cluster.leaderId === undefined ? performance.NO_LEADER : undefined),
  },
  {
    id: 'requests/failures',
    check: 'requests',
    kinds: ['requests-fail'],
    when: 'In three seconds, at least two requests of one kind, and more than 1 %, fail with the same code of gRPC.',
    needs: ['workloads'],
    explains: { rules: ['requests/log'], anywhere: true },
    applies: withQuorum,
    find: evidence => failingRequests(evidence, code => !TIMEOUTS.includes(code)),
  },
  {
    id: 'requests/slow/timeouts',
    check: 'requests',
    kinds: ['requests-fail'],
    when: 'In three seconds, at least two requests of one kind, and more than 1 %, time out, and no disk or processor explains it.',
    needs: ['workloads'],
    explains: { rules: ['requests/log'], anywhere: true },
    applies: withQuorum,
    find: evidence => failingRequests(evidence, code => TIMEOUTS.includes(code)),
  },
  {
    id: 'requests/leaks',
    check: 'requests',
    kinds: ['requests-slow'],
    when: 'A member has over 50,000 watchers or 10,000 leases, and gets more.',
    needs: ['workloads'],
    explains: { rules: ['requests/slow'] },
    applies: withQuorum,
    find: burdens.leaks,
  },
  {
    id: 'requests/slow/answers',
    check: 'requests',
    kinds: ['requests-slow'],
    when: "By etcd's own count, ten requests and a quarter of all are slow; or three and 5 %, among 500 requests or 30 MB.",
    needs: ['workloads'],
    explains: { rules: ['requests/slow'] },
    applies: withQuorum,
    find: burdens.slowAnswers,
  },
  {
    id: 'requests/slow/watchers',
    check: 'requests',
    kinds: ['requests-slow'],
    when: 'Watchers lag behind the changes at two readings.',
    needs: ['workloads'],
    applies: withQuorum,
    find: burdens.laggingWatchers,
  },
  {
    id: 'requests/foreign-cluster',
    check: 'requests',
    kinds: ['errors-logged'],
    when: 'An etcd of another cluster keeps calling the members.',
    needs: ['log'],
    applies: withQuorum,
    find: foreignCallers,
  },
  {
    id: 'requests/log',
    check: 'requests',
    kinds: ['errors-logged'],
    when: 'All members serve without an alarm, and one has logged the same error three times in a minute.',
    needs: ['log'],
    applies: withQuorum,
    find: loggedErrors,
  },
  {
    id: 'api-servers/faults',
    check: 'api-servers',
    kinds: ['api-server-fails', 'api-server-denied'],
    when: 'An API server fails because of its own settings, its pod or an object that it cannot read, or etcd denies it requests.',
    needs: ['apiServers', 'hangingApiServers'],
    applies: withQuorum,
    find: apiServers.ownFaults,
  },
  {
    id: 'api-servers/not-ready',
    check: 'api-servers',
    kinds: ['authentication-on', 'api-server-starting', 'api-server-hangs'],
    when: 'etcd answers, but an API server is not ready, or none runs.',
    needs: ['apiServers', 'hangingApiServers', 'authentication'],
    applies: withQuorum,
    find: apiServers.notReady,
  },
  {
    id: 'api-servers/left-stopped',
    check: 'api-servers',
    kinds: ['api-server-stopped'],
    when: 'The unit of an API server is stopped, or a run has moved its manifest aside.',
    needs: ['apiServersAside'],
    applies: withQuorum,
    find: apiServers.leftStopped,
  },
  {
    id: 'api-servers/missing',
    check: 'api-servers',
    kinds: ['api-server-missing'],
    when: 'A host of the control plane has neither a running API server nor its manifest.',
    needs: ['apiServers'],
    applies: withQuorum,
    find: apiServers.missing,
  },
  {
    id: 'api-servers/outdated',
    check: 'api-servers',
    kinds: ['api-server-outdated'],
    when: 'The list of etcd servers of an API server has a former member, or under BCM lacks a voter.',
    needs: ['apiServers'],
    applies: withQuorum,
    find: outdatedLists,
  },
  {
    id: 'api-servers/agreement',
    check: 'api-servers',
    kinds: ['prefixes-differ', 'encryption-differs'],
    when: 'The API servers differ in `--etcd-prefix`, or only some of them encrypt.',
    needs: ['apiServers'],
    applies: withQuorum,
    find: apiServers.disagreements,
  },
];
