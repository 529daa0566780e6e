import { posix } from 'node:path';
import { runAgain, seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import { noRisks } from '../../core/guard.ts';
import { type Host, INPUT_FILE } from '../../core/host.ts';
import { act } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { accessOf } from '../../etcd/client/access.ts';
import { lastLine } from '../../etcd/client/client.ts';
import type { CopiedFile } from '../../etcd/client/offsite/open.ts';
import { findRestoreTool } from '../../etcd/client/snapshot/restore-tool.ts';
import { recordRestore } from '../../etcd/client/survey/evidence.ts';
import { REVISION_BUMP } from '../../etcd/model/copies/relation.ts';
import { separateWalDir } from '../../etcd/model/settings.ts';
import { readCommand, WITHOUT_PROXY } from '../../host/read-command.ts';
import { LINK_DIRECTORY, PUT_IN_PLACE } from '../../host/scripts/move-data.ts';
import { ETCD_MANIFEST, STOPPED_ETCD_MANIFEST } from '../../host/scripts/static-pod.ts';
import { waitUntil } from '../../host/wait.ts';
import { ADMIN_CONF } from '../../platforms/kubeadm/control-plane.ts';
import { isManifest, peerUrlOf } from '../../platforms/kubeadm/rebuild/new-node.ts';
import { marksOf } from '../../platforms/kubeadm/rebuild/node-marks.ts';
import { MARKER, type Rebuild } from '../../platforms/kubeadm/rebuild/plan.ts';
import { fileTimestamp } from '../common/paths.ts';
import { runChecked } from '../common/run-checked.ts';
import { buildData, checkSource } from '../etcd/restore/build-data.ts';
import { newIdentity } from '../etcd/restore/new-member.ts';
import { TEMPORARY } from '../etcd/restore/restore-target.ts';
import { type OpenSnapshot, withSnapshotOn } from '../etcd/snapshots/snapshot-source.ts';
import { rebuildParams, withRebuild } from './rebuild-params.ts';

const params = closedObject({
  ...rebuildParams.properties,
  digest: Type.String({ description: 'From the plan. A copy that has changed since is refused.' }),
  timeout: Type.Number({ default: 300, description: 'The seconds to wait for the API server.' }),
});

const returns = Type.Object({
  other_nodes: Type.Array(Type.String(), { description: 'The other control-plane nodes that Kubernetes still lists.' }),
});

export const kubeadmRebuild = act<typeof params, typeof returns>({
  name: 'kubeadm_rebuild',
  guarded: false,
  summary: 'Makes a fresh node the only control-plane node of a lost cluster, from an off-site copy.',
  description: [
    'It repeats the checks of `kubeadm_rebuild_plan`, installs the files, has kubeadm issue certificates from the old authorities, restores the snapshot,',
    `and starts the kubelet. Meanwhile the node has the file \`${MARKER}\`, by which an interrupted rebuild is continued.`,
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'After the plan',
      yaml: '- kubeadm_rebuild:\n    snapshot: "{{ planned.snapshot }}"\n    digest: "{{ planned.digest }}"\n    offsite_key: /root/offsite.key',
    },
  ],
  repeat: () => 'safe',
  risks: noRisks,
  async apply(host, given) {
    const rebuild = await withRebuild(host, given, async (planned, copy) => {
      if (planned.digest !== given.digest)
        throw new Failure('task-failed', `${copy.name} or ${host.name} has changed since the plan`, {
          choices: [runAgain()],
        });
      await prepareNode(host, planned);
      await restoreData(host, planned, copy, given.scratch_dir);
      return planned;
    });
    for (const [path, file] of rebuild.files) if (isManifest(path)) await install(host, path, file);
    await runChecked(host, ['rm', '-f', '--', STOPPED_ETCD_MANIFEST]);
    await runPhase(host, rebuild, 'kubelet-start');
    await waitForNode(host, rebuild, given.timeout);
    await markNode(host, rebuild);
    await runPhase(host, rebuild, 'kubelet-finalize', 'all');
    const selector = '--selector=node-role.kubernetes.io/control-plane';
    const listed = await runChecked(host, [...KUBECTL, 'get', 'nodes', selector, '--output=name'], {
      environment: WITHOUT_PROXY,
    });
    await runChecked(host, ['rm', '--', MARKER]);
    const nodes = listed.split('\n').flatMap(line => line.replace(/^node\//, '') || []);
    return { other_nodes: nodes.filter(name => name !== rebuild.node.name) };
  },
});

const KUBECTL = ['kubectl', `--kubeconfig=${ADMIN_CONF}`, '--request-timeout=20s'];

async function install(host: Host, path: string, { bytes, mode }: CopiedFile): Promise<void> {
  await runChecked(host, ['mkdir', '-p', '--', posix.dirname(path)]);
  await host.writeFile(path, bytes, mode);
}

async function runPhase(host: Host, { configuration }: Rebuild, ...phase: readonly string[]): Promise<void> {
  host.progress({ text: `kubeadm init phase ${phase.join(' ')}` });
  const out = await host.run(['kubeadm', 'init', 'phase', ...phase, '--config', INPUT_FILE], { input: configuration });
  if (out.code === 0) return;
  const errors = out.stderr.split('\n').filter(line => /\berror\b/i.test(line) && !line.includes('stack trace'));
  const why = errors.map(line => line.trim()).join('; ') || lastLine(out.stderr);
  throw new Failure('command-failed', `kubeadm's phase ${phase[0]} has failed on ${host.name}: ${why}`, {
    note: 'correct that, and run the playbook again',
  });
}

/** Installs all files but the manifests, and has kubeadm issue what is missing. Its checks also pull the images. */
async function prepareNode(host: Host, rebuild: Rebuild): Promise<void> {
  if (!rebuild.isBegun) await runPhase(host, rebuild, 'preflight');
  await install(host, MARKER, { bytes: Buffer.from(`${rebuild.digest}\n`), mode: 0o600 });
  for (const [path, file] of rebuild.files) if (!isManifest(path)) await install(host, path, file);
  for (const link of rebuild.old.links)
    await runChecked(host, ['sh', '-c', LINK_DIRECTORY, 'sh', rebuild.old.certificatesDir, link]);
  await runPhase(host, rebuild, 'certs', 'all');
  await runPhase(host, rebuild, 'kubeconfig', 'all');
}

/** The data appear in one step. If they exist, an interrupted run has put them there, and etcd may have used them since. */
async function restoreData(
  host: Host,
  { old, node, files }: Rebuild,
  copy: OpenSnapshot,
  scratch: string,
): Promise<void> {
  const dest = old.etcd.dataDir;
  if ((await host.read(readCommand(['test', '-e', posix.join(dest, 'member')]))).code === 0) return;
  // The manifest of a stopped member leads to the programs in its image.
  const manifest = files.get(ETCD_MANIFEST);
  if (manifest) await install(host, STOPPED_ETCD_MANIFEST, manifest);
  const { canBump } = await findRestoreTool(host, accessOf(host));
  await withSnapshotOn(host, copy, scratch, async ({ path, sha256 }) => {
    const time = fileTimestamp(host.clock.now());
    const member = {
      snapshot: path,
      sha256,
      name: node.name,
      members: [`${node.name}=${peerUrlOf(old, node)}`],
      token: `rebuilt-${time}`,
      dest,
      bump_revision: canBump ? REVISION_BUMP : 0,
      without_checksum: false,
      environment_module: '',
    };
    await buildData(host, member, await checkSource(host, member));
    await recordRestore(host, accessOf(host), newIdentity(member).ids.cluster);
    const walDir = separateWalDir(old.etcd, dest);
    await runChecked(host, ['sh', '-c', PUT_IN_PLACE, 'sh', dest, TEMPORARY, time, walDir]);
  });
}

/** Gives the node the labels and taints of the old one. kubeadm would add its own taint, even if the old node ran workloads. */
async function markNode(host: Host, rebuild: Rebuild): Promise<void> {
  const { old, node } = rebuild;
  const kubectl = (...words: readonly string[]) =>
    runChecked(host, [...KUBECTL, ...words], { environment: WITHOUT_PROXY });
  const json = await kubectl('get', 'node', '--ignore-not-found', '--output=json', '--', old.etcd.name);
  const marks = json.trim() === '' ? undefined : marksOf(JSON.parse(json));
  if (!marks) return await runPhase(host, rebuild, 'mark-control-plane');
  await kubectl('label', 'node', '--overwrite', '--', node.name, ...marks.labels);
  if (marks.taints.length > 0) await kubectl('taint', 'node', '--overwrite', '--', node.name, ...marks.taints);
}

/** Waits until the kubelet has registered the node, as seen through the address that clients use. */
async function waitForNode(host: Host, { old, node }: Rebuild, timeoutS: number): Promise<void> {
  const advice = {
    note: `make sure that ${old.server.host} leads to ${node.address}, and run the playbook again`,
    choices: [seeStatus('For other causes')],
  };
  const failure = (why: string): Failure =>
    new Failure('timed-out', `Kubernetes does not show ${node.name} after ${timeoutS} s: ${why}`, advice);
  const goal = `Kubernetes shows ${node.name}`;
  await waitUntil(host, { everyMs: 2000, isEager: true, timeoutS, goal, failure }, async () => {
    const { code, stderr } = await host.run([...KUBECTL, 'get', 'node', node.name], { environment: WITHOUT_PROXY });
    return code === 0 ? undefined : lastLine(stderr);
  });
}
