import { noRisks } from '../../core/guard.ts';
import { act } from '../../core/module.ts';
import { Type } from '../../core/schema.ts';
import { fileOn, unlessDamaged } from '../../etcd/client/snapshot/pages.ts';
import { countKeys } from '../../etcd/model/contents/values.ts';
import { longCachedRead } from '../../host/read-cache.ts';
import { differencesOf } from '../../platforms/kubeadm/rebuild/differences.ts';
import { hadNoEndpoint, isManifest, versionOf } from '../../platforms/kubeadm/rebuild/new-node.ts';
import { parseMapping } from '../../platforms/kubeadm/rebuild/old-node.ts';
import type { Rebuild } from '../../platforms/kubeadm/rebuild/plan.ts';
import { fieldOf, listAt } from '../../platforms/kubernetes/manifest.ts';
import { linesAbout } from '../etcd/snapshots/snapshot-source.ts';
import { rebuildParams, withRebuild } from './rebuild-params.ts';

const returns = Type.Object({
  changed: Type.Literal(false),
  snapshot: Type.String({ description: 'The copy.' }),
  digest: Type.String({ description: 'Covers all that would be installed.' }),
  files: Type.Array(Type.String(), { description: 'The paths of the files that would be installed.' }),
  summary: Type.Array(Type.String(), { description: 'The plan, as lines for a person.' }),
});

export const kubeadmRebuildPlan = act<typeof rebuildParams, typeof returns>({
  name: 'kubeadm_rebuild_plan',
  guarded: false,
  summary:
    'Checks that a fresh node can take the place of a lost control plane, and lists what it would get from a copy.',
  description: [
    'It fails if the node belongs to a cluster or has another version of kubeadm, if a file would be replaced, if another host of the inventory still has',
    'etcd or its data, and if one that does not answer is not in `lost`. It also fails if the old endpoint or one of the old members still serves.',
  ].join('\n'),
  params: rebuildParams,
  returns,
  examples: [
    {
      title: 'From the newest copy',
      yaml: '- kubeadm_rebuild_plan:\n    snapshot: offsite:etcd\n    offsite_key: /root/offsite.key\n  register: planned',
    },
  ],
  repeat: () => 'safe',
  changes: () => 'no',
  risks: noRisks,
  apply: (host, given) =>
    withRebuild(host, given, async (rebuild, copy) => {
      const { name, path, size, sha256 } = copy;
      const count = () => unlessDamaged(name, () => countKeys(fileOn(copy.host, path, size)));
      return {
        changed: false,
        snapshot: name,
        digest: rebuild.digest,
        files: [...rebuild.files.keys()],
        summary: [
          ...linesAbout(copy, await longCachedRead(copy.host, 'constant', `keys ${sha256}`, count)),
          ...summaryOf(rebuild, name),
        ],
      };
    }),
});

function summaryOf({ old, node, files }: Rebuild, copy: string): string[] {
  const lines = [...files].map(
    ([path, { bytes }]) => `install ${path}${isManifest(path) ? `, which runs ${imagesIn(bytes.toString())}` : ''}`,
  );
  return [
    `${copy} has Kubernetes ${versionOf(old)} from ${old.etcd.name} (${old.address}); it becomes ${node.name} (${node.address})`,
    ...lines.toSorted(),
    ...old.links.map(link => `link ${link} to ${old.certificatesDir}`),
    ...differencesOf(old, node, files).map(line => `unlike the old node: ${line}`),
    `Anybody who can write to the remote can make such a copy. Compare its authority with that of an old kubeconfig: SHA-256 ${old.authority.fingerprint256}`,
    hadNoEndpoint(old) && old.address !== node.address
      ? `Clients and the other nodes know only ${old.server.host}, so give them the new address`
      : `${old.server.host} must lead to ${node.address}`,
  ];
}

function imagesIn(manifest: string): string {
  const spec = fieldOf(parseMapping(manifest), 'spec');
  const containers = [...listAt(spec, 'initContainers'), ...listAt(spec, 'containers')];
  return containers.map(one => fieldOf(one, 'image')).join(', ') || 'something that cannot be read';
}
