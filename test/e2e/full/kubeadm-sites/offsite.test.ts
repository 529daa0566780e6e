// The manual's ways back from a deleted namespace and from nothing, on a real control plane with encryption at rest,
// kubespray's layout and an S3 server. What comes back must be what went in.

import { randomBytes, randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import * as fc from 'fast-check';
import { beforeAll, expect, test } from 'vitest';
import { parseDocument } from 'yaml';
import type { Inspection } from '../../../../src/cli/snapshots/render-contents.ts';
import { MANIFEST } from '../../../../src/host/scripts/find-api-server.ts';
import { AWKWARD_TEXTS, awkwardText } from '../../../support/awkward-texts.ts';
import { withChain } from '../../../support/chain.ts';
import { describeWithKubernetes, untilApiServerIsReady } from '../../../support/kubeadm-lab.ts';
import { succeeded } from '../../../support/lab.ts';
import { commandsInManual } from '../../../support/manual.ts';
import { encryptAtRest, installAgeAndRclone, useS3AsRemote } from '../../../support/offsite.ts';
import { until } from '../../../support/runs.ts';
import { etcdctlAt, votersAt } from '../../../support/systemd-lab.ts';

const NODES = ['node001', 'node002'];
const PASSWORD = "kubectl get secret database -n shop -o jsonpath='{.data.password}' | base64 -d";
const LEFTOVERS =
  'ls -d /var/tmp/quorate-* /dev/shm/tmp.* 2> /dev/null; grep -lsx "scratch-.*" /proc/[0-9]*/comm; true';

/**
 * kubespray keeps the certificates in `ssl`, names that folder in the manifests, and makes `pki` a link to it. A kubelet
 * that `kubeadm init` has just restarted can take minutes to follow an edit, so it is stopped meanwhile.
 */
const AS_KUBESPRAY = `cd /etc/kubernetes
systemctl stop kubelet
mv pki ssl && ln -s /etc/kubernetes/ssl pki
for manifest in manifests/*.yaml; do sed s,/etc/kubernetes/pki,/etc/kubernetes/ssl,g "$manifest" > /root/edited; mv /root/edited "$manifest"; done
systemctl start kubelet`;

const SECRET_COUNT = 72;
const SECRET_BYTES = 700_000;
const COPY = '-e snapshot=offsite:etcd -e offsite_key=etcd-offsite.key';

const inShop = (kind: string, name: string, fields: object): string =>
  JSON.stringify({ apiVersion: 'v1', kind, metadata: { name, namespace: 'shop' }, ...fields });

describeWithKubernetes('parts of a snapshot, and copies off the site, under kubeadm', () => {
  const lab = withChain('e2e-kubeadm-offsite', '--platform', 'kubeadm', '--nodes', '2', '--members', '1');
  const shell = (commands: string) => ['bash', '--login', '-ec', `set -o pipefail; cd /root\n${commands}`];
  const type = (commands: string, input?: string) => lab.must('headnode', shell(commands), input);
  const attempt = (commands: string) => lab.exec('headnode', shell(commands));
  const succeeds = async (commands: string) => (await attempt(commands)).exitCode === 0;
  const leftovers = async () =>
    (await Promise.all(['headnode', 'node001'].map(host => lab.must(host, ['sh', '-c', LEFTOVERS])))).join('');
  const takeScheduled = () => lab.exec('node001', ['systemctl', 'start', 'etcd-snapshot-etcd']);
  const marksOf = (node: string) =>
    type(`kubectl get node ${node} -o jsonpath='{.metadata.labels.rack} {.spec.taints[?(@.key=="team")].value}'`);
  let original: string;

  /** Prints a checksum of each object in the namespace, without the fields that every new object gets anew. */
  const checksums = () =>
    type(`kubectl get configmaps,secrets -n shop -o jsonpath='{range .items[*]}{.metadata.name} {.metadata.labels} {.metadata.annotations} {.type} {.data}{"\\n"}{end}' |
      split --lines=1 --filter=sha256sum`);

  /** Adds awkward texts and 50 MB of Secrets to the namespace. */
  async function fillShop(): Promise<void> {
    const texts = [...AWKWARD_TEXTS, ...(await fc.sample(awkwardText, 500))];
    const maps = [0, 1, 2].map(n =>
      inShop('ConfigMap', `texts-${n}`, { data: { ...texts.filter((_, i) => i % 3 === n) } }),
    );
    const secrets = Array.from({ length: SECRET_COUNT }, (_, n) =>
      inShop('Secret', `release-${n}`, { data: { release: randomBytes(SECRET_BYTES).toString('base64') } }),
    );
    await type('kubectl create -f -', [...maps, ...secrets].join('\n'));
    await type('kubectl wait --for=create --timeout=300s -n shop configmap/kube-root-ca.crt');
  }

  /** Creates a custom resource that belongs to the deployment with this UID. */
  async function createWidget(name: string, uid: string): Promise<void> {
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid }];
    const metadata = { name, namespace: 'shop', ownerReferences };
    await type(
      'kubectl create -f -',
      JSON.stringify({ apiVersion: 'example.com/v1', kind: 'Widget', metadata, spec: { answer: 'no' } }),
    );
  }

  /** The old API server can be ready on the old etcd, so this first waits for the processes with the new paths. */
  async function adoptKubesprayLayout(): Promise<void> {
    await lab.must('node001', ['sh', '-ec', AS_KUBESPRAY]);
    for (const program of ['etcd', 'kube-apiserver']) {
      const runs = async () => (await lab.exec('node001', ['pgrep', '-f', `^${program} .*/ssl/`])).exitCode === 0;
      await until(`${program} runs with the edited manifest`, runs, 300_000);
    }
    await untilApiServerIsReady(lab, 'node001');
  }

  beforeAll(async () => {
    await installAgeAndRclone(lab, ['headnode', 'node001']);
    await adoptKubesprayLayout();
    await Promise.all([encryptAtRest(lab, 'node001'), useS3AsRemote(lab)]);
    await type('kubectl create -f -', await readFile(new URL('objects.yaml', import.meta.url), 'utf8'));
    await type('kubectl wait --for=condition=Established crd/widgets.example.com');
    await type('kubectl wait --for=jsonpath={.status.phase}=Bound --timeout=300s -n shop pvc/data');
    const uid = await type("kubectl get deployment web -n shop -o jsonpath='{.metadata.uid}'");
    await createWidget('blue', uid);
    await type('kubectl label node node001 rack=7; kubectl taint node node001 team=shop:PreferNoSchedule');
    await fillShop();
    original = await checksums();
    expect(original.trim().split('\n')).toHaveLength(SECRET_COUNT + 5);
  }, 1_200_000);

  test('the schedule sends a copy to S3, which restores and has the key of its Secrets', async () => {
    await type(await commandsInManual('backups', 'age-keygen'));
    expect(await lab.must('node001', ['journalctl', '--unit=etcd-snapshot-etcd'])).toContain('is its copy');
    const said = await type(await commandsInManual('backups', 'snapshots --remote'));
    expect(said).toMatch(/was\s+taken\s+at\s+20.*\d+\s+keys\s+at\s+revision/s);
    expect(said).toMatch(/offsite:etcd\/etcd-etcd-\d{14}-node001\.tar\.gz\.age .* snapshot, files/);
    expect(said).toMatch(/can be restored.*aescbc\s+first,\s+which\s+the\s+copy\s+names/s);
    expect(await type('quorate snapshots')).toMatch(/\/var\/backups\/etcd.*offsite:etcd\//s);
    expect(await lab.must('node001', ['ls', '/var/backups/etcd'])).toMatch(/^(etcd-etcd-\d{14}(\.history)?\n?)+$/);
    expect(await leftovers()).toBe('');
  });

  test('inspect counts the objects as etcdctl does', async () => {
    const { resources, namespaces }: Inspection = JSON.parse(await type('quorate inspect --json --top 100'));
    const keys = (await etcdctlAt(lab, 'node001', 'get', '/registry/', '--prefix', '--keys-only')).split('\n');
    const count = (part: string): number => keys.filter(key => key.includes(part)).length;
    expect(resources).toContainEqual(expect.objectContaining({ name: 'clusterroles', keys: count('/clusterroles/') }));
    expect(resources).toContainEqual(expect.objectContaining({ name: 'widgets.example.com', keys: 1 }));
    expect(namespaces.map(({ name }) => name)).toContain('shop');
  });

  test('an export that fails leaves nothing behind, and restore-keys refuses', async () => {
    const failed = await attempt('quorate run export-objects -e namespace=shop -e encryption_config=/etc/hostname');
    expect(failed).toMatchObject({
      exitCode: 4,
      stdout: expect.stringMatching(/scratch\s+API\s+server\s+has\s+ended/),
    });
    expect(await leftovers()).toBe('');
    expect(await succeeds('test -e exported')).toBe(false);
    expect((await attempt('quorate run restore-keys -e prefix=/ --yes')).stdout).toContain('export-objects');
  });

  test('an export that is interrupted at once leaves nothing behind', async () => {
    const start = `quorate run export-objects -e namespace=shop ${COPY}`;
    const wait = 'until ssh node001 pgrep scratch-api; do kill -0 $!; done';
    const interrupted = await attempt(`${start} & ${wait}; kill $!; sleep 0.2; kill $!; wait $!`);
    expect([interrupted.exitCode, await leftovers()]).toEqual([130, '']);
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

  test('a deleted namespace of 50 MB comes back as it was and stays, and newer objects are untouched', async () => {
    await type('kubectl create configmap newer');
    const newer = "kubectl get configmap newer -o jsonpath='{.metadata.resourceVersion}'";
    const version = await type(newer);
    const said = await type(await commandsInManual('getting-data-back', 'export-objects -e'));
    expect(said).toMatch(/left out: Job migrate: it would run again/);
    expect(await type('stat -c %a shop shop/*-secret.yaml')).toMatch(/^700(\n600)+\s*$/);
    expect(await attempt("grep -rlE '(uid|ownerReferences|resourceVersion).?:' shop")).toMatchObject({
      exitCode: 1,
      stdout: '',
    });
    await type(/kubectl patch pv disk -p '.*?'/.exec(said)?.[0] ?? expect.unreachable(said));
    await type('kubectl wait --for=jsonpath={.status.phase}=Bound --timeout=300s -n shop pvc/data');
    // Once the garbage collector has removed a later object whose owner is gone, it has also seen the restored ones.
    await createWidget('orphan', randomUUID());
    await type('kubectl wait --for=delete --timeout=300s -n shop widget/orphan');
    await type('kubectl get -n shop deployment/web service/web');
    expect(await type("kubectl get widget blue -n shop -o jsonpath='{.spec.answer}'")).toBe('no');
    expect(await type('kubectl get pods -n shop -o name')).toMatch(/^pod\/web-\S+\s*$/);
    expect(await type(PASSWORD)).toBe('very-secret');
    expect(await type(newer)).toBe(version);
    await type('kubectl wait --for=create --timeout=300s -n shop configmap/kube-root-ca.crt');
    expect(await checksums()).toBe(original);
    const one = await type(
      'quorate run export-objects -e namespace=shop -e kinds=secrets -e names=release-7 -e dest=one',
    );
    expect(one).toMatch(/has\s+1\s+objects/);
    expect(await leftovers()).toBe('');
  });

  test('a control plane that still exists is not rebuilt', async () => {
    const refused = await attempt(`${await commandsInManual('getting-data-back', 'rebuild-control-plane -e')} --yes`);
    expect(refused).toMatchObject({ exitCode: 4, stdout: expect.stringMatching(/is\s+not\s+gone/) });
  });

  test('a rebuild is refused while the old control plane serves, even if the inventory does not list it', async () => {
    await type("printf '[kube_control_plane]\\nnode002\\n' > drill.ini");
    const refused = await attempt(`quorate run rebuild-control-plane -i drill.ini -e node=node002 ${COPY} --yes`);
    expect(refused).toMatchObject({ exitCode: 4, stdout: expect.stringMatching(/still\s+reaches\s+it/) });
  });

  test('after every node is wiped, the last copy with data brings the cluster back, despite two kills', async () => {
    await lab.must('node001', ['mv', '/var/lib/etcd/member', '/root/member']);
    succeeded(await lab.lab('fault', 'kill-etcd', 'node001'));
    const hasData = async () => (await lab.exec('node001', ['test', '-d', '/var/lib/etcd/member'])).exitCode === 0;
    await until(
      'the empty member is copied',
      async () => (await hasData()) && (await takeScheduled()).exitCode === 0,
      300_000,
    );
    for (const fault of ['wipe', 'power-on']) for (const node of NODES) succeeded(await lab.lab('fault', fault, node));
    expect((await attempt('quorate status')).stdout).toContain('rebuild-control-plane');
    const rebuild = `${await commandsInManual('getting-data-back', 'rebuild-control-plane -e')} --yes`;
    for (const file of ['/etc/kubernetes/pki/apiserver.crt', MANIFEST]) {
      const wait = `until ssh node002 test -e ${file}; do kill -0 $!; done`;
      const { exitCode, stdout } = await attempt(`${rebuild} & ${wait}; kill -KILL $!; wait $!`);
      expect(exitCode, `the run has ended before ${file} was there: ${stdout}`).toBe(137);
    }
    const said = await type(rebuild);
    const [, fingerprint] = (await type(await commandsInManual('getting-data-back', '-fingerprint'))).trim().split('=');
    expect(said).toContain(fingerprint);
    expect(said).toContain('install /srv/keys/at-rest');
    expect(said).toMatch(
      /\d+\s+keys\s+at\s+revision.*passed\s+over,\s+because\s+the\s+cluster\s+had\s+started\s+empty/s,
    );
    await untilApiServerIsReady(lab, 'node002');
    expect(await checksums()).toBe(original);
    expect((await lab.must('node002', ['readlink', '/etc/kubernetes/pki'])).trim()).toBe('/etc/kubernetes/ssl');
    expect(await marksOf('node002')).toBe('7 shop');
    expect(await type(PASSWORD)).toBe('very-secret');
    await type(/kubectl delete node node001/.exec(said)?.[0] ?? expect.unreachable(said));
    expect(JSON.parse((await attempt('quorate status --json')).stdout).quorumStatus).toMatchObject({ healthy: 1 });
  });

  test('the rebuilt cluster counts as the same one', async () => {
    await installAgeAndRclone(lab, ['node002']);
    await type((await commandsInManual('backups', 'age-keygen')).replace(/^age-keygen -o.*\n/, ''));
    expect(await type(`quorate run test-restore ${COPY}`)).toMatch(/-node002\.tar\.gz\.age\s+can\s+be\s+restored/);
  });

  test("no journal has the remote's password, a key or a Secret", async () => {
    const journals = await type('find /root /var/lib /var/log -path "*/runs/*.jsonl" -exec cat {} +');
    expect(journals).toContain('Choose the configuration of rclone');
    expect(journals.match(/practice-secret|AGE-SECRET|PRIVATE KEY|LS0tLS1CRUdJTi|dmVyeS1zZWNyZXQ/g)).toBeNull();
  });

  test('a further node joins the rebuilt control plane', async () => {
    // kubeadm knows nothing of the edit by hand, so a join needs it in the configuration, and the key on the node.
    const configMap = 'configmap kubeadm-config -n kube-system';
    const stored = parseDocument(await type(`kubectl get ${configMap} -o jsonpath='{.data.ClusterConfiguration}'`));
    stored.set('apiServer', {
      extraArgs: [{ name: 'encryption-provider-config', value: '/keys/at-rest' }],
      extraVolumes: [{ name: 'keys', hostPath: '/srv/keys', mountPath: '/keys' }],
    });
    const patch = JSON.stringify({ data: { ClusterConfiguration: stored.toString() } });
    await type(`kubectl patch ${configMap} --patch "$(cat)"`, patch);
    await type('scp -3 -r node002:/srv/keys node001:/srv/; quorate run add-member -e node=node001 -e even=true --yes');
    expect(await votersAt(lab, 'node001')).toEqual(NODES);
  });
});
