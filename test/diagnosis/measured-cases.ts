// Findings that follow from measurements, each as a change of the evidence about node003 of a healthy cluster.

import type { PlatformName } from '../../src/core/cluster.ts';
import type { ControlPlaneFacts } from '../../src/diagnosis/evidence/control-plane.ts';
import type { FindingKind } from '../../src/diagnosis/finding.ts';
import type { ApiServerReport, NodeState } from '../../src/diagnosis/situation.ts';
import { type Path, parseAttempt } from '../../src/etcd/client/paths/follow.ts';
import { parseStartFacts } from '../../src/etcd/model/restart/facts.ts';
import { findStartObstacles } from '../../src/etcd/model/restart/obstacles.ts';
import type { NodeReport } from '../../src/facts/host/node-report.ts';
import { parseSettings } from '../../src/platforms/systemd/read-settings.ts';
import { settingsPrinted } from '../support/settings-printed.ts';
import { clusterOn, type Edit, idOf, inReports, inUnits, NOW_MS, onNodes, withoutApiServers } from './edits.ts';
import { watched } from './watched.ts';

const NODE = 'node003';
const OF_KUBEADM = { '--cert-file': '/etc/kubernetes/pki/etcd/server.crt' };
const CONFIG_FLAG = '--config-file=/etc/etcd.env';
const FLAGS = ['--data-dir=/var/lib/etcd', '--listen-peer-urls=https://10.141.0.3:2380'];

const node = (change: (state: NodeState) => Partial<NodeState>): Edit => onNodes([NODE], change);
export const report = (change: (old: NodeReport) => Partial<NodeReport>): Edit => inReports([NODE], change);
export const unit = (fields: Partial<NodeReport['unit']>): Edit => inUnits([NODE], fields);
export const member =
  (change: (old: { status?: object }) => object): Edit =>
  ({ cluster, ...rest }) => ({
    ...rest,
    cluster: cluster && {
      ...cluster,
      members: cluster.members.map(one => (one.node === NODE ? { ...one, ...change(one) } : one)),
    },
  });
export const silent = member(() => ({ health: 'unhealthy', status: undefined }));

const provisions =
  (fields: Partial<ControlPlaneFacts>): Edit =>
  situation => ({ ...situation, provisions: [{ node: NODE, ...fields }] });

function endingIn(days: number, name: string): Partial<ControlPlaneFacts> {
  const validToMs = NOW_MS + days * 86_400_000;
  return { certificates: { value: [{ name, isAuthority: name === 'ca', validFromMs: 0, validToMs }] } };
}

export const paths =
  (isMeant: (path: Path) => boolean, fields: Partial<Path>): Edit =>
  situation => ({
    ...situation,
    paths: situation.paths?.map(path => (isMeant(path) ? { ...path, ...fields } : path)),
  });
export const added =
  (...more: Path[]): Edit =>
  situation => ({ ...situation, paths: [...(situation.paths ?? []), ...more] });
const toPeer = ({ user, memberId }: Path): boolean => user === 'peer' && memberId === idOf(NODE);
const fromPeer = ({ user, from }: Path): boolean => user === 'peer' && from === NODE;

const sentTo = (hardwareAddress: string) =>
  parseAttempt(`0 28 curl: (28) timeout http=000 resolved=10.141.0.3 neighbour=${hardwareAddress} route=`, 'https://a');

/** The process runs with `FLAGS`, the unit has `flags` and `properties`, and the inspection prints `lines`. */
export function inspected(lines: string, flags = FLAGS, properties: Record<string, string> = {}): Edit {
  const configFile = flags.includes(CONFIG_FLAG) ? '== config-file /etc/etcd.env\n|ETCD_NAME=etcd3\n' : '';
  const running = parseSettings(settingsPrinted({ flags: FLAGS }));
  const written = parseSettings(configFile + settingsPrinted({ flags }));
  const facts = parseStartFacts(`${lines}\nend=yes`);
  if (!written || !facts) throw new Error('the evidence is malformed');
  const host = {
    ...written,
    running: running?.running,
    conditions: written.conditions && {
      ...written.conditions,
      pid: 7,
      properties: new Map([...written.conditions.properties, ...Object.entries(properties)]),
    },
  };
  return node(old => ({
    report: old.report && { ...old.report, host },
    nextStart: { facts, obstacles: findStartObstacles(host, facts) },
  }));
}

/** Gives node003 the traits `own`, and all other nodes `usual`. */
export const differing =
  (own: Record<string, string>, usual: Record<string, string>): Edit =>
  situation => ({
    ...situation,
    nodes: situation.nodes.map(one => {
      const traits = new Map(Object.entries(one.name === NODE ? own : usual));
      return { ...one, report: one.report && { ...one.report, traits } };
    }),
  });

export const crashedWith =
  (lastFailure: string): Edit =>
  situation =>
    report(() => ({ lastFailure }))(unit({ hasProcess: false, lastExit: 'exit status 1' })(situation));

/** The API server on node003 is not ready, although its member has been back for `upMs`. */
const apiServerHangsAfter =
  (upMs: number): Edit =>
  situation => ({
    ...report(old => ({ unit: { ...old.unit, sinceMs: old.clockMs - upMs } }))(situation),
    hangingApiServers: [NODE],
  });

const stoppedKubelet = node(({ report: old, nextStart }) => ({
  nextStart: {
    ...nextStart,
    obstacles: findStartObstacles(
      { ...old.host, conditions: { ...old.host.conditions, stoppedStarter: 'kubelet' } },
      nextStart.facts,
    ),
  },
}));

