// Stubs for etcdctl and curl on a cluster's host, in the exact output format of etcdctl 3.4 and 3.5.
import { MODULE_ENVIRONMENT, PORT_OPEN } from '../../src/host/read-command.ts';
import type { Answer } from '../../src/sdk/testing/module-case.ts';
import { dataCommand, dataPrinted, SETTINGS_COMMAND, settingsPrinted } from './settings-printed.ts';

export interface FakeMember {
  /** Hex. */
  readonly id: string;
  /** Empty: it never started. */
  readonly name: string;
  /** The member's node, if that has a different name. */
  readonly on?: string;
  /** The peer URL in the member list, if it differs from `peerUrlOf` the node. */
  readonly peerUrl?: string;
  readonly otherPeerUrls?: readonly string[];
  readonly learner?: boolean;
  readonly down?: boolean;
  readonly version?: string;
  /** The cluster ID and the member ID that the member reports, if they differ from the member list. */
  readonly clusterId?: string;
  readonly answersAs?: string;
  readonly hash?: number;
  readonly applied?: number;
  /** The size of the database file and the part in use, in MiB. The quota is 2048 MiB. */
  readonly space?: readonly [size: number, inUse: number];
}

export interface FakeCluster {
  readonly members: readonly FakeMember[];
  /** Name of the leader; default the first member. */
  readonly leader?: string;
  readonly id?: string;
  readonly alarms?: readonly { readonly member: string; readonly kind: number }[];
  /** The leader's view of learners by name: raft's match index and state. The commit index is 1000. */
  readonly progress?: Readonly<
    Record<string, { readonly match: number; readonly state?: string; readonly peers?: number }>
  >;
  readonly commit?: number;
}

export const CLUSTER_ID = 'eef6e88516650e5b';
export const NODE1 = { id: '949b2374dd5ed658', name: 'node001' };
export const NODE2 = { id: '10cee25dc156ff4a', name: 'node002' };
export const NODE3 = { id: 'bd786940e5446229', name: 'node003' };

type Stubs = Readonly<Record<string, string | Answer>>;

export const peerUrlOf = (name: string): string => `https://10.141.0.${Number(name.slice(-3))}:2380`;
export const clientUrlOf = (name: string): string => `https://10.141.0.${Number(name.slice(-3))}:2379`;

const TLS = '--cacert=/etc/ca.pem --cert=/etc/client.pem --key=/etc/client.key';

/** The parameters with which a task reaches the stubs on node001 without the environment module. */
export const STUBBED_ACCESS = {
  endpoints: [clientUrlOf('node001')],
  cacert: '/etc/ca.pem',
  cert: '/etc/client.pem',
  key: '/etc/client.key',
  etcdctl: '/cm/etcdctl',
  via: ['node001'],
};

const decimal = (id: string): string => BigInt(`0x${id}`).toString();

/** `etcdctl …` as it is called for these nodes. */
export function etcdctl(nodes: readonly string[], words: string, timeoutS?: number): string {
  const limit = timeoutS === undefined ? '' : ` --command-timeout=${timeoutS}s`;
  return `/cm/etcdctl --endpoints=${nodes.map(clientUrlOf).join(',')} ${TLS}${limit} ${words}`;
}

/** The environment module on a node. */
export function environmentStubs(node: string, module = 'etcd/kube-default'): Stubs {
  const variables = {
    PATH: '/cm:/usr/bin',
    ETCDCTL_ENDPOINTS: clientUrlOf(node),
    ETCDCTL_CACERT: '/etc/ca.pem',
    ETCDCTL_CERT: '/etc/client.pem',
    ETCDCTL_KEY: '/etc/client.key',
    QUORATE_ETCDCTL: '/cm/etcdctl',
  };
  const text = Object.entries(variables).map(([name, value]) => `${name}=${value}\0`);
  return {
    [`bash -lc ${MODULE_ENVIRONMENT} bash ${module}`]: text.join(''),
    '/cm/etcdctl version': 'etcdctl version: 3.5.16\nAPI version: 3.5\n',
  };
}

