import {
  ETCD_MANIFEST,
  RESTART_WAITING_KUBELET,
  SAVE_POD_LOG,
  STOPPED_ETCD_MANIFEST,
} from '../../../src/host/scripts/static-pod.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { podOutput, READ_API_SERVER, READ_POD } from '../../support/kubeadm-node.ts';

const stopped = podOutput({ path: STOPPED_ETCD_MANIFEST });
const COMMANDS = [
  `sh -c ${SAVE_POD_LOG}`,
  `mv -- ${ETCD_MANIFEST} ${STOPPED_ETCD_MANIFEST}`,
  `sh -c ${RESTART_WAITING_KUBELET}`,
];

const host = (stdout = podOutput({ pid: 40 })) => ({
  answers: {
    [READ_POD]: { stdout, later: [{ stdout }, { stdout: stopped }] },
    [READ_API_SERVER]: 'pid=\n',
    ...Object.fromEntries(COMMANDS.map(command => [command, ''])),
  },
});

export const cases: readonly ModuleCase[] = [
  {
    name: 'declares one risk for all running members, and stops the leader last',
    params: { nodes: ['node001', 'node002', 'node003'], last: ['node001'] },
    hosts: { node001: host(), node002: host(), node003: host(stopped) },
    expect: {
      changes: ['node001', 'node002'].map(node => ({
        what: `etcd and the API server on ${node}`,
        after: `stopped, with the manifest of etcd in ${STOPPED_ETCD_MANIFEST}`,
      })),
      risks: [{ kind: 'service', effect: 'stop', hosts: ['node001', 'node002'], together: true, access: {} }],
      runs: ['node002', 'node001'].flatMap(node => COMMANDS.map(command => `${node}: ${command}`)),
    },
  },
  {
    name: 'nothing stops if one node has no kubelet',
    params: { nodes: ['node001', 'node002'] },
    hosts: { node001: host(), node002: host(podOutput({ pid: 40, hasKubelet: false })) },
    expect: { failure: { code: 'task-failed', message: /the kubelet does not run on node002/ } },
  },
];
