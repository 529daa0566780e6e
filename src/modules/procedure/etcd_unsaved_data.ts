import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { observe } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { withPlacedMembers } from '../../etcd/client/find-member.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { noteUnsavedHosts, readKnownCluster } from '../../etcd/client/survey/evidence.ts';
import { readInstallation } from '../../etcd/client/survey/member-data.ts';
import { readStoredCluster } from '../../etcd/client/survey/survey.ts';
import { mayHoldUnsavedData, type UnsavedEvidence } from '../../etcd/model/histories/unsaved.ts';
import { valueIfRead } from '../../etcd/model/value-or-reason.ts';

const params = closedObject({
  nodes: Type.Array(Type.String(), { description: 'The nodes that are about to lose their role, or have lost it.' }),
  answering: Type.Boolean({ default: false, description: 'Whether they answer.' }),
  restoring: Type.Boolean({
    default: false,
    description: 'Whether a restore leaves them out, which needs no quorum.',
  }),
});

const returns = Type.Object({
  nodes: Type.Array(Type.String(), { description: 'Those of `nodes` that may have writes which the cluster lacks.' }),
  summary: Type.String({ description: 'The same as a sentence, for the plan.' }),
});

export const etcdUnsavedData = observe<typeof params, typeof returns>({
  name: 'etcd_unsaved_data',
  foresees: true, // Also runs in check mode after skipped changes.
  summary: 'Finds the nodes that no quorum has removed, and whose data were neither saved nor given up.',
  description:
    'A real run notes them in the record of the cluster, so that `status` has their data saved when they are back.',
  params,
  returns,
  examples: [{ title: 'Before node003 loses its role', yaml: '- etcd_unsaved_data:\n    nodes: [node003]' }],
  async observe(probe, given) {
    const evidence = {
      record: await readKnownCluster(probe, probe.cluster.access),
      ...(await readMembers(probe, given)),
    };
    const withRole = probe.group(probe.cluster.group);
    const nodes = given.nodes.filter(name =>
      mayHoldUnsavedData({ name, answers: given.answering, hasRole: withRole.includes(name) }, evidence),
    );
    if (!probe.check) await noteUnsavedHosts(probe, nodes);
    return { nodes, summary: `${nodes.join(', ')} may have writes that exist nowhere else` };
  },
});

async function readMembers(probe: Probe, given: Static<typeof params>): Promise<Omit<UnsavedEvidence, 'record'>> {
  const { access } = probe.cluster;
  if (given.answering) return {};
  if (given.restoring) {
    const stored = await orNothing(() => readStoredCluster(probe, access));
    return { isRestoring: true, cluster: stored && withPlacedMembers(stored, probe) };
  }
  const { cluster, asRead = cluster, client } = await readCluster(probe, access);
  const installation = valueIfRead(await readInstallation(otherHost(probe, client.probe.name)));
  return { cluster: withPlacedMembers(asRead, probe), isRestored: installation?.data?.isRestored === true };
}