/** Returns the stubs for all reads on `node`, which must run a member. */
export function etcdStubsOn(node: string, cluster: FakeCluster): Stubs {
  const { members, id: clusterId = CLUSTER_ID, alarms = [] } = cluster;
  const started = members.filter(m => m.name !== '');
  const leader = members.find(m => m.name === (cluster.leader ?? started[0]?.name));
  const voters = started.filter(m => !m.learner);
  const answering = voters.filter(m => !m.down);
  const up = answering.length;
  const quorate = up > members.filter(m => !m.learner).length / 2;
  const header = (m: FakeMember) =>
    `"header":{"cluster_id":${decimal(m.clusterId ?? clusterId)},"member_id":${decimal(m.answersAs ?? m.id)},"revision":42,"raft_term":10}`;
  const localMember = started.find(m => nodeOf(m) === node);
  const list = members.map(memberJson).join(',');
  const health = answering.map(v => `{"endpoint":"${clientUrlOf(nodeOf(v))}","health":true,"took":"2ms"}`);
  const read: Answer = quorate
    ? { stdout: `{${localMember ? header(localMember) : ''}}` }
    : { code: 1, stderr: '{"level":"warn"}\nError: context deadline exceeded\n' };
  const stubs: Record<string, string | Answer> = {
    ...environmentStubs(node),
    [SETTINGS_COMMAND]: settingsPrinted({ flags: ['--data-dir=/var/lib/etcd', '--initial-cluster-state=existing'] }),
    [dataCommand('/var/lib/etcd')]: dataPrinted(
      localMember && {
        memberId: localMember.answersAs ?? localMember.id,
        clusterId: localMember.clusterId ?? clusterId,
      },
    ),
    [etcdctl([node], 'member list --write-out=json', 1)]:
      `{${localMember ? header(localMember) : ''},"members":[${list}]}`,
    [etcdctl([node], 'get health --write-out=json', 3)]: read,
    [etcdctl([node], 'get  --from-key --keys-only --limit=1 --write-out=json', 5)]: '{"count":42}',
    [etcdctl([node], 'member list --write-out=json', 5)]:
      `{${localMember ? header(localMember) : ''},"members":[${list}]}`,
    [etcdctl([node], 'alarm list --write-out=json', 5)]:
      alarms.length === 0
        ? '{}'
        : `{"alarms":[${alarms.map(a => `{"memberID":${decimal(members.find(m => m.name === a.member)?.id ?? '0')},"alarm":${a.kind}}`)}]}`,
    [etcdctl(answering.map(nodeOf), 'endpoint health --write-out=json', 3)]: `[${health.join(',')}]`,
  };
  for (const m of started) {
    for (const seconds of ['1.5', '0.5'])
      stubs[portTestCommand(nodeOf(m), seconds)] = m.down ? { code: 124 } : { code: 0 };
    // A member whose port is closed is not queried.
    if (!m.down)
      stubs[etcdctl([nodeOf(m)], 'endpoint status --write-out=json', 3)] =
        `[{"Endpoint":"${clientUrlOf(nodeOf(m))}","Status":{${header(m)},"version":"${m.version ?? '3.5.31'}","dbSize":20480,"leader":${decimal(leader?.id ?? '0')},"raftIndex":1000,"raftTerm":10,"raftAppliedIndex":${m.applied ?? 1000}${m.learner ? ',"isLearner":true' : ''}}}]`;
    stubs[etcdctl([nodeOf(m)], 'member list --write-out=json', 5)] = `{${header(m)},"members":[${list}]}`;
    stubs[etcdctl([nodeOf(m)], 'endpoint hashkv --rev=42 --write-out=json', 60)] =
      `[{"Endpoint":"${clientUrlOf(m.name)}","HashKV":{${header(m)},"hash":${m.hash ?? 3735928559},"compact_revision":7}}]`;
  }
  for (const m of started.filter(one => !one.down)) stubs[curl(nodeOf(m), 'metrics')] = metrics(cluster, m);
  if (leader) stubs[curl(leader.name)] = debugVars(cluster);
  return stubs;
}

const nodeOf = ({ on, name }: FakeMember): string => on ?? name;

const portTestCommand = (node: string, seconds: string): string =>
  `timeout ${seconds} bash -c ${PORT_OPEN} port 10.141.0.${Number(node.slice(-3))} 2379`;

function memberJson(m: FakeMember): string {
  const index = m.name === '' ? 3 : Number(nodeOf(m).slice(-3));
  const node = `node00${index}`;
  const named = m.name === '' ? '' : `"name":"${m.name}",`;
  const urls = m.name === '' ? '' : `,"clientURLs":["${clientUrlOf(node)}"]`;
  const peerUrls = [m.peerUrl ?? peerUrlOf(node), ...(m.otherPeerUrls ?? [])];
  return `{"ID":${decimal(m.id)},${named}"peerURLs":${JSON.stringify(peerUrls)}${urls}${m.learner ? ',"isLearner":true' : ''}}`;
}

export const curl = (leader: string, page = 'debug/vars'): string =>
  `curl -q --silent --show-error --fail --max-time 5 --cacert /etc/ca.pem --cert /etc/client.pem --key /etc/client.key ${clientUrlOf(leader)}/${page}`;

function metrics({ members, progress }: FakeCluster, { space: [size, inUse] = [20, 20] }: FakeMember): string {
  const lines = members.map(m => {
    const { peers = 1 } = progress?.[m.name || 'unstarted'] ?? {};
    return `etcd_network_active_peers{Local="aa",Remote="${m.id}"} ${peers}\n`;
  });
  const bytes = Object.entries({
    etcd_mvcc_db_total_size_in_bytes: size,
    etcd_mvcc_db_total_size_in_use_in_bytes: inUse,
    etcd_server_quota_backend_bytes: 2048,
  }).map(([name, mib]) => `${name} ${(mib * 1024 * 1024).toExponential()}\n`);
  return `# TYPE etcd_network_active_peers gauge\n${lines.join('')}${bytes.join('')}`;
}

function debugVars({ members, progress, commit = 1000 }: FakeCluster): string {
  const all = Object.fromEntries(
    members.map(m => {
      const { match = commit, state = 'StateReplicate' } = progress?.[m.name || 'unstarted'] ?? {};
      return [m.id, { match, next: match + 1, state }];
    }),
  );
  return JSON.stringify({ cmdline: ['etcd'], 'raft.status': { raftState: 'StateLeader', commit, progress: all } });
}

/**
 * Builds stubs that change over time. Each phase lasts for `times` calls of each command, and the last one stays. One
 * reading of the cluster calls each command once.
 */
export function stubSequence(...phases: readonly (readonly [times: number, answers: Stubs])[]): Stubs {
  const keys = new Set(phases.flatMap(([, stubs]) => Object.keys(stubs)));
  return Object.fromEntries(
    [...keys].map(key => {
      const all = phases.flatMap(([times, stubs]) => {
        const stub = stubs[key];
        return stub === undefined ? [] : Array.from({ length: times }, () => plain(stub));
      });
      const [first = {}, ...later] = all;
      return [key, { ...first, later }];
    }),
  );
}

const plain = (stub: string | Answer): Answer => (typeof stub === 'string' ? { stdout: stub } : stub);
