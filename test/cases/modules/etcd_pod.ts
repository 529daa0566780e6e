import { installFilesArgv } from '../../../src/host/install-file.ts';
import { signalArgv } from '../../../src/host/scripts/own-pids.ts';
import {
  ETCD_MANIFEST,
  RESTART_WAITING_KUBELET,
  SAVE_POD_LOG,
  STOPPED_ETCD_MANIFEST,
} from '../../../src/host/scripts/static-pod.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { manifest, podOutput, READ_API_SERVER, READ_POD } from '../../support/kubeadm-node.ts';

const running = podOutput({ pid: 40 });
const stopped = podOutput({ path: STOPPED_ETCD_MANIFEST });
const MOVE_AWAY = `mv -- ${ETCD_MANIFEST} ${STOPPED_ETCD_MANIFEST}`;
const MOVE_BACK = `mv -- ${STOPPED_ETCD_MANIFEST} ${ETCD_MANIFEST}`;
const DELETE_LOG = 'rm -f -- /var/log/etcd-stopped.log';
const WAKE = `sh -c ${RESTART_WAITING_KUBELET}`;
const TERMINATE = signalArgv('etcd', 40, 'TERM').join(' ');

const node = (first: string, ...later: string[]) => ({
  node001: {
    answers: {
      [READ_POD]: { stdout: first, later: later.map(stdout => ({ stdout })) },
      [READ_API_SERVER]: 'pid=\n',
      [`sh -c ${SAVE_POD_LOG}`]: '',
      [WAKE]: '',
      [MOVE_AWAY]: '',
      [MOVE_BACK]: '',
    },
  },
});

const marked = manifest().replace('spec:', '  annotations:\n    quorate/started-at: "2026-01-01T00:00:00.000Z"\nspec:');
const WRITE_MARKED = `${installFilesArgv([{ path: STOPPED_ETCD_MANIFEST }], 'no-backup').join(' ')} <<< ${marked}`;

export const cases: readonly ModuleCase[] = [
  {
    name: 'changes nothing if the pod runs already',
    params: { state: 'started' },
    hosts: node(running),
    expect: { changes: 'same', result: { running: true, manifest: ETCD_MANIFEST } },
  },
  {
    name: 'a stop saves the log before it moves the manifest',
    params: { state: 'stopped' },
    hosts: node(running, running, stopped),
    expect: {
      changes: [{ what: 'etcd', before: 'started', after: `stopped, with its manifest in ${STOPPED_ETCD_MANIFEST}` }],
      risks: [{ kind: 'service', effect: 'stop', hosts: ['node001'], together: false, access: {} }],
      runs: [`node001: sh -c ${SAVE_POD_LOG}`, `node001: ${MOVE_AWAY}`, `node001: ${WAKE}`],
      result: { running: false },
    },
  },
  {
    name: 'terminates etcd itself if the kubelet leaves it running',
    params: { state: 'stopped' },
    hosts: {
      node001: {
        answers: {
          ...node(running, running, running, stopped).node001.answers,
          [WAKE]: 'restarted\n',
          [TERMINATE]: '',
        },
      },
    },
    expect: {
      changes: [{ what: 'etcd', before: 'started', after: `stopped, with its manifest in ${STOPPED_ETCD_MANIFEST}` }],
      runs: [`sh -c ${SAVE_POD_LOG}`, MOVE_AWAY, WAKE, TERMINATE].map(command => `node001: ${command}`),
      result: { running: false },
    },
  },
  {
    name: 'a start shows the annotation that it writes',
    params: { state: 'started' },
    hosts: {
      node001: {
        answers: { ...node(stopped, stopped, stopped, running).node001.answers, [WRITE_MARKED]: '', [DELETE_LOG]: '' },
      },
    },
    expect: {
      changes: [
        { what: 'etcd', before: 'stopped', after: 'started' },
        { what: `${ETCD_MANIFEST}: annotation quorate/started-at`, after: 'the time of this start' },
      ],
      risks: [{ kind: 'start', hosts: ['node001'] }],
      runs: [WRITE_MARKED, WAKE, MOVE_BACK, DELETE_LOG].map(command => `node001: ${command}`),
    },
  },
  {
    name: 'refuses a stop if a copy of the manifest would keep etcd running',
    params: { state: 'stopped' },
    hosts: node(podOutput({ pid: 40, copies: `${ETCD_MANIFEST}.bak` })),
    expect: { failure: { code: 'task-failed', message: /etcd\.yaml\.bak, which is a copy/, hint: /ssh node001 mv / } },
  },
  {
    name: 'refuses a restart if the kubelet does not run',
    params: { state: 'restarted' },
    hosts: node(podOutput({ pid: 40, hasKubelet: false })),
    expect: { failure: { code: 'task-failed', hint: /systemctl start kubelet/ } },
  },
  {
    name: 'fails on a host that is not a control-plane node',
    params: { state: 'started' },
    hosts: node('== end\n'),
    expect: { failure: { code: 'task-failed', message: /node001 is not a control-plane node/ } },
  },
];