/** The machine `name` has taken the address of `at`, and its etcd cannot start there. */
export const answeredBy =
  (name: string, at = NODE): Edit =>
  situation => ({
    ...situation,
    nodes: situation.nodes.map(one => {
      if (one.name !== at || !one.report) return one;
      const { unit, data } = one.report;
      const report = {
        ...one.report,
        hostName: `${name}.cm.cluster`,
        unit: { ...unit, hasProcess: false, state: 'failed' },
        settings: new Map([['initial-advertise-peer-urls', `https://10.141.0.${name.at(-1)}:2380`]]),
        data: { ...data, owner: { ...data.owner, memberId: idOf(name) } },
      };
      return { ...one, report };
    }),
  });

const trusting: Edit = situation => ({
  ...situation,
  nodes: situation.nodes.map(one => {
    const trusted = [one.name === NODE ? 'CN=ca (key 2)' : 'CN=ca (key 1)'];
    return one.report?.certificate
      ? { ...one, report: { ...one.report, certificate: { ...one.report.certificate, trusted } } }
      : one;
  }),
});

/** Gives all members the default quota, and these fields of their status. */
export const withDatabases =
  fields =>
  ({ cluster, nodes, ...rest }) => ({
    ...rest,
    cluster: { ...cluster, members: cluster.members.map(one => ({ ...one, status: { ...one.status, ...fields } })) },
    nodes: nodes.map(one => ({ ...one, report: { ...one.report, settings: new Map() } })),
  });

export const withHistory = history => situation => ({
  ...withDatabases({ revision: 5000, dbSizeBytes: 2e8, dbInUseBytes: 2e8 })(situation),
  metrics: new Map([...situation.metrics].map(([id, metrics]) => [id, { ...metrics, history }])),
});

export const withAuthorityForClients = report(({ certificate }) => ({
  certificate: { ...certificate, wanted: 'CN=clients' },
  peerCertificate: certificate,
}));

export const holdingPages =
  (bytes: number, openSnapshots = 1): Edit =>
  situation => ({
    ...member(({ status }) => ({ status: { ...status, dbSizeBytes: bytes, dbInUseBytes: bytes } }))(situation),
    metrics: new Map([...situation.metrics].map(([id, metrics]) => [id, { ...metrics, usage: { openSnapshots } }])),
  });

export const apiServers =
  (...servers: Partial<ApiServerReport>[]): Edit =>
  situation => ({ ...situation, apiServers: servers.map(server => ({ host: NODE, prefix: '/registry', ...server })) });

/** The peers of node003 log that their connections to it time out. */
const timingOut: Edit = situation => ({
  ...situation,
  nodes: situation.nodes.map(one => {
    const complaints = [`failed to write ${idOf(NODE)} on stream MsgApp v2: i/o timeout`];
    return one.name === NODE ? one : { ...one, report: { ...one.report, complaints } };
  }),
});

const slowCommits = situation => {
  const own = situation.metrics.get(idOf('node003'));
  const latencies = { ...own.latencies, commit: { count: 100, slow: 50 } };
  return { ...situation, metrics: new Map([...situation.metrics, [idOf('node003'), { ...own, latencies }]]) };
};

