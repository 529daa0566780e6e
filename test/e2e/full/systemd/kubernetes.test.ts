// Certificates and a restore on an etcd under systemd, with conda-forge's kube-apiserver and kubectl as its clients. The members'
// keys belong to root, and etcd reads them through an ACL.

import { cp } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { kubernetesPrograms } from '../../../../scripts/kubernetes.ts';
import { withChain } from '../../../support/chain.ts';
import { describeWithKubernetes } from '../../../support/kubeadm-lab.ts';
import { inputs, runPlaybook, until } from '../../../support/runs.ts';
import { etcdctlAt, mustRun, newestSnapshot, whileWriting } from '../../../support/systemd-lab.ts';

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
const NODES = ['node001', 'node002', 'node003'];

describeWithKubernetes('etcd under systemd', () => {
  const lab = withChain('e2e-routine', '--platform', 'systemd', '--etcd', '3.5', '--nodes', '3', '--members', '3');
  const kubectl = (...words: string[]) => lab.must('headnode', [...KUBECTL, ...words]);
  const create = async (name: string): Promise<number> =>
    Number(await kubectl('create', 'configmap', name, '--output=jsonpath={.metadata.resourceVersion}'));
  const watchFrom = (version: number) =>
    kubectl(
      'get',
      '--raw',
      `/api/v1/namespaces/default/configmaps?watch=true&resourceVersion=${version}&timeoutSeconds=3`,
    );
  const sh = (host: string, script: string) => lab.must(host, ['sh', '-ec', script]);
  const accessOn = (node: string) =>
    sh(
      node,
      `getfacl -p ${ETCD}/member-${node}-key.pem; getfattr -d ${ETCD}/member-${node}-key.pem; stat -c %N ${ETCD}/*.pem`,
    );
  const presented = (node: string, port: number) =>
    sh(
      'headnode',
      `openssl s_client -connect ${node}:${port} < /dev/null 2> /dev/null | openssl x509 -noout -issuer -fingerprint`,
    );

  beforeAll(async () => {
    for (const node of NODES)
      await sh(
        node,
        `cd ${ETCD}; mv member-${node}-key.pem real.key; ln -s real.key member-${node}-key.pem
        chown root: real.key; chmod 600 real.key; setfacl -m u:etcd:r real.key; setfattr -n user.site -v kept real.key`,
      );
    for (const path of kubernetesPrograms) await cp(path, join(lab.paths.shared, basename(path)));
    await lab.must('headnode', ['sh', '-ec', INSTALL], UNIT);
    const serves = async () => (await lab.exec('headnode', [...KUBECTL, 'get', 'namespace', 'default'])).exitCode === 0;
    await until('Kubernetes serves', serves, 180_000);
  });

  test('a key that etcd cannot read stops the rotation at its member, and everything is taken back', async () => {
    const state = async () => [await sh('node002', `cat ${ETCD}/ca.pem`), await presented('node002', 2379)];
    const before = await state();
    // This service takes the ACL from every new key, as a hardening script might.
    const strip = `old=$(cksum < real.key); until [ "$(cksum < real.key)" != "$old" ]; do sleep 0.1; done; chmod g= real.key
      until [ "$(cksum < real.key)" = "$old" ]; do sleep 0.1; done; chmod g=r real.key`;
    await lab.must('node002', [
      'systemd-run',
      `--working-directory=${ETCD}`,
      'sh',
      '-c',
      strip.replaceAll('$', '$$$$'),
    ]);
    const run = await runPlaybook(lab, ['rotate-authority']);
    expect(run, run.said).toMatchObject({ exitCode: 6, said: expect.stringContaining('member-harmed') });
    expect(await state()).toEqual(before);
    for (const node of NODES) await etcdctlAt(lab, node, 'put', 'after-undo', node);
  });

  test('after a new authority, kubectl works and a certificate of the old one is rejected', async () => {
    const health = ['etcdctl', '--endpoints=https://10.141.0.1:2379', `--cacert=${ETCD}/ca.pem`, 'endpoint', 'health'];
    const accepts = async (stem: string) =>
      (await lab.exec('headnode', [...health, `--cert=${stem}.crt`, `--key=${stem}.key`])).exitCode === 0;
    await lab.must('headnode', ['cp', '-r', PKI, '/root/old']);
    const access = await Promise.all(NODES.map(accessOn));
    await mustRun(lab, 'rotate-authority');
    expect(await Promise.all(NODES.map(accessOn))).toEqual(access);
    for (const node of NODES)
      for (const port of [2379, 2380]) expect(await presented(node, port)).toMatch(/^issuer=CN ?= ?etcd-ca-\d{14}$/m);
    await create('both');
    expect(await accepts('/root/old/etcd-client')).toBe(true);
    await whileWriting(lab, () => mustRun(lab, 'rotate-authority', '-e', 'drop_old=true'));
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

  test('the API server uses a renewed certificate after the members have rebooted', async () => {
    const expire = `cd ${PKI}; openssl req -new -key etcd-client.key -subj /CN=api |
openssl x509 -req -CA ${ETCD}/ca.pem -CAkey ${ETCD}/ca-key.pem -days -1 -out etcd-client.crt`;
    await lab.must('headnode', ['sh', '-ec', expire]);
    await mustRun(lab, 'renew-certificate');
    await mustRun(lab, 'rolling-restart', '-e', 'reboot=true');
    await lab.must('headnode', ['openssl', 'x509', '-in', `${PKI}/etcd-client.crt`, '-checkend', '86400']);
    await create('renewed');
  });

  test('after a restore, a watch from a lost version is told to list again, and then sees new objects', async () => {
    await mustRun(lab, 'snapshot');
    const snapshot = await newestSnapshot(lab, 'node002');
    const lost = await create('lost');
    const given = inputs(`nodes=${NODES}`, `snapshot=${snapshot}`, 'despite_quorum=true');
    await mustRun(lab, 'restore-cluster', ...given, '--allow', 'newer-data,quorum-lost');
    expect(await kubectl('get', 'configmaps', '--output=name')).toBe(
      'configmap/both\nconfigmap/new\nconfigmap/renewed',
    );
    expect(await watchFrom(lost)).toContain('"code":410');
    const listed = JSON.parse(await kubectl('get', '--raw', '/api/v1/namespaces/default/configmaps'));
    expect(await create('after')).toBeGreaterThan(lost);
    expect(await watchFrom(listed.metadata.resourceVersion)).toMatch(/"type":"ADDED".*"name":"after"/);
  });
});
