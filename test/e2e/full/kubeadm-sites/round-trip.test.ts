// What comes back from a backup is what went in, on a real control plane with encryption at rest and kubespray's layout.
import { randomBytes } from 'node:crypto';
import fc from 'fast-check';
import { beforeAll, expect, test } from 'vitest';
import { AWKWARD_TEXTS, awkwardText } from '../../../support/awkward-texts.ts';
import { withChain } from '../../../support/chain.ts';
import { describeWithKubernetes, untilApiServerIsReady } from '../../../support/kubeadm-lab.ts';
import { succeeded } from '../../../support/lab.ts';
import { written } from '../../../support/manual.ts';
import { encryptAtRest, installAgeAndRclone, useFolderAsRemote } from '../../../support/offsite.ts';
import { until } from '../../../support/runs.ts';

/** kubespray keeps the certificates in `ssl`, names that folder in the manifests, and makes `pki` a link to it. */
const AS_KUBESPRAY = `cd /etc/kubernetes
mv pki ssl && ln -s /etc/kubernetes/ssl pki
for manifest in manifests/*.yaml; do sed s,/etc/kubernetes/pki,/etc/kubernetes/ssl,g "$manifest" > /root/edited; mv /root/edited "$manifest"; done`;

const SECRET_COUNT = 72;
const SECRET_BYTES = 700_000;
const COPY = '-e snapshot=offsite:etcd -e offsite_key=etcd-offsite.key';

const inShop = (kind: string, name: string, fields: object): string =>
  JSON.stringify({ apiVersion: 'v1', kind, metadata: { name, namespace: 'shop' }, ...fields });