export const measuredCases: readonly {
  cause: FindingKind;
  says: string;
  edits: readonly Edit[];
  platform?: PlatformName;
}[] = [
  {
    cause: 'not-examined',
    says: 'etcd on node003 serves, but its host was not examined: it is too slow',
    edits: [node(() => ({ report: undefined, isSlow: true }))],
  },
  {
    cause: 'writes-refused',
    says: 'clients can read, and write except through node003',
    edits: [
      report(({ host }) => ({
        host: {
          ...host,
          running: parseSettings(settingsPrinted({ flags: [...FLAGS, '--max-request-bytes=0'] }))?.running,
        },
      })),
    ],
  },
  {
    cause: 'api-server-stopped',
    says: 'type next: quorate run start-api-servers',
    platform: 'kubeadm',
    edits: [situation => ({ ...situation, apiServersAside: [NODE] })],
  },
  {
    cause: 'api-server-missing',
    says: 'node003 belongs to the control plane, but no API server',
    edits: [situation => ({ ...situation, apiServersMissing: [NODE] })],
  },
  {
    cause: 'peers-unencrypted',
    says: 'the other members reach node003 without TLS',
    edits: [member(() => ({ peerUrls: ['http://10.141.0.3:2380'] }))],
  },
  {
    cause: 'api-server-fails',
    says: 'A restart would not help',
    edits: [
      situation => ({
        ...situation,
        hangingApiServers: [NODE],
        apiServers: [
          { host: NODE, isRunning: true, lastError: "failed to list *core.Node: couldn't get version/kind" },
        ],
      }),
    ],
  },
  {
    cause: 'api-server-starting',
    says: 'no API server of Kubernetes runs on node001, node003',
    platform: 'kubeadm',
    edits: [apiServers({ host: 'node001', isRunning: false }, { isRunning: false })],
  },
  {
    cause: 'need-failed',
    says: 'systemd refuses the unit of kubelet',
    platform: 'kubeadm',
    edits: [silent, stoppedKubelet, unit({ hasProcess: false, isStarterRefused: true })],
  },
  {
    cause: 'api-server-fails',
    says: 'the provider identity for those from before the encryption',
    edits: [apiServers({ isRunning: true, lastError: 'failed to list *core.Secret: unable to transform key' })],
  },
  {
    cause: 'cannot-start',
    says: 'python3 (process 491) holds its port 2380',
    edits: [
      silent,
      unit({ hasProcess: false, state: 'failed', lastExit: 'exit status 1' }),
      report(({ settings }) => ({
        settings: new Map([...settings, ['listen-peer-urls', 'https://0.0.0.0:2380']]),
        listeners: [],
        signs: new Set(['address-in-use']),
        portUsers: new Map([['10.141.0.3:2380', 'users:(("python3",pid=491,fd=3))']]),
      })),
    ],
  },
  {
    cause: 'etcd-unsteady',
    says: 'its unit has not finished starting',
    edits: [
      report(({ unit, clockMs }) => ({
        unit: { ...unit, state: 'activating', isFinishing: true, sinceMs: clockMs - 40_000 },
      })),
    ],
  },
  {
    cause: 'etcd-stalled',
    says: 'its start has not got past this line: loading backend file',
    edits: [silent, timingOut, unit({ state: 'activating' }), report(() => ({ lastWords: 'loading backend file' }))],
  },
  {
    cause: 'api-server-starting',
    says: 'its manifest has only just been changed',
    platform: 'kubeadm',
    edits: [
      apiServerHangsAfter(600_000),
      report(({ clockMs }) => ({
        newestFiles: new Map([['/etc/kubernetes/manifests/kube-apiserver.yaml', clockMs - 9000]]),
      })),
    ],
  },
  {
    cause: 'api-server-fails',
    says: 'Do not remove that option',
    edits: [
      apiServers(
        { host: 'node001', isRunning: true },
        { isRunning: false, options: new Map([['encryption-provider-config', '/kms']]) },
      ),
    ],
  },
  {
    cause: 'cannot-start',
    says: 'kubeadm init phase certs etcd-server --config',
    platform: 'kubeadm',
    edits: [
      silent,
      unit({ hasProcess: false }),
      report(() => ({ certificate: null })),
      differing(OF_KUBEADM, OF_KUBEADM),
    ],
  },
  {
    cause: 'pages-held',
    says: 'etcd on node003 needs 70 MB of its database',
    edits: [holdingPages(70e6)],
  },
  {
    cause: 'v2-store-large',
    says: 'the keys of the v2 API take 382 MB',
    edits: [report(({ data }) => ({ data: { ...data, raftSnapshotBytes: 382e6 } }))],
  },
  {
    cause: 'path-broken',
    says: 'the data arrive damaged',
    edits: [paths(toPeer, { end: 'client-rejected', message: 'sslv3 alert bad record mac' })],
  },
  {
    cause: 'name-shared',
    says: 'node001, node003 share the name node001',
    edits: [report(({ settings }) => ({ settings: new Map([...settings, ['name', 'node001']]) }))],
  },
  {
    cause: 'path-broken',
    says: 'node003 cannot open a connection (Cannot assign requested address)',
    edits: [
      paths(
        fromPeer,
        parseAttempt('0 7 curl: (7) Failed http=000 errno=Cannot assign requested address resolved=', 'https://a'),
      ),
    ],
  },
  {
    cause: 'path-broken',
    says: 'node001 has the address 10.141.0.3 too',
    edits: [
      paths(
        path => toPeer(path) && path.from === 'node001',
        parseAttempt('0 7 curl: (7) Failed http=000 resolved=10.141.0.3 route=local 10.141.0.3 dev lo', 'https://a'),
      ),
    ],
  },
  {
    cause: 'path-broken',
    says: 'node003 logs: dial 10.141.0.1:2380: insecure algorithm',
    edits: [
      paths(fromPeer, { end: 'server-rejected' }),
      report(() => ({ complaints: ['dial 10.141.0.1:2380: insecure algorithm'] })),
    ],
  },
  {
    cause: 'path-broken',
    says: 'node003 restricts its callers with --peer-cert-allowed-cn=etcd',
    edits: [
      paths(toPeer, { end: 'client-rejected' }),
      differing({ '--peer-cert-allowed-cn': 'etcd' }, { '--peer-cert-allowed-cn': 'etcd' }),
    ],
  },
  {
    cause: 'need-failed',
    says: 'systemd has queued the start of etcd on node003, and is still waiting for chrony-wait.service',
    edits: [silent, unit({ hasProcess: false, state: 'inactive', awaited: ['chrony-wait.service'] })],
  },
  {
    cause: 'etcd-unsteady',
    says: 'something restarts etcd on node003 every 13s',
    edits: [report(() => ({ restartPeriodMs: 13_000 }))],
  },
  {
    cause: 'cannot-start',
    says: '/pki/key is protected by a passphrase',
    edits: [inspected('encrypted=/pki/key')],
  },
  {
    cause: 'cluster-apart',
    says: 'restored without --initial-cluster',
    edits: [
      inspected(''),
      situation => ({
        ...situation,
        strangers: [{ cluster: { ...clusterOn(NODE), isUnconfigured: true }, nodes: situation.nodes.slice(2) }],
      }),
    ],
  },
  {
    cause: 'loopback-down',
    says: 'type next: ssh node003 ip link set lo up',
    edits: [report(() => ({ isLoopbackDown: true }))],
  },
  {
    cause: 'api-server-fails',
    says: '--storage-backend: etcd2 on node003, not set on node001, node002',
    edits: [
      situation => ({
        ...situation,
        apiServers: ['node001', 'node002', NODE].map(host => ({
          host,
          prefix: '/registry',
          isRunning: host !== NODE,
          options: new Map(host === NODE ? [['storage-backend', 'etcd2']] : []),
        })),
      }),
    ],
  },
  {
    cause: 'data-elsewhere',
    says: 'ssh node003 umount /var/lib/etcd',
    edits: [
      silent,
      unit({ hasProcess: false }),
      report(({ data, clockMs }) => ({
        data: { ...data, owner: undefined, covered: { mountPoint: data.directory, writtenMs: clockMs } },
      })),
    ],
  },
  {
    cause: 'option-wrong',
    says: 'http://0.0.0.0:2380 in --listen-metrics-urls need the same port',
    edits: [inspected('', [...FLAGS, '--listen-metrics-urls=http://0.0.0.0:2380'])],
  },
  {
    cause: 'cannot-start',
    says: 'ends etcd after 1min 30s',
    edits: [inspected('', FLAGS, { Type: 'forking', TimeoutStartUSec: '1min 30s' })],
  },
  { cause: 'cannot-start', says: '/usr/bin/etcd fails even when', edits: [inspected('crashing=/usr/bin/etcd')] },
  {
    cause: 'outside-unit',
    says: 'ssh node003 systemctl disable --now etcd.service',
    platform: 'kubeadm',
    edits: [inspected('cgroup=0::/system.slice/etcd.service', FLAGS, { image: 'registry.k8s.io/etcd:3.5.24-0' })],
  },
  {
    cause: 'api-server-fails',
    says: 'the API server on node003 cannot decode or decrypt',
    edits: [
      situation => ({
        ...situation,
        apiServers: [
          { host: NODE, isRunning: true, lastError: 'failed to list *core.Secret: unable to transform key' },
        ],
      }),
    ],
  },
  {
    cause: 'path-broken',
    says: 'has no setting for the authority to trust',
    edits: [paths(fromPeer, { end: 'server-rejected', files: { cert: '/peer.pem', key: '/peer.key' } })],
  },
  {
    cause: 'settings-lost',
    says: 'reads only /etc/etcd.env',
    edits: [silent, inspected('', [CONFIG_FLAG])],
  },
  {
    cause: 'name-shared',
    says: 'node002, node003 share the name node002',
    edits: [member(() => ({ name: 'node002' }))],
  },
  {
    cause: 'cannot-start',
    says: 'backup (process 9) holds the lock on its database',
    edits: [silent, inspected('lock-holder=9 backup')],
  },
  {
    cause: 'cannot-start',
    says: 'backup (process 9) holds the lock on its write-ahead log',
    edits: [silent, inspected('log-lock-holder=9 backup')],
  },
  {
    cause: 'cannot-start',
    says: 'may not enter /var/lib, and so cannot reach /var/lib/etcd',
    edits: [inspected('denied-w=/var/lib/etcd\nclosed=/var/lib')],
  },
  {
    cause: 'cannot-start',
    says: 'chmod -R u+rwX /var/lib/etcd/',
    edits: [inspected('denied-w=/var/lib/etcd/member/snap')],
  },
  {
    cause: 'path-broken',
    says: 'node001 sends the packets for 10.141.0.3 to the hardware address 02:00:00:00:00:99, which node003 does not have',
    edits: [
      report(() => ({ hardwareAddresses: ['02:00:00:00:00:03'] })),
      paths(path => toPeer(path) && path.from === 'node001', sentTo('02:00:00:00:00:99')),
    ],
  },
  {
    cause: 'port-blocked',
    says: 'A firewall or a route is in the way',
    edits: [report(() => ({ hardwareAddresses: ['02:00:00:00:00:03'] })), paths(toPeer, sentTo('02:00:00:00:00:03'))],
  },
  {
    cause: 'settings-differ',
    says: 'quorate run rolling-restart -e nodes=node003',
    edits: [report(() => ({ traits: new Map([['--heartbeat-interval', '500']]) }))],
  },
  {
    cause: 'outside-unit',
    says: 'ssh node003 kill 7',
    edits: [inspected('cgroup=0::/user.slice'), unit({ state: 'failed', file: '/etc/systemd/system/etcd.service' })],
  },
  {
    cause: 'etcd-crashes',
    says: 'keeps failing: start operation timed out',
    edits: [
      silent,
      unit({ hasProcess: false, lastExit: 'signal 15' }),
      report(({ clockMs }) => ({ recentFailures: 5, failedMs: clockMs, lastWords: 'start operation timed out' })),
    ],
  },
  {
    cause: 'etcd-starting',
    says: 'has just started',
    edits: [
      silent,
      report(old => ({ recentFailures: 5, hasRecovered: true, unit: { ...old.unit, sinceMs: old.clockMs } })),
    ],
  },
  {
    cause: 'data-elsewhere',
    says: '--wal-dir=/wal, but its write-ahead log is in /var/lib/etcd/member/wal',
    edits: [
      silent,
      unit({ hasProcess: false }),
      report(({ data }) => ({
        settings: new Map([['wal-dir', '/wal']]),
        data: { ...data, owner: undefined, elsewhere: new Map(data.owner && [[data.directory, data.owner]]) },
      })),
    ],
  },
  {
    cause: 'option-wrong',
    says: 'setting first: --cert-file: /typo/etcd.crt on node003',
    edits: [
      silent,
      report(() => ({ certificate: null })),
      differing({ '--cert-file': '/typo/etcd.crt' }, { '--cert-file': '/pki/etcd.crt' }),
    ],
  },
  {
    cause: 'etcd-crashes',
    says: 'at its last start: panic',
    edits: [silent, unit({ hasProcess: false, lastExit: 'exit status 2' }), report(() => ({ lastFailure: 'panic' }))],
  },
  {
    cause: 'clients-blocked',
    says: 'Set --advertise-client-urls on node003',
    edits: [
      silent,
      paths(({ user, memberId }) => user === 'client' && memberId === idOf(NODE), {
        end: 'server-rejected',
        url: 'https://0.0.0.0:2379',
        address: '127.0.0.1',
      }),
    ],
  },
  {
    cause: 'path-broken',
    says: 'through a proxy, because of the variable HTTPS_PROXY',
    edits: [
      report(() => ({
        complaints: ['proxyconnect tcp: refused'],
        traits: new Map([['variable:HTTPS_PROXY', 'http://proxy']]),
      })),
    ],
  },
  {
    cause: 'path-broken',
    says: 'because of the variable http_proxy and the variable https_proxy',
    edits: [
      report(() => ({
        complaints: ['proxyconnect tcp: refused'],
        traits: new Map(['http_proxy', 'https_proxy'].map(name => [`variable:${name}`, 'http://proxy'])),
      })),
    ],
  },
  { cause: 'path-broken', says: 'does not resolve on node003', edits: [silent, paths(fromPeer, { end: 'name' })] },
  {
    cause: 'path-broken',
    says: 'nothing listens at 10.141.0.3:2380 on node003',
    edits: [
      silent,
      paths(toPeer, { end: 'connection' }),
      report(() => ({ listeners: [{ port: 2380, address: '127.0.0.1' }] })),
    ],
  },
  {
    cause: 'port-blocked',
    says: 'etcd listens on port 2380, but the connections do not arrive',
    edits: [silent, paths(toPeer, { end: 'connection' })],
  },
  {
    cause: 'path-broken',
    says: 'rejects the certificate of node003',
    edits: [silent, paths(toPeer, { end: 'server-rejected' })],
  },
  {
    cause: 'path-broken',
    says: 'refuses the TLS connection from node003',
    edits: [silent, paths(fromPeer, { end: 'client-rejected' })],
  },
  {
    cause: 'clients-blocked',
    says: 'clients can neither read nor write: there is a quorum',
    edits: [withoutApiServers, paths(({ user }) => user === 'client', { end: 'connection' })],
  },
  {
    cause: 'api-server-cut-off',
    says: 'nothing answers at 10.141.0.9:2379',
    edits: [
      added({ user: 'api-server', from: 'node001', url: 'https://10.141.0.9:2379', end: 'connection', message: '' }),
    ],
  },
  { cause: 'authority-differs', says: 'node003 trusts CN=ca (key 2)', edits: [silent, trusting] },
  {
    cause: 'etcd-stalled',
    says: 'node003 logs: proxyconnect failed',
    edits: [silent, report(() => ({ complaints: ['proxyconnect failed'] }))],
  },
  {
    cause: 'cannot-start',
    says: 'would not start again, because /usr/bin/etcd is not executable',
    edits: [inspected('unexecutable=/usr/bin/etcd')],
  },
  { cause: 'option-wrong', says: '--listen-peer-urls has 10.141.0.3, but', edits: [inspected('address=10.141.0.33')] },
  { cause: 'data-deleted', says: 'its write-ahead log in /wal was deleted', edits: [inspected('deleted=/wal/0.wal')] },
  {
    cause: 'limit-reached',
    says: '900 are open, its limit is 1024',
    edits: [inspected('open-files=900\nopen-limit=1024')],
  },
  { cause: 'settings-lost', says: 'its data are still in /var/lib/etcd', edits: [silent, inspected('', [])] },
  {
    cause: 'restart-pending',
    says: 'a restart gives it --metrics=basic',
    edits: [silent, inspected('', [...FLAGS, '--metrics=basic'])],
  },
  {
    cause: 'restart-pending',
    says: 'type next: quorate run rolling-restart -e nodes=node003',
    edits: [inspected('', [...FLAGS, '--metrics=basic']), paths(toPeer, { end: 'scheme' })],
  },
  {
    cause: 'reload-pending',
    says: 'type next: ssh node003 systemctl daemon-reload',
    edits: [silent, unit({ hasProcess: false, state: 'failed', needsReload: true })],
  },
  { cause: 'not-enabled', says: 'type next: ssh node003 systemctl enable etcd', edits: [unit({ atBoot: 'disabled' })] },
  {
    cause: 'data-not-durable',
    says: '/etc/fstab has /var/lib',
    edits: [report(({ data }) => ({ data: { ...data, unmounted: '/var/lib' } }))],
  },
  {
    cause: 'settings-differ',
    says: '--enable-v2: false on node003, true on node001, node002',
    edits: [differing({}, { '--enable-v2': 'true' })],
  },
  {
    cause: 'settings-differ',
    says: '--election-timeout: 500 on node003, 1000 on node001, node002',
    edits: [report(() => ({ traits: new Map([['--election-timeout', '500']]) }))],
  },
  {
    cause: 'versions-differ',
    says: '3.4.23 on node001, node002; 3.6.14 on node003',
    edits: [member(({ status }) => ({ status: { ...status, version: '3.6.14' } }))],
  },
  {
    cause: 'version-old',
    says: 'the cluster runs etcd 3.4.3, with which the addition of a member can cost the quorum',
    edits: [member(({ status }) => ({ status: { ...status, version: '3.4.3' } }))],
  },
  {
    cause: 'version-refused',
    says: 'must not be started, because 3.7 is installed',
    edits: [
      node(({ nextStart }) => ({
        nextStart: nextStart && {
          ...nextStart,
          obstacles: [{ kind: 'version', why: '3.7 is installed', fix: 'go back' }],
        },
      })),
    ],
  },
  {
    cause: 'rotation-unfinished',
    says: 'new certificates:\n      quorate run rotate-authority -e drop_old=true',
    edits: [situation => ({ ...situation, rotation: { host: NODE, path: '/ca.key.rotation' } })],
  },
  {
    cause: 'etcd-crashes',
    says: 'Possible cause: node003 has --log-outputs (/logs/etcd.log), unlike node001, node002. Its error refers to that',
    edits: [
      silent,
      crashedWith('open /logs/etcd.log: no such file or directory'),
      differing({ '--max-txn-ops': '500', '--log-outputs': '/logs/etcd.log' }, {}),
    ],
  },
  {
    cause: 'etcd-crashes',
    says: 'Possible cause: TasksMax: 3',
    edits: [
      silent,
      crashedWith('failed to create new OS thread'),
      differing({ '--log-level': 'debug', TasksMax: '3' }, { TasksMax: '4915' }),
    ],
  },
  {
    cause: 'etcd-crashes',
    says: 'the error on node003 refers to --log-outputs: /logs/etcd.log',
    edits: [
      silent,
      crashedWith('open /logs/etcd.log: no such file or directory'),
      differing({ '--log-outputs': '/logs/etcd.log' }, { '--log-outputs': '/logs/etcd.log' }),
    ],
  },
  {
    cause: 'etcd-crashes',
    says: 'does not come up, although it is set to run',
    edits: [silent, unit({ hasProcess: false, state: 'activating' }), differing({ 'nodeSelector.disk': 'ssd' }, {})],
  },
  {
    cause: 'etcd-stalled',
    says: 'Possible cause: CPUQuotaPerSecUSec: 1ms',
    edits: [silent, differing({ CPUQuotaPerSecUSec: '1ms' }, { CPUQuotaPerSecUSec: 'infinity' })],
  },
  {
    cause: 'etcd-unsteady',
    says: 'Possible cause: WatchdogUSec: 30s',
    edits: [
      report(() => ({ recentFailures: 1, recentInterruptions: 1, lastFailure: 'Watchdog timeout (limit 30s)!' })),
      differing({ WatchdogUSec: '30s' }, { WatchdogUSec: '0' }),
    ],
  },
  {
    cause: 'port-blocked',
    says: 'Possible cause: node003 has IPAddressDeny',
    edits: [silent, paths(toPeer, { end: 'connection' }), differing({ IPAddressDeny: '0.0.0.0/0' }, {})],
  },
  {
    cause: 'path-broken',
    says: 'the connections open, but the TLS handshake or the answer never arrives',
    edits: [silent, paths(path => fromPeer(path) || toPeer(path), { end: 'answer' })],
  },
  {
    cause: 'api-server-cut-off',
    says: 'its certificate, key or authority on node001 cannot be loaded',
    edits: [
      added({ user: 'api-server', from: 'node001', url: 'https://127.0.0.1:2379', end: 'own-files', message: '' }),
    ],
  },
  {
    cause: 'api-server-starting',
    says: 'do next: wait for the API server',
    platform: 'kubeadm',
    edits: [apiServerHangsAfter(20_000)],
  },
  {
    cause: 'api-server-hangs',
    says: 'type next: quorate run restart-api-server',
    platform: 'kubeadm',
    edits: [apiServerHangsAfter(90_000)],
  },
  {
    cause: 'path-broken',
    says: 'ssh node003 openssl verify -purpose sslclient -CAfile /ca.pem -untrusted /peer.pem /peer.pem',
    edits: [silent, paths(fromPeer, { end: 'client-rejected', files: { cert: '/peer.pem', authority: '/ca.pem' } })],
  },
  {
    cause: 'api-server-cut-off',
    says: 'Give that API server --etcd-cafile, --etcd-certfile and --etcd-keyfile',
    edits: [
      added({
        user: 'api-server',
        from: 'node001',
        url: 'https://127.0.0.1:2379',
        end: 'client-rejected',
        message: '',
      }),
    ],
  },
  {
    cause: 'need-failed',
    says: 'containerd.service logs: invalid plugin',
    edits: [
      silent,
      unit({
        hasProcess: false,
        failedNeeds: ['containerd.service'],
        errorsOfNeeds: ['containerd.service logs: invalid plugin'],
      }),
    ],
  },
  {
    cause: 'cannot-start',
    says: 'ssh node003 systemctl list-dependencies --reverse etcd-old.service',
    edits: [silent, unit({ hasProcess: false, state: 'inactive', rivals: ['etcd-old.service'] })],
  },
  {
    cause: 'etcd-crashes',
    says: 'Its log has more: ssh node003 journalctl -u kubelet -n 50',
    platform: 'kubeadm',
    edits: [silent, unit({ hasProcess: false, starterSays: 'the kubelet reports "Error syncing pod"' })],
  },
  {
    cause: 'option-wrong',
    says: 'node003 logs: not a valid flag',
    edits: [
      silent,
      inspected('', [...FLAGS, '--listen-client-urls=https://10.141.0.3:2380']),
      crashedWith('not a valid flag'),
      report(({ clockMs }) => ({ failedMs: clockMs })),
    ],
  },
  {
    cause: 'cannot-start',
    says: 'would not start again, because runc, which starts and stops its container, is missing',
    platform: 'kubeadm',
    edits: [inspected('missing-runtime=runc')],
  },
  {
    cause: 'need-failed',
    says: '→ systemd keeps starting kubelet, and it exits each time',
    platform: 'kubeadm',
    edits: [silent, stoppedKubelet, unit({ hasProcess: false, isStarterCrashing: true })],
  },
  {
    cause: 'need-failed',
    says: 'type next: ssh node003 systemctl start kubelet',
    platform: 'kubeadm',
    edits: [silent, stoppedKubelet, unit({ hasProcess: false })],
  },
  {
    cause: 'wrong-machine',
    says: 'the address of node003, 10.141.0.3, leads to the machine node002',
    edits: [silent, answeredBy('node002')],
  },
  {
    cause: 'encryption-differs',
    says: 'set on node001; not set on node002',
    edits: [
      situation => ({
        ...situation,
        apiServers: [
          {
            host: 'node001',
            isRunning: true,
            prefix: '/registry',
            options: new Map([['encryption-provider-config', '/enc.yaml']]),
          },
          { host: 'node002', isRunning: true, prefix: '/registry', options: new Map() },
        ],
      }),
    ],
  },
  {
    cause: 'keys-deleted',
    says: '48 of 330 keys are gone',
    edits: [
      situation => ({
        ...situation,
        lastHealthy: { atMs: 0, hosts: [] },
        apiServers: [{ host: 'node001', isRunning: true, prefix: '/registry' }],
        metrics: new Map(
          [...situation.metrics].map(([id, old]) => [id, { ...old, keyLoss: { before: 330, lost: 48, deletions: 1 } }]),
        ),
      }),
    ],
  },
  {
    cause: 'port-blocked',
    says: 'the connections to 10.141.0.3:2380 do not arrive',
    edits: [
      silent,
      report(() => ({ listeners: [] })),
      paths(toPeer, { end: 'connection', reason: 'No route to host' }),
    ],
  },
  {
    cause: 'etcd-starting',
    says: 'etcd on node003 ended while it was being examined',
    edits: [paths(toPeer, { end: 'connection', reason: 'Connection refused', hasEnded: true })],
  },
  {
    cause: 'etcd-crashes',
    says: 'exec /usr/local/bin/etcd: exec format error',
    platform: 'kubeadm',
    edits: [
      silent,
      differing({ image: 'etcd:3.5' }, { image: 'etcd:3.5' }),
      crashedWith('exec /usr/local/bin/etcd: exec format error'),
    ],
  },
  {
    cause: 'prefixes-differ',
    says: '/registry on node001; /k8s on node002',
    edits: [
      situation => ({
        ...situation,
        apiServers: [
          { host: 'node001', isRunning: true, prefix: '/registry' },
          { host: 'node002', isRunning: true, prefix: '/k8s' },
        ],
      }),
    ],
  },
  {
    cause: 'api-server-hangs',
    says: 'the API server on node003 logs: problem initializing API group',
    platform: 'kubeadm',
    edits: [apiServers({ isRunning: false, lastError: 'problem initializing API group' })],
  },
  {
    cause: 'api-server-fails',
    says: 'reaches no server of the etcd in which it keeps /events',
    platform: 'kubeadm',
    edits: [
      apiServers({
        isRunning: false,
        lastError: 'problem initializing API group',
        overrides: new Map([['/events', [{ url: 'https://10.141.0.4:2379', end: 'connection', message: 'refused' }]]]),
      }),
    ],
  },
  {
    cause: 'api-server-denied',
    says: 'grant it the role root',
    edits: [apiServers({ isRunning: true, lastError: 'compact failed: etcdserver: permission denied' })],
  },
  {
    cause: 'annotation-outdated',
    says: 'kubeadm would look for etcd on node003 at https://10.141.0.3:2379, where it does not listen',
    platform: 'kubeadm',
    edits: [
      report(({ host }) => ({
        host: { ...host, conditions: { ...host.conditions, annotatedUrls: 'https://10.141.0.3:2379' } },
        settings: new Map([['listen-client-urls', 'https://127.0.0.1:2379,https://10.141.0.3:12379']]),
      })),
    ],
  },
  {
    cause: 'etcd-crashes',
    says: 'Possible cause: ExecStartPre=/sbin/ask-peers in its unit fails',
    edits: [
      silent,
      unit({ hasProcess: false, state: 'activating', isPreparing: true }),
      report(() => ({ recentFailures: 1, lastFailure: 'context deadline exceeded' })),
      differing({ ExecStartPre: '/sbin/ask-peers' }, { ExecStartPre: '/sbin/ask-peers' }),
    ],
  },
  {
    cause: 'cannot-start',
    says: 'systemd did not start etcd on node003 at boot, because of a cycle in the order of its units',
    edits: [silent, unit({ hasProcess: false, state: 'inactive', cycle: ['multi-user.target', 'etcd.service'] })],
  },
  {
    cause: 'path-broken',
    says: 'A name server in /etc/resolv.conf on node003 does not answer',
    edits: [silent, paths(fromPeer, { end: 'name', message: 'Resolving timed out' })],
  },
  {
    cause: 'leader-unstable',
    says: 'Possible cause: the network of node003 loses packets',
    edits: [timingOut, report(() => ({ electionAgesMs: [0, 1000, 2000, 3000] }))],
  },
  {
    cause: 'etcd-stalled',
    says: 'Possible cause: the network of node003 loses packets',
    edits: [silent, timingOut, report(() => ({ complaints: ['peer became inactive'] }))],
  },
  {
    cause: 'access-denied',
    says: 'etcdctl on node003 uses /pki/member.pem',
    edits: [
      situation => ({
        ...situation,
        authentication: 'denied',
        clientCertificates: [
          {
            client: 'etcdctl',
            node: NODE,
            certificate: { ...situation.nodes[0].report.certificate, file: '/pki/member.pem' },
          },
        ],
      }),
    ],
  },
  {
    cause: 'requests-fail',
    says: '2 of 2 of the kind Put ended with InvalidArgument',
    edits: [watched({ 'Put InvalidArgument': 5 }, { 'Put InvalidArgument': 7 })],
  },
  {
    cause: 'requests-slow',
    says: '12 watchers on node003 do not keep up',
    edits: [watched({ etcd_debugging_mvcc_slow_watcher_total: 12 }, { etcd_debugging_mvcc_slow_watcher_total: 12 })],
  },
  {
    cause: 'errors-logged',
    says: 'etcd on node003 keeps logging: failed to purge file',
    edits: [report(() => ({ repeated: [{ text: 'failed to purge file', isLasting: true }] }))],
  },
  {
    cause: 'leader-overloaded',
    says: 'there is a leader, but requests time out',
    edits: [
      ({ cluster, ...situation }) => ({
        ...situation,
        cluster: {
          ...cluster,
          linearizable: false,
          members: cluster.members.map(one => ({ ...one, health: 'unhealthy' })),
        },
        nodes: situation.nodes.map(one => ({
          ...one,
          report: { ...one.report, unit: { ...one.report.unit, sinceMs: one.report.clockMs - 20_000 } },
        })),
      }),
    ],
  },
  {
    cause: 'history-grows',
    says: `set-options -e 'options={"auto-compaction-retention":"1h"}'`,
    edits: [withoutApiServers, withHistory({ keys: 1, wasCompacted: false })],
  },
  {
    cause: 'cannot-start',
    says: 'type next: ssh node003 mount -o remount,bind,exec /opt',
    edits: [inspected('noexec=/opt')],
  },
  {
    cause: 'api-server-fails',
    says: 'is not ready, and etcd refuses its requests',
    edits: [
      apiServerHangsAfter(600_000),
      apiServers({ isRunning: true, lastError: 'etcdserver: request is too large' }),
    ],
  },
  {
    cause: 'etcd-unsteady',
    says: 'the container of etcd on node003 was ended after 40s',
    platform: 'kubeadm',
    edits: [unit({ endedAfterMs: 40_000 })],
  },
  {
    cause: 'etcd-crashes',
    says: 'Possible cause: its livenessProbe or startupProbe fails',
    platform: 'kubeadm',
    edits: [silent, unit({ hasProcess: false, state: 'activating', endedAfterMs: 40_000 })],
  },
  {
    cause: 'clients-blocked',
    says: 'another program has its client URL, https://10.141.0.3:2379',
    edits: [
      silent,
      report(() => ({
        host: parseSettings(settingsPrinted({ flags: [...FLAGS, '--listen-client-urls=https://127.0.0.1:12379'] })),
        listeners: [{ port: 2379 }, { port: 2380 }],
      })),
    ],
  },
  {
    cause: 'clients-blocked',
    says: 'trusts only CN=clients for clients, so it refuses its own certificate',
    edits: [silent, withAuthorityForClients],
  },
  {
    cause: 'etcd-stalled',
    says: 'etcd on node003 gets too little processor time',
    edits: [silent, watched({}, {}, 'running 20\nwaiting 9000')],
  },
  {
    cause: 'etcd-crashes',
    says: 'Possible cause: /pki/ca.crt: a link to /srv/ca.crt on node003',
    edits: [
      silent,
      crashedWith('open /pki/ca.crt: no such file or directory'),
      differing({ '/pki/ca.crt': 'a link to /srv/ca.crt' }, { '/pki/ca.crt': 'owner root, mode 644' }),
    ],
  },
  {
    cause: 'kubernetes-certificate-expires',
    says: '-e control_plane=true',
    platform: 'kubeadm',
    edits: [provisions(endingIn(10, 'apiserver'))],
  },
  {
    cause: 'kubernetes-certificate-expired',
    says: 'certificates of Kubernetes on node003 expired',
    platform: 'kubeadm',
    edits: [provisions(endingIn(-1, 'admin.conf'))],
  },
  {
    cause: 'kubernetes-authority-expires',
    says: 'Manual Rotation of CA Certificates',
    platform: 'kubeadm',
    edits: [provisions(endingIn(60, 'ca'))],
  },
  {
    cause: 'manifest-copied',
    says: 'mv /etc/kubernetes/manifests/api.bak /root/',
    platform: 'kubeadm',
    edits: [provisions({ manifestCopies: ['/etc/kubernetes/manifests/api.bak'] })],
  },
  {
    cause: 'restore-tool-missing',
    says: 'the image has no etcdutl',
    platform: 'kubeadm',
    edits: [provisions({ missingRestoreTool: { why: 'the image has no etcdutl', hint: 'install it' } })],
  },
  {
    cause: 'processor-short',
    says: 'etcd on node003 gets too little processor time',
    edits: [slowCommits, watched({}, {}, 'running 100\nwaiting 2500')],
  },
  {
    cause: 'disk-slow',
    says: 'the disk of node003 is too slow',
    edits: [slowCommits, watched({}, { etcd_disk_wal_fsync_duration_seconds_sum: 2.9 }, 'running 100\nwaiting 700')],
  },
];
