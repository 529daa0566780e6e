// Tests which files a fresh node gets from an off-site copy, which may be forged.
import { describe, expect, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { writeAdvice } from '../../src/core/commands/advice.ts';
import {
  AUTHORITY,
  AUTHORITY_KEY,
  certificateOfHost,
  issueCertificate,
  MEMBER_KEY,
  newPrivateKey,
} from '../../src/memory-cluster/certificates.ts';
import { differencesOf } from '../../src/platforms/kubeadm/rebuild/differences.ts';
import { configurationFor, filesFor } from '../../src/platforms/kubeadm/rebuild/new-node.ts';
import { marksOf } from '../../src/platforms/kubeadm/rebuild/node-marks.ts';
import { readOldNode } from '../../src/platforms/kubeadm/rebuild/old-node.ts';
import { checkNothingServes } from '../../src/platforms/kubeadm/rebuild/still-serving.ts';

const NEW = { name: 'cp9', address: '10.0.0.9' };
const ETCD = '/etc/kubernetes/manifests/etcd.yaml';

const pod = (name: string, tag: string, flags: readonly string[]): string =>
  stringify({
    spec: {
      containers: [
        {
          image: `mirror:5000/k8s/${name}:${tag}`,
          command: [name, ...flags],
          volumeMounts: [{ name: 'keys', mountPath: '/keys' }],
        },
      ],
      volumes: [{ name: 'keys', hostPath: { path: '/srv/keys' } }],
    },
  });

const kubeconfig = (server: string): string => stringify({ clusters: [{ name: 'production', cluster: { server } }] });

const PKI = '/etc/kubernetes/pki';
const OLD_CERTIFICATE = certificateOfHost({ name: 'cp2', address: '10.0.0.2' });

function certificatesIn(directory: string): Record<string, string> {
  const authorities = ['ca', 'etcd/ca', 'front-proxy-ca'].flatMap(name => [
    [`${name}.crt`, AUTHORITY],
    [`${name}.key`, AUTHORITY_KEY],
  ]);
  const files = [...authorities, ['sa.key', 'key'], ['etcd/peer.key', 'key'], ['apiserver.crt', OLD_CERTIFICATE]];
  return Object.fromEntries(files.map(([name, text]) => [`${directory}/${name}`, text]));
}

/** The files of a node that has joined. `null` removes one. The flags of its API server name the directory `inFlags`. */
function oldNode(changes: Readonly<Record<string, string | null>> = {}, { directory = PKI, inFlags = PKI } = {}) {
  const texts = {
    ...certificatesIn(directory),
    [`${inFlags}/ca.crt`]: AUTHORITY,
    '/etc/kubernetes/admin.conf': kubeconfig('https://api.example.com'),
    '/var/lib/kubelet/config.yaml': 'kind: KubeletConfiguration\n',
    '/etc/kubernetes/manifests/kube-apiserver.yaml': pod('kube-apiserver', 'v1.30.2', [
      '--advertise-address=10.0.0.2',
      `--client-ca-file=${inFlags}/ca.crt`,
      '--encryption-provider-config=/keys/at-rest',
    ]),
    [ETCD]: pod('etcd', '3.5.16-0', [
      '--name=cp2',
      '--data-dir=/var/lib/etcd',
      '--initial-advertise-peer-urls=https://10.0.0.2:2380',
      '--initial-cluster=cp9=https://10.0.0.21:2380,cp2=https://10.0.0.2:2380',
    ]),
    '/srv/keys/at-rest': 'key',
    ...changes,
  };
  const files = Object.entries(texts).flatMap(([path, text]) =>
    text === null ? [] : [[path, { bytes: Buffer.from(text), mode: 0o6777 }] as const],
  );
  return readOldNode('the copy', new Map(files));
}

test("a rebuild installs neither the old node's own certificates nor files that no manifest names", () => {
  const files = filesFor(oldNode({ '/root/.ssh/authorized_keys': 'forged', [`${ETCD}.~1~`]: '' }), NEW);
  expect([...files.keys()].filter(path => !/\/pki\/(sa|ca|etcd\/ca|front-proxy-ca)\./.test(path))).toEqual([
    '/etc/kubernetes/manifests/kube-apiserver.yaml',
    ETCD,
    '/srv/keys/at-rest',
  ]);
  expect(new Set([...files.values()].map(({ mode }) => mode))).toEqual(new Set([0o644]));
});

test("a rebuild makes a joined node's member the only member, even if it was stopped when the copy was made", () => {
  const manifest = oldNode().files.get(ETCD)?.bytes.toString() ?? '';
  const files = filesFor(oldNode({ [ETCD]: null, '/etc/kubernetes/etcd.yaml.stopped': manifest }), NEW);
  expect(files.get(ETCD)?.bytes.toString().match(/--.*/g)).toEqual([
    '--name=cp9',
    '--data-dir=/var/lib/etcd',
    '--initial-advertise-peer-urls=https://10.0.0.9:2380',
    '--initial-cluster=cp9=https://10.0.0.9:2380',
    '--initial-cluster-state=existing',
  ]);
});

test.each([
  ['https://api.example.com', 'api.example.com:443'],
  ['https://10.0.0.2:6443', undefined],
])('if clients use %s, the controlPlaneEndpoint is %s', (server, controlPlaneEndpoint) => {
  const text = configurationFor(oldNode({ '/etc/kubernetes/admin.conf': kubeconfig(server) }), NEW);
  const cluster = parseAllDocuments(text)[1]?.toJS();
  expect(cluster).toMatchObject({ apiVersion: 'kubeadm.k8s.io/v1beta3', imageRepository: 'mirror:5000/k8s' });
  expect(cluster.controlPlaneEndpoint).toBe(controlPlaneEndpoint);
});

test.each([
  ['/etc/kubernetes/pki/ca.key', null, /it lacks \S+ca\.key/],
  ['/etc/kubernetes/pki/ca.crt', 'no certificate', /its \S+ca\.crt cannot be read/],
  ['/etc/kubernetes/pki/etcd/ca.key', MEMBER_KEY, /is not the key of etcd\/ca\.crt/],
  [ETCD, '[', /its \S+etcd\.yaml cannot be read/],
  ['/etc/kubernetes/admin.conf', 'clusters: []', /its \S+admin\.conf cannot be read/],
])('a rebuild refuses an off-site copy whose %s is %j', (path, text, why) => {
  expect(() => oldNode({ [path]: text })).toThrow(why);
});

test.each([
  ["kubespray's layout", '/etc/kubernetes/ssl', '/etc/kubernetes/ssl'],
  ['a link that was made later', '/etc/kubernetes/ssl', PKI],
  ['a directory elsewhere', '/srv/certificates', '/srv/certificates'],
])(
  'with %s, a rebuild puts the CAs into their old directory, and keeps pki as a link to it',
  (_, directory, inFlags) => {
    const old = oldNode({}, { directory, inFlags });
    const paths = [...filesFor(old, NEW).keys()];
    expect([old.links, paths.filter(path => /\.(crt|key)$/.test(path)).length]).toEqual([[PKI], 7]);
    expect(paths).toContain(`${directory}/etcd/ca.key`);
    expect(configurationFor(old, NEW)).toContain(`certificatesDir: ${directory}`);
  },
);

test('a backup of the certificates is not mistaken for their real directory', () => {
  expect(oldNode(certificatesIn(`${PKI}.bak`))).toMatchObject({ certificatesDir: PKI, links: [] });
});

test("a rebuild keeps the additional names in etcd's certificate", () => {
  const certificate = certificateOfHost({ name: 'etcd.example.com', address: '10.0.0.2' });
  const text = configurationFor(oldNode({ [`${PKI}/etcd/server.crt`]: certificate }), NEW);
  expect(parseAllDocuments(text)[1]?.toJS().etcd.local).toMatchObject({ serverCertSANs: ['etcd.example.com'] });
});

test('the plan names the files in which the new node differs', () => {
  const old = oldNode({
    '/srv/keys/at-rest': null,
    '/srv/other': '',
    '/etc/kubernetes/proxy.cfg': 'server 10.0.0.2:6443',
  });
  expect(differencesOf(old, NEW, filesFor(old, NEW)).slice(0, 3)).toEqual([
    expect.stringMatching(/the copy lacks them.*: \/srv\/keys\/at-rest$/),
    expect.stringMatching(/not installed.*: \/srv\/other$/),
    'these files still name 10.0.0.2: /etc/kubernetes/proxy.cfg',
  ]);
});

test('a rebuilt node gets the custom labels and taints of the old node', () => {
  const labels = { 'node-role.kubernetes.io/control-plane': '', 'kubernetes.io/hostname': 'cp2', rack: '7' };
  const taints = [
    { key: 'node.kubernetes.io/unreachable', effect: 'NoExecute' },
    { key: 'gpu', effect: 'NoSchedule' },
  ];
  expect(marksOf({ metadata: { labels }, spec: { taints } })).toEqual({
    labels: ['node-role.kubernetes.io/control-plane=', 'rack=7'],
    taints: ['gpu=:NoSchedule'],
  });
});

describe('before a rebuild', () => {
  const members = [
    { id: '3', name: 'cp3', role: 'voter', peerUrls: ['https://10.0.0.3:2380'], clientUrls: [] },
  ] as const;
  const OWN = certificateOfHost(NEW);
  const FOREIGN = issueCertificate({ commonName: 'other', names: ['other'], fromMs: 0, toMs: 1 }, newPrivateKey());

  /** Checks on a scripted node that gets this certificate at one address, and no answer at any other. */
  function check(address: string, certificate: string, { isBegun = false, code = 0 } = {}): Promise<void> {
    const host = {
      name: NEW.name,
      readFile: async () => Buffer.from(OWN),
      read: async ({ argv }: { argv: readonly string[] }) => ({
        code,
        stdout: argv.includes(address) ? certificate : '',
        stderr: '',
        durationMs: 0,
      }),
    };
    return checkNothingServes(host, oldNode(), { members, isBegun });
  }

  test.each(['api.example.com:443', '10.0.0.2:2380', '10.0.0.3:2380', '10.0.0.3:6443'])(
    'the old cluster must not serve at %s',
    async address => {
      await expect(check(address, OLD_CERTIFICATE)).rejects.toThrow(`cp9 still reaches it at ${address}`);
    },
  );

  test('another cluster may have the address, and so may the node itself after an interruption', async () => {
    await expect(check('10.0.0.2:2380', FOREIGN)).resolves.toBeUndefined();
    await expect(check('api.example.com:443', OWN, { isBegun: true })).resolves.toBeUndefined();
  });

  test('a check that cannot be made does not count as passed', async () => {
    await expect(check('', '', { code: 127 })).rejects.toThrow(/cannot check/);
  });
});

test.each([
  ['offsite:etcd/etcd-1.tar.gz.age', ['quorate snapshots --remote offsite:etcd/']],
  ['offsite:etcd-1.tar.gz.age', ['quorate snapshots --remote offsite:']],
  ['/root/etcd-1.tar.gz.age', []],
])('the refusal of %s, which has no files, offers %j', async (copy, commands) => {
  const failure = await Promise.resolve()
    .then(() => readOldNode(copy, new Map()))
    .catch(error => error);
  expect(writeAdvice(failure).choices.map(({ command }) => command)).toEqual(commands);
});
