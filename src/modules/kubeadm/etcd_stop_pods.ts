import type { Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { converge } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { isAssumedStopped } from '../../etcd/client/assumed.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { ETCD_MANIFEST, STOPPED_ETCD_MANIFEST } from '../../host/scripts/static-pod.ts';
import { readPod } from '../../platforms/kubeadm/read-pod.ts';
import {
  groupsToStop,
  type MemberToStop,
  risksOfStopping,
  stopInGroups,
  stopTogetherParams,
} from '../etcd/restore/stop-together.ts';
import { stopApiServer } from '../kubernetes/switch-api-server.ts';
import { checkKubelet, stopPod } from './switch-pod.ts';

const params = closedObject({
  ...stopTogetherParams.properties,
  timeout: Type.Number({ default: 120, minimum: 1, description: 'Timeout in seconds for a process to stop.' }),
});

const returns = Type.Object({});

const STOPPED = `stopped, with the manifest of etcd in ${STOPPED_ETCD_MANIFEST}`;

export const etcdStopPods = converge<typeof params, typeof returns, readonly MemberToStop[]>({
  name: 'etcd_stop_pods',
  summary: 'Stops the static pods of etcd and of the API server on several control-plane nodes of kubeadm at once.',
  description: [
    'This is a single change, for the end of a whole cluster: the guard checks once what it costs if all these members stop. To stop',
    'one member, use `etcd_pod`.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Before a restore',
      yaml: ['- etcd_stop_pods:', '    nodes: [node001, node002, node003]', '  allow: [quorum-lost]'].join('\n'),
    },
  ],
  guarded: true,
  async observe(probe, { nodes }) {
    const reads = nodes.filter(node => !isAssumedStopped(probe, node)).map(node => readMember(otherHost(probe, node)));
    const state = (await Promise.all(reads)).filter(({ runs, isEnabled }) => runs || isEnabled);
    if (state.length === 0) return { kind: 'same', state, result: {} };
    const changes = state.map(({ node }) => ({ what: `etcd and the API server on ${node}`, after: STOPPED }));
    return { kind: 'differs', state, changes };
  },
  // The kubelet may start an enabled pod at any moment, so that counts as running.
  risks: (_given, members) => risksOfStopping(members.map(member => ({ ...member, runs: true }))),
  async apply(host, { last, timeout }, members) {
    await stopInGroups(members, last, async ({ node }) => {
      await stopApiServer(otherHost(host, node), timeout);
      await stopPod(otherHost(host, node), timeout);
    });
  },
  byHand({ last }, _place, members) {
    const command = shellCommand(['mv', ETCD_MANIFEST, STOPPED_ETCD_MANIFEST]);
    const inOrder = groupsToStop(members, last).flat();
    return inOrder.map(({ node }) => ({ host: node, command, until: 'etcd has no process' }));
  },
});

async function readMember(host: Probe): Promise<MemberToStop> {
  const pod = await readPod(host);
  if (pod.running) await checkKubelet(host, pod);
  return { node: host.name, runs: pod.running !== undefined, isEnabled: pod.isEnabled };
}