describeWithKubernetes("a round trip through a backup, with kubespray's layout", () => {
  const lab = withChain('e2e-round-trip', '--platform', 'kubeadm', '--nodes', '2', '--members', '1');
  const shell = (commands: string) => ['bash', '--login', '-ec', `set -o pipefail; cd /root\n${commands}`];
  const type = (commands: string, input?: string) => lab.must('headnode', shell(commands), input);
  const attempt = (commands: string) => lab.exec('headnode', shell(commands));
  const takeScheduled = () => lab.exec('node001', ['systemctl', 'start', 'etcd-snapshot-etcd']);
  const marksOf = (node: string) =>
    type(`kubectl get node ${node} -o jsonpath='{.metadata.labels.rack} {.spec.taints[?(@.key=="team")].value}'`);
  let original: string;

  /** Prints a checksum of each object in the namespace, without the fields that every new object gets anew. */
  const checksums = () =>
    type(`kubectl get configmaps,secrets -n shop -o jsonpath='{range .items[*]}{.metadata.name} {.metadata.labels} {.metadata.annotations} {.type} {.data}{"\\n"}{end}' |
      split --lines=1 --filter=sha256sum`);

  beforeAll(async () => {
    await installAgeAndRclone(lab, ['headnode', 'node001']);
    await useFolderAsRemote(lab);
    await lab.must('node001', ['sh', '-ec', AS_KUBESPRAY]);
    await encryptAtRest(lab, 'node001');
    await type(
      'kubectl label node node001 rack=7; kubectl taint node node001 team=shop:PreferNoSchedule; kubectl create namespace shop',
    );
    const texts = [...AWKWARD_TEXTS, ...fc.sample(awkwardText, 500)];
    const maps = [0, 1, 2].map(n =>
      inShop('ConfigMap', `texts-${n}`, { data: { ...texts.filter((_, i) => i % 3 === n) } }),
    );
    const secrets = Array.from({ length: SECRET_COUNT }, (_, n) =>
      inShop('Secret', `release-${n}`, { data: { release: randomBytes(SECRET_BYTES).toString('base64') } }),
    );
    await type('kubectl create -f -', [...maps, ...secrets].join('\n'));
    await type('kubectl wait --for=create --timeout=300s -n shop configmap/kube-root-ca.crt');
    original = await checksums();
    expect(original.trim().split('\n')).toHaveLength(SECRET_COUNT + 4);
  }, 1_200_000);

  test('the service sends the first copy, and test-restore finds that a control plane can be rebuilt from it', async () => {
    await type(await written('backups', 'age-keygen'));
    expect(await lab.must('node001', ['journalctl', '--unit=etcd-snapshot-etcd'])).toContain('is its copy');
    expect(await type(`quorate run test-restore ${COPY}`)).toMatch(
      /was\s+taken\s+at\s+20.*\d+\s+keys\s+at\s+revision/s,
    );
  });

  test('a namespace that was being deleted is not exported as if it were whole', async () => {
    await type(`kubectl patch configmap texts-0 -n shop -p '{"metadata":{"finalizers":["example.com/operator"]}}'
      kubectl delete namespace shop --wait=false`);
    await until(
      'the Secrets are gone',
      async () => (await type('kubectl get secrets -n shop -o name')) === '',
      300_000,
    );
    await type('quorate run snapshot -e backup_dir=/var/backups/late');
    const late = await attempt(
      'quorate run export-objects -e namespace=shop -e dest=late -e backup_dir=/var/backups/late',
    );
    expect(late).toMatchObject({ exitCode: 4, stdout: expect.stringMatching(/already\s+being\s+deleted/) });
    expect(late.stdout).toMatch(/the\s+finalizer\s+example.com\/operator/);
    await type(`kubectl patch configmap texts-0 -n shop -p '{"metadata":{"finalizers":null}}'
      kubectl wait --for=delete --timeout=300s namespace/shop`);
  });

  test('every object of a namespace of 50 MB comes back as it was', async () => {
    await type(await written('getting-data-back', 'export-objects -e'));
    await type('kubectl wait --for=create --timeout=300s -n shop configmap/kube-root-ca.crt');
    expect(await checksums()).toBe(original);
    const one = await type(
      'quorate run export-objects -e namespace=shop -e kinds=secrets -e names=release-7 -e dest=one',
    );
    expect(one).toMatch(/has\s+1\s+objects/);
  });

  test('a rebuild is refused while the old control plane serves, even if the inventory does not list it', async () => {
    await type("printf '[kube_control_plane]\\nnode002\\n' > drill.ini");
    const refused = await attempt(`quorate run rebuild-control-plane -i drill.ini -e node=node002 ${COPY} --yes`);
    expect(refused).toMatchObject({ exitCode: 4, stdout: expect.stringMatching(/still\s+reaches\s+it/) });
  });

  test('a rebuild passes over the later copy of the emptied cluster, and the node is like the old one', async () => {
    await lab.must('node001', ['mv', '/var/lib/etcd/member', '/root/member']);
    succeeded(await lab.lab('fault', 'kill-etcd', 'node001'));
    const hasData = async () => (await lab.exec('node001', ['test', '-d', '/var/lib/etcd/member'])).exitCode === 0;
    await until(
      'the empty member is copied',
      async () => (await hasData()) && (await takeScheduled()).exitCode === 0,
      300_000,
    );
    for (const fault of ['wipe', 'power-on']) succeeded(await lab.lab('fault', fault, 'node001'));

    const said = await type(`${await written('getting-data-back', 'rebuild-control-plane -e')} --yes`);
    expect(said).toMatch(
      /\d+\s+keys\s+at\s+revision.*passed\s+over,\s+because\s+the\s+cluster\s+had\s+started\s+empty/s,
    );
    await untilApiServerIsReady(lab, 'node002');
    expect(await checksums()).toBe(original);
    expect((await lab.must('node002', ['readlink', '/etc/kubernetes/pki'])).trim()).toBe('/etc/kubernetes/ssl');
    expect(await marksOf('node002')).toBe('7 shop');
  });

  test('the rebuilt cluster counts as the same one', async () => {
    await installAgeAndRclone(lab, ['node002']);
    await type((await written('backups', 'age-keygen')).replace(/^age-keygen -o.*\n/, ''));
    expect(await type(`quorate run test-restore ${COPY}`)).toMatch(/-node002\.tar\.gz\.age\s+can\s+be\s+restored/);
  });
});
