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
    finds: {
      'link-down': 'A connection between members fails, and nothing shows at which end the fault is.',
      'port-blocked': 'A member listens on its peer port, but the others cannot connect to it, as behind a firewall.',
      'path-broken':
        'A connection between members fails. The first layer that fails is named, such as the name, the route or TLS.',
    },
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
    finds: {
      'clients-blocked':
        'A voter does not answer at its client URL from another host, or another member answers there.',
    },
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
    finds: { 'path-broken': 'etcd has a proxy in its environment, and logs that connections through it fail.' },
    needs: ['log', 'properties'],
    explains: { rules: ['links/metrics'], anywhere: true },
    find: behindProxy,
  },
  {
    id: 'links/metrics',
    finds: {
      'link-down': 'The metrics of two members show no connection between them, although a new one can be opened.',
    },
    needs: ['metrics', 'paths'],
    find: lostLinks,
  },
  {
    id: 'clients/api-servers',
    finds: { 'api-server-cut-off': 'An API server reaches none of its etcd servers.' },
    needs: ['paths'],
    find: cutOffFindings,
  },
  {
    id: 'latency/processor',
    finds: {
      'processor-short':
        'A slow member waits for a processor five times as long as it has one, and not mainly for its disk.',
    },
    needs: ['metrics', 'workloads'],
    explains: { rules: SLOWNESS, anywhere: true },
    find: performance.shortOfProcessor,
  },
  {
    id: 'latency/disk',
    finds: { 'disk-slow': 'More than 1 % of the writes of the log take over 512 ms, or of the commits over 256 ms.' },
    needs: ['metrics'],
    explains: { rules: SLOWNESS, anywhere: true },
    find: performance.slowDisks,
  },
  {
    id: 'latency/peers',
    finds: {
      'peers-slow':
        'More than 1 % of the round trips between members take over 205 ms, and no disk or processor explains it.',
    },
    needs: ['metrics'],
    find: performance.slowPeers,
  },
  {
    id: 'latency/measurements',
    finds: { 'requests-slow': 'A member serves, but the measurements on its node do not end within ten seconds.' },
    needs: ['metrics', 'paths'],
    find: performance.tooSlowToMeasure,
  },
  {
    id: 'leader/elections',
    finds: {
      'leader-unstable': 'There were three unplanned elections in ten minutes, and the next one is not overdue.',
    },
    needs: ['log'],
    explains: { rules: ['leader/none'], anywhere: true },
    find: performance.unstableLeader,
  },
  {
    id: 'leader/none',
    finds: { 'no-leader': 'The voters do not agree on a leader.' },
    needs: ['cluster'],
    applies: withQuorum,
    find: ({ cluster }) => (cluster.leaderId === undefined ? performance.NO_LEADER : undefined),
  },
  {
    id: 'requests/failures',
    finds: {
      'requests-fail':
        'In three seconds, at least two requests of one kind, and more than 1 %, fail with the same code of gRPC.',
    },
    needs: ['workloads'],
    explains: { rules: ['requests/log'], anywhere: true },
    applies: withQuorum,
    find: evidence => failingRequests(evidence, code => !TIMEOUTS.includes(code)),
  },
  {
    id: 'requests/slow/timeouts',
    finds: {
      'requests-fail':
        'In three seconds, at least two requests of one kind, and more than 1 %, time out, and no disk or processor explains it.',
    },
    needs: ['workloads'],
    explains: { rules: ['requests/log'], anywhere: true },
    applies: withQuorum,
    find: evidence => failingRequests(evidence, code => TIMEOUTS.includes(code)),
  },
  {
    id: 'requests/leaks',
    finds: { 'requests-slow': 'A member has over 50,000 watchers or 10,000 leases, and gets more.' },
    needs: ['workloads'],
    explains: { rules: ['requests/slow'] },
    applies: withQuorum,
    find: burdens.leaks,
  },
  {
    id: 'requests/slow/answers',
    finds: {
      'requests-slow':
        "By etcd's own count, ten requests and a quarter of all are slow; or three and 5 %, among 500 requests or 30 MB.",
    },
    needs: ['workloads'],
    explains: { rules: ['requests/slow'] },
    applies: withQuorum,
    find: burdens.slowAnswers,
  },
  {
    id: 'requests/slow/watchers',
    finds: { 'requests-slow': 'Watchers lag behind the changes at two readings.' },
    needs: ['workloads'],
    applies: withQuorum,
    find: burdens.laggingWatchers,
  },
  {
    id: 'requests/foreign-cluster',
    finds: { 'errors-logged': 'An etcd of another cluster keeps calling the members.' },
    needs: ['log'],
    applies: withQuorum,
    find: foreignCallers,
  },
  {
    id: 'requests/log',
    finds: {
      'errors-logged': 'All members serve without an alarm, and one has logged the same error three times in a minute.',
    },
    needs: ['log'],
    applies: withQuorum,
    find: loggedErrors,
  },
  {
    id: 'api-servers/faults',
    finds: {
      'api-server-fails': 'An API server fails because of its own settings, its pod or an object that it cannot read.',
      'api-server-denied': 'An API server runs, but etcd denies some of its requests.',
    },
    needs: ['apiServers', 'hangingApiServers'],
    applies: withQuorum,
    find: apiServers.ownFaults,
  },
  {
    id: 'api-servers/not-ready',
    finds: {
      'authentication-on':
        "Authentication is enabled in etcd, and the API server's certificate has no user with access to its keys.",
      'api-server-starting':
        'An API server is not ready yet, because it or etcd has only just started, or none runs and no log says why.',
      'api-server-hangs': 'etcd answers, but an API server is not ready, or all have exited with an error.',
    },
    needs: ['apiServers', 'hangingApiServers', 'authentication'],
    applies: withQuorum,
    find: apiServers.notReady,
  },
  {
    id: 'api-servers/left-stopped',
    finds: { 'api-server-stopped': 'The unit of an API server is stopped, or a run has moved its manifest aside.' },
    needs: ['apiServersAside'],
    applies: withQuorum,
    find: apiServers.leftStopped,
  },
  {
    id: 'api-servers/missing',
    finds: { 'api-server-missing': 'A host of the control plane has neither a running API server nor its manifest.' },
    needs: ['apiServers'],
    applies: withQuorum,
    find: apiServers.missingApiServers,
  },
  {
    id: 'api-servers/outdated',
    finds: {
      'api-server-outdated':
        'The list of etcd servers of an API server has a former member, or under BCM lacks a voter.',
    },
    needs: ['apiServers'],
    applies: withQuorum,
    find: outdatedLists,
  },
  {
    id: 'api-servers/agreement',
    finds: {
      'prefixes-differ': 'The API servers differ in `--etcd-prefix`, so they see different objects.',
      'encryption-differs': 'Only some of the API servers encrypt, so the others cannot read what those write.',
    },
    needs: ['apiServers'],
    applies: withQuorum,
    find: apiServers.disagreements,
  },
];
