// The manual steps on a practice cluster with kubeadm.
import { MANIFEST as API_SERVER, STOPPED_MANIFEST as STOPPED_API_SERVER } from '../../host/scripts/find-api-server.ts';
import { ETCD_MANIFEST, STOPPED_ETCD_MANIFEST } from '../../host/scripts/static-pod.ts';
import type { LabRecord } from '../../lab/record.ts';
import { Refused } from '../by-hand.ts';
import { node as nodeNumber } from '../stage.ts';
import { etcdctlArgvFor, type LabDriver } from './driver.ts';
import type { LabPlatform } from './lab-platforms.ts';

/** The nodes have no etcdctl, and quorate must not find one. This copy is on storage that all hosts share. */
const ETCDCTL = '/cm/shared/.etcdctl';
const PKI = '/etc/kubernetes/pki/etcd';

const moveIfPresent = (from: string, to: string): string => `[ ! -e ${from} ] || mv ${from} ${to}`;

/**
 * Kills the API server, because the kubelet would otherwise wait a minute for it before starting the node's stopped
 * etcd member.
 */
const KILL_API_SERVER = 'pkill -KILL -x kube-apiserver || true';
const STOP_API_SERVER = `${moveIfPresent(API_SERVER, STOPPED_API_SERVER)}; ${KILL_API_SERVER}`;
const STOP = `${moveIfPresent(ETCD_MANIFEST, STOPPED_ETCD_MANIFEST)}; while pgrep -x etcd; do sleep 0.2; done`;
const START = `${moveIfPresent(STOPPED_ETCD_MANIFEST, ETCD_MANIFEST)}; ${moveIfPresent(STOPPED_API_SERVER, API_SERVER)}`;

export async function kubeadmOnLab(lab: LabDriver, record: LabRecord): Promise<LabPlatform> {
  await lab.must('headnode', ['cp', '--update', '/usr/bin/etcdctl', ETCDCTL]);
  const sh = async (node: string, script: string): Promise<void> => void (await lab.must(node, ['sh', '-ec', script]));
  const whileStopped = (node: string, script: string): Promise<void> =>
    sh(node, [STOP_API_SERVER, STOP, script, START].join('\n'));
  return {
    platform: 'kubeadm',
    backupDirectory: '/var/backups/etcd',
    etcdctl: (node, words) => etcdctlArgvFor(record, node, words, ETCDCTL),
    // Self-sign the existing certificate, so that only its issuer is wrong. Its names must stay, because kubeadm reuses
    // them on renewal.
    spoilCertificate: node =>
      whileStopped(node, `cd ${PKI}; openssl x509 -in server.crt -signkey server.key -days 1 -out server.crt`),
    setFlag(flag, value) {
      const edit = `sed -i -e '/- --${flag}=/d' -e 's|^\\( *- \\)etcd$|&\\n\\1--${flag}=${value}|' ${STOPPED_ETCD_MANIFEST}`;
      return Promise.all(record.members.map(node => whileStopped(node, edit)));
    },
    whileStopped,
    stop: async (...nodes) => void (await Promise.all(nodes.map(node => sh(node, STOP)))),
    retire: node => sh(node, STOP),
    enlist: node => whileStopped(node, ''),
    startLearner: node => Promise.reject(new Refused(`kubeadm cannot start a member on ${node} without promoting it`)),
    loseData: node => whileStopped(node, 'rm -rf /var/lib/etcd/member'),
    breakApiServer: how => sh(nodeNumber(1), how === 'hangs' ? 'pkill -STOP -x kube-apiserver' : STOP_API_SERVER),
  };
}
