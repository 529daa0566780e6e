// The members' keys belong to root, and etcd reads them through an ACL. Plain etcdctl and openssl judge the result.
import { beforeAll, expect, test } from 'vitest';
import { describeOnLab, withLab } from '../../support/lab.ts';
import { runPlaybook } from '../../support/runs.ts';
import { etcdctlAt, mustRun } from '../../support/systemd-lab.ts';

const NODES = ['node001', 'node002', 'node003'];
const SSL = '/etc/ssl/etcd/ssl';
const QUICK = ['-e', 'stable_for=1'];

describeOnLab('keys that etcd reads through an ACL', () => {
  const lab = withLab('e2e-acl', '--platform', 'systemd', '--etcd', '3.5', '--nodes', '3', '--members', '3');
  const sh = (host: string, script: string) => lab.must(host, ['sh', '-ec', script]);
  const accessOn = (node: string) =>
    sh(
      node,
      `getfacl -p ${SSL}/member-${node}-key.pem; getfattr -d ${SSL}/member-${node}-key.pem; stat -c %N ${SSL}/*.pem`,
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
        `cd ${SSL}; mv member-${node}-key.pem real.key; ln -s real.key member-${node}-key.pem
        chown root: real.key; chmod 600 real.key; setfacl -m u:etcd:r real.key; setfattr -n user.site -v kept real.key`,
      );
  });

  test('a key that etcd cannot read stops the rotation at its member, and everything is taken back', async () => {
    const state = async () => [await sh('node002', `cat ${SSL}/ca.pem`), await presented('node002', 2379)];
    const before = await state();
    // This service takes the ACL from every new key, as a hardening script might.
    const strip = `old=$(cksum < real.key); until [ "$(cksum < real.key)" != "$old" ]; do sleep 0.1; done; chmod g= real.key
      until [ "$(cksum < real.key)" = "$old" ]; do sleep 0.1; done; chmod g=r real.key`;
    await lab.must('node002', ['systemd-run', `--working-directory=${SSL}`, 'sh', '-c', strip.replaceAll('$', '$$$$')]);
    const run = await runPlaybook(lab, ['rotate-authority', ...QUICK]);
    expect(run, run.said).toMatchObject({ exitCode: 6, said: expect.stringContaining('member-harmed') });
    expect(await state()).toEqual(before);
    for (const node of NODES) await etcdctlAt(lab, node, 'put', 'after-undo', node);
  });

  test('after a rotation, every member accepts new connections with a certificate of the new authority', async () => {
    const before = await Promise.all(NODES.map(accessOn));
    await mustRun(lab, 'rotate-authority', ...QUICK);
    expect(await Promise.all(NODES.map(accessOn))).toEqual(before);
    for (const node of NODES) {
      await etcdctlAt(lab, node, 'put', 'after-rotation', node);
      for (const port of [2379, 2380]) expect(await presented(node, port)).toMatch(/^issuer=CN ?= ?etcd-ca-\d{14}$/m);
    }
  });
});
