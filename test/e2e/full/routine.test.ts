// The routine changes with real programs: an etcd under systemd, and conda-forge's kube-apiserver and kubectl.
import { cp } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { hasKubernetes, kubernetesPrograms } from '../../../scripts/kubernetes.ts';
import { describeOnLab, withLab } from '../../support/lab.ts';
import { runPlaybook, until } from '../../support/runs.ts';
import { mustRun, whileWriting } from '../../support/systemd-lab.ts';

const ETCD = '/etc/ssl/etcd/ssl';
const PKI = '/etc/kubernetes/pki';
const OPTIONS = {
  'etcd-servers': [1, 2, 3].map(number => `https://10.141.0.${number}:2379`).join(','),
  'etcd-cafile': `${ETCD}/ca.pem`,
  'etcd-certfile': `${PKI}/etcd-client.crt`,
  'etcd-keyfile': `${PKI}/etcd-client.key`,
  'advertise-address': '10.141.255.254',
  'tls-cert-file': `${PKI}/own.crt`,
  'tls-private-key-file': `${PKI}/own.key`,
  'client-ca-file': `${PKI}/own.crt`,
  'service-account-key-file': `${PKI}/own.key`,
  'service-account-signing-key-file': `${PKI}/own.key`,
  'service-account-issuer': 'https://kubernetes.default.svc',
  'service-cluster-ip-range': '10.96.0.0/24',
  'authorization-mode': 'RBAC',
  'token-auth-file': `${PKI}/tokens`,
};
const flags = Object.entries(OPTIONS).map(([name, value]) => `--${name}=${value}`);
const UNIT = `[Service]\nExecStart=/cm/shared/kube-apiserver ${flags.join(' ')}\nRestart=always\n`;
const INSTALL = `mkdir -p ${PKI}; cd ${PKI}; echo practice,admin,1,system:masters > tokens
openssl req -x509 -newkey rsa:2048 -nodes -keyout own.key -out own.crt -subj /CN=kubernetes -addext subjectAltName=IP:10.141.255.254
openssl req -x509 -newkey rsa:2048 -nodes -keyout etcd-client.key -out etcd-client.crt -subj /O=system:masters/CN=api -days 400 \\
  -CA ${ETCD}/ca.pem -CAkey ${ETCD}/ca-key.pem -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=clientAuth
printf '[kube_control_plane]\\nheadnode1 ansible_connection=local\\n' >> /etc/ansible/hosts
cat > /etc/systemd/system/kube-apiserver.service; systemctl daemon-reload; systemctl start kube-apiserver`;
const KUBECTL = [
  '/cm/shared/kubectl',
  '--server=https://10.141.255.254:6443',
  `--certificate-authority=${PKI}/own.crt`,
  '--token=practice',
];
const QUICK = ['-e', 'stable_for=1'];

describe.runIf(hasKubernetes() || process.env.CI === 'true')('with Kubernetes', () => {
  describeOnLab('routine changes under systemd', () => {
    const lab = withLab('e2e-routine', '--platform', 'systemd', '--etcd', '3.5', '--nodes', '4', '--members', '3');
    const create = (name: string) => lab.must('headnode', [...KUBECTL, 'create', 'configmap', name]);
    const options = (text: string) => ['set-options', ...QUICK, '-e', `{options: {${text}}}`];

    beforeAll(async () => {
      for (const path of kubernetesPrograms) await cp(path, join(lab.paths.shared, basename(path)));
      await lab.must('headnode', ['sh', '-ec', INSTALL], UNIT);
      const serves = async () =>
        (await lab.exec('headnode', [...KUBECTL, 'get', 'namespace', 'default'])).exitCode === 0;
      await until('Kubernetes serves', serves, 180_000);
    });

    test('a wrong option is refused or taken back, and members reboot, while a client writes', async () => {
      const before = await lab.must('node001', ['cat', '/etc/etcd.env']);
      await whileWriting(lab, async () => {
        expect((await runPlaybook(lab, options('snapshot-cuont: 5'))).said).toContain('did you mean snapshot-count?');
        expect((await runPlaybook(lab, options('log-level: loud'))).said).toContain(
          'would not start with these options',
        );
        const clash = await runPlaybook(lab, options('listen-metrics-urls: "http://127.0.0.1:2379"'));
        expect(clash.said).toContain('need the same port');
        // sshd has this port, which only the restart shows.
        const failed = await runPlaybook(lab, options('listen-metrics-urls: "http://127.0.0.1:22"'));
        expect(failed.events.at(-1)).toMatchObject({
          outcome: 'failed',
          undo: { done: [expect.any(String)], left: [] },
        });
        await mustRun(lab, 'rolling-restart', ...QUICK, '-e', 'reboot=true');
      });
      expect(await lab.must('node001', ['cat', '/etc/etcd.env'])).toBe(before);
    });

    test('after a new authority, kubectl works and a certificate of the old one is rejected', async () => {
      const health = [
        'etcdctl',
        '--endpoints=https://10.141.0.1:2379',
        `--cacert=${ETCD}/ca.pem`,
        'endpoint',
        'health',
      ];
      const accepts = async (stem: string) =>
        (await lab.exec('headnode', [...health, `--cert=${stem}.crt`, `--key=${stem}.key`])).exitCode === 0;
      await lab.must('headnode', ['cp', '-r', PKI, '/root/old']);
      await mustRun(lab, 'rotate-authority', ...QUICK);
      await create('both');
      expect(await accepts('/root/old/etcd-client')).toBe(true);
      await whileWriting(lab, () => mustRun(lab, 'rotate-authority', ...QUICK, '-e', 'drop_old=true'));
      await create('new');
      expect([await accepts('/root/old/etcd-client'), await accepts(`${PKI}/etcd-client`)]).toEqual([false, true]);
      const shown = [
        'openssl',
        'x509',
        '-in',
        `${PKI}/etcd-client.crt`,
        '-noout',
        '-subject',
        '-ext',
        'extendedKeyUsage',
      ];
      expect(await lab.must('headnode', shown)).toMatch(
        /O = system:masters, CN = api\n.*\n +TLS Web Client Authentication$/,
      );
    });

    test('the API server uses a renewed certificate without a restart', async () => {
      const expire = `cd ${PKI}; openssl req -new -key etcd-client.key -subj /CN=api |
openssl x509 -req -CA ${ETCD}/ca.pem -CAkey ${ETCD}/ca-key.pem -days -1 -out etcd-client.crt`;
      await lab.must('headnode', ['sh', '-ec', expire]);
      await mustRun(lab, 'renew-certificate', ...QUICK);
      await mustRun(lab, 'rolling-restart', ...QUICK);
      await lab.must('headnode', ['openssl', 'x509', '-in', `${PKI}/etcd-client.crt`, '-checkend', '86400']);
      await create('renewed');
    });
  });
});
