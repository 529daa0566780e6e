// conda-forge's kube-apiserver and kubectl, on an etcd under systemd. `scripts/packages.ts --full` installs them.

import { cp } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { hasKubernetes, kubernetesPrograms } from '../../../scripts/kubernetes.ts';
import { describeOnLab, succeeded, withLab } from '../../support/lab.ts';
import { until } from '../../support/runs.ts';
import { mustRun, newestSnapshot } from '../../support/systemd-lab.ts';

const ETCD = '/etc/ssl/etcd/ssl';
const PKI = '/etc/kubernetes/pki';
const OPTIONS = {
  'etcd-servers': [1, 2, 3].map(number => `https://10.141.0.${number}:2379`).join(','),
  'etcd-cafile': `${ETCD}/ca.pem`,
  'etcd-certfile': `${ETCD}/member-node001.pem`,
  'etcd-keyfile': `${ETCD}/member-node001-key.pem`,
  'advertise-address': '10.141.0.1',
  'tls-cert-file': `${ETCD}/member-node001.pem`,
  'tls-private-key-file': `${ETCD}/member-node001-key.pem`,
  'client-ca-file': `${ETCD}/ca.pem`,
  'service-account-key-file': `${PKI}/sa.key`,
  'service-account-signing-key-file': `${PKI}/sa.key`,
  'service-account-issuer': 'https://kubernetes.default.svc',
  'service-cluster-ip-range': '10.96.0.0/24',
  'authorization-mode': 'RBAC',
  'token-auth-file': `${PKI}/tokens`,
};
const flags = Object.entries(OPTIONS).map(([name, value]) => `--${name}=${value}`);
const UNIT = `[Service]\nExecStart=/cm/shared/kube-apiserver ${flags.join(' ')}\nRestart=always\n`;
const INSTALL = `mkdir -p ${PKI}; openssl genrsa -out ${PKI}/sa.key 2048; echo practice,admin,1,system:masters > ${PKI}/tokens
cat > /etc/systemd/system/kube-apiserver.service; systemctl daemon-reload; systemctl start kube-apiserver`;
const KUBECTL = [
  '/cm/shared/kubectl',
  '--server=https://10.141.0.1:6443',
  `--certificate-authority=${ETCD}/ca.pem`,
  '--token=practice',
];

describe.runIf(hasKubernetes() || process.env.CI === 'true')('with Kubernetes', () => {
  describeOnLab('etcd under systemd', () => {
    const lab = withLab('e2e-systemd-kube', '--platform', 'systemd', '--etcd', '3.5', '--nodes', '4', '--members', '3');
    const kubectl = (...words: string[]) => lab.must('headnode', [...KUBECTL, ...words]);
    const create = async (name: string): Promise<number> =>
      Number(await kubectl('create', 'configmap', name, '--output=jsonpath={.metadata.resourceVersion}'));
    const names = async () =>
      (await kubectl('get', 'configmaps', '--output=name')).replaceAll('configmap/', '').split('\n');
    const watchFrom = (version: number) =>
      kubectl(
        'get',
        '--raw',
        `/api/v1/namespaces/default/configmaps?watch=true&resourceVersion=${version}&timeoutSeconds=3`,
      );

    beforeAll(async () => {
      for (const path of kubernetesPrograms) await cp(path, join(lab.paths.shared, basename(path)));
      await lab.must('headnode', ['tee', '--append', '/etc/ansible/hosts'], '[kube_control_plane]\nnode001\n');
      await lab.must('node001', ['sh', '-ec', INSTALL], UNIT);
      await until(
        'Kubernetes serves',
        async () => (await lab.exec('headnode', [...KUBECTL, 'get', 'namespace', 'default'])).exitCode === 0,
        180_000,
      );
    });

    test('objects survive a replacement, after which the list of the API server is reported', async () => {
      await create('before');
      succeeded(await lab.lab('fault', 'power-off', 'node003'));
      const run = await mustRun(lab, 'replace-failed-member', '-e', 'node=node003', '-e', 'replacement=node004');
      expect(JSON.stringify(run.events)).toMatch(/--etcd-servers of the API server on node001.*10\.141\.0\.4:2379/);
      expect(await names()).toEqual(['before']);
    });

    test('after a restore, a watch from a lost version is told to list again, and then sees new objects', async () => {
      await mustRun(lab, 'snapshot');
      const snapshot = await newestSnapshot(lab, 'node002');
      const lost = await create('lost');
      for (const fault of ['wipe', 'power-on']) succeeded(await lab.lab('fault', fault, 'node003'));
      await lab.must('node002', ['sh', '-c', 'systemctl stop etcd; rm -r /var/lib/etcd/member']);
      succeeded(await lab.lab('fault', 'power-off', 'node004'));
      const inputs = ['nodes=node001,node002,node003', `snapshot=${snapshot}`, 'lost=node004'].flatMap(input => [
        '-e',
        input,
      ]);
      await mustRun(lab, 'restore-cluster', ...inputs, '--allow', 'newer-data,unseen');
      expect(await names()).toEqual(['before']);
      expect(await watchFrom(lost)).toContain('"code":410');
      const listed = JSON.parse(await kubectl('get', '--raw', '/api/v1/namespaces/default/configmaps'));
      expect(await create('after')).toBeGreaterThan(lost);
      expect(await watchFrom(listed.metadata.resourceVersion)).toMatch(/"type":"ADDED".*"name":"after"/);
    });
  });
});
