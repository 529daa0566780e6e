import type { Probe } from '../../core/host.ts';
import { observe } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { noteUnsavedHosts, readKnownCluster } from '../../etcd/client/survey/evidence.ts';
import { isUnstartedVoter } from '../../etcd/client/survey/last-write.ts';
import { readInstallation } from '../../etcd/client/survey/member-data.ts';
import { mayBeLeftOut } from '../../etcd/model/histories/sides.ts';
import { valueIfRead } from '../../etcd/model/value-or-reason.ts';

const params = closedObject({
  nodes: Type.Array(Type.String(), { description: 'Nodes that do not answer, and are about to lose their role.' }),
  restoring: Type.Boolean({
    default: false,
    description: 'Whether a restore leaves them out, which needs no quorum.',
  }),
});

const returns = Type.Object({
  nodes: Type.Array(Type.String(), { description: 'Those of `nodes` that may have writes which the cluster lacks.' }),
  summary: Type.String({ description: 'What becomes of their data, for the plan.' }),
});

export const etcdUnsavedData = observe<typeof params, typeof returns>({
  name: 'etcd_unsaved_data',
  foresees: true, // Also runs in check mode after skipped changes.
  summary: 'Finds the silent nodes whose members no quorum has removed, or is going to remove.',
  description:
    'A real run notes them in the record of the cluster, so that `status` has their data saved when they are back.',
  params,
  returns,
  examples: [{ title: 'Before node003 loses its role', yaml: '- etcd_unsaved_data:\n    nodes: [node003]' }],
  async observe(probe, given) {
    const nodes = given.restoring ? given.nodes : await findLeftOut(probe, given.nodes);
    if (!probe.check) await noteUnsavedHosts(probe, { unsaved: nodes });
    const summary = `${nodes.join(', ')}: nextinstallmode is set to NOSYNC, so that the old data survive one boot. To have them saved after that boot`;
    return { nodes, summary };
  },
});

async function findLeftOut(probe: Probe, nodes: readonly string[]): Promise<string[]> {
  const { cluster, asRead = cluster, client } = await readCluster(probe, probe.cluster.access);
  const memberOn = (node: string) => asRead.members.find(member => nodeOf(probe, member) === node);
  // A restore with the old settings lists the old members, although it has none of their data.
  const absent = nodes.filter(node => !memberOn(node) || isUnstartedVoter(memberOn(node)));
  if (absent.length === 0) return [];
  const installation = valueIfRead(await readInstallation(otherHost(probe, client.probe.name)));
  const { unsavedHosts = [] } = await readKnownCluster(probe, probe.cluster.access);
  const isRestored = installation?.data?.isRestored === true;
  return absent.filter(node => unsavedHosts.includes(node) || mayBeLeftOut(asRead, isRestored));
}
