import { expect, test } from 'vitest';
import { parsePod } from '../../src/platforms/kubeadm/manifest.ts';

const MANIFEST = `
spec:
  containers:
  - command: [etcd, --data-dir=/var/lib/etcd, --cert-file=/pki/server.crt, --listen-metrics-urls=http://127.0.0.1:2381]
    ports: [{ name: probe, containerPort: 2381 }]
    livenessProbe: { httpGet: { host: 127.0.0.1, port: probe, scheme: HTTP } }
    volumeMounts: [{ name: data, mountPath: /var/lib/etcd }, { name: pki, mountPath: /pki/ }]
  volumes: [{ name: data, hostPath: { path: /srv } }, { name: pki, hostPath: { path: /pki } }]
`;

const defectAfter = (before: string, after: string): string | undefined =>
  parsePod({ path: 'etcd.yaml', text: MANIFEST.replace(before, after) })?.defect;

test.each([
  ['=/var/lib/etcd', '=/var/lib/etcd-restored', '--data-dir=/var/lib/etcd-restored is outside the volumes'],
  ['[etcd, ', '[', 'the command begins with a flag'],
  ['=/pki', '=/ssl', '--cert-file=/ssl/server.crt is outside the volumes'],
  ['//127.0.0.1', '//10.0.0.1', 'asks http://127.0.0.1:2381, while etcd listens at http://10.0.0.1:2381'],
  ['port: probe', 'port: 2382', 'asks http://127.0.0.1:2382'],
  ['HTTP', 'HTTPS', 'asks https://127.0.0.1:2381'],
  ['port: probe', 'port: probe, path: /healthz', 'asks for /healthz, which etcd does not serve'],
  ['hostPath: { path: /srv }', 'emptyDir: {}', 'the volume data, which holds the data, is not a hostPath'],
  ['name: data,', 'name: data, readOnly: true,', 'is mounted with readOnly: true'],
])("changing %s to %s in etcd's pod manifest is reported as a defect", (before, after, defect) => {
  expect(defectAfter(before, after)).toContain(defect);
});

test.each([
  ['=/var/lib/etcd', '=/var/lib/etcd/restored'],
  ['//127.0.0.1', '//0.0.0.0'],
  ['//127.0.0.1', '//localhost'],
  [':2381', ':$(PORT)'],
  ['port: probe', 'port: 2381'],
  ['port: probe', 'port: probe, path: "/health?serializable=true"'],
  ['name: pki,', 'name: pki, readOnly: true,'],
])("changing %s to %s in etcd's pod manifest is not reported", (before, after) => {
  expect(defectAfter(before, after)).toBeUndefined();
});

test('the data of a volume with a subPath are below its directory on the host', () => {
  const pod = parsePod({ path: 'etcd.yaml', text: MANIFEST.replace('name: data,', 'name: data, subPath: etcd,') });
  expect(pod?.mounts).toContainEqual({ inContainer: '/var/lib/etcd', onHost: '/srv/etcd' });
});

test('every field of the pod can be compared, except for the values of variables', () => {
  const text = `${MANIFEST.replace('    ports:', '    env: [{ name: TOKEN, value: secret }]\n    ports:')}  nodeSelector: { disk: ssd }`;
  const properties = Object.fromEntries(parsePod({ path: 'etcd.yaml', text })?.properties ?? []);
  expect(properties).toMatchObject({
    'nodeSelector.disk': 'ssd',
    'env.TOKEN': 'set',
    'volume:hostPath.path:/var/lib/etcd': '/srv',
  });
  expect(JSON.stringify(properties)).not.toContain('secret');
});

test.each([
  [', --client-cert-auth=true', true],
  ['', false],
])('with the flags "%s", a probe over HTTPS lacks a certificate: %s', (flags, isDefect) => {
  const text = MANIFEST.replace('http://127.0.0.1:2381', `https://127.0.0.1:2381${flags}`).replace('HTTP', 'HTTPS');
  expect(parsePod({ path: 'etcd.yaml', text })?.defect?.includes('demands a certificate') ?? false).toBe(isDefect);
});
