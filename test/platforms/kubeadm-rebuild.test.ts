// What a fresh node gets from the files of an off-site copy, which may be forged.
import { expect, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { configurationFor, filesFor } from '../../src/platforms/kubeadm/rebuild/new-node.ts';
import { readOldNode } from '../../src/platforms/kubeadm/rebuild/old-node.ts';
import { AUTHORITY, MEMBER } from '../support/certificates.ts';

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

/** The files of a node that has joined. `null` removes one. */
function oldNode(changes: Readonly<Record<string, string | null>> = {}) {
  const keys = [
    'sa.key',
    'ca.key',
    'etcd/ca.crt',
    'etcd/ca.key',
    'front-proxy-ca.crt',
    'front-proxy-ca.key',
    'etcd/peer.key',
  ];
  const texts = {
    ...Object.fromEntries(keys.map(name => [`/etc/kubernetes/pki/${name}`, 'key'])),
    '/etc/kubernetes/pki/ca.crt': AUTHORITY,
    '/etc/kubernetes/pki/apiserver.crt': MEMBER,
    '/etc/kubernetes/admin.conf': kubeconfig('https://api.example.com'),
    '/var/lib/kubelet/config.yaml': 'kind: KubeletConfiguration\n',
    '/etc/kubernetes/manifests/kube-apiserver.yaml': pod('kube-apiserver', 'v1.30.2', [
      '--advertise-address=10.0.0.2',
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

test("the node's own certificates, and files that no manifest names, are not installed", () => {
  const files = filesFor(oldNode({ '/root/.ssh/authorized_keys': 'forged', [`${ETCD}.~1~`]: '' }), NEW);
  expect([...files.keys()].filter(path => !/\/pki\/(sa|ca|etcd\/ca|front-proxy-ca)\./.test(path))).toEqual([
    '/etc/kubernetes/manifests/kube-apiserver.yaml',
    ETCD,
    '/srv/keys/at-rest',
  ]);
  expect(new Set([...files.values()].map(({ mode }) => mode))).toEqual(new Set([0o644]));
});

test('the member of a joined node becomes the only one, even if it was stopped when the copy was made', () => {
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
  [ETCD, '[', /its \S+etcd\.yaml cannot be read/],
  ['/etc/kubernetes/admin.conf', 'clusters: []', /its \S+admin\.conf cannot be read/],
])('a copy whose %s is %j is refused', (path, text, why) => {
  expect(() => oldNode({ [path]: text })).toThrow(why);
});
