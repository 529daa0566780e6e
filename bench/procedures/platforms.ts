// The parts of the benchmark of procedures that differ by platform.
import { ETCD_MANIFEST, POD_LOGS, STOPPED_ETCD_MANIFEST } from '../../src/host/scripts/static-pod.ts';
import { ETCD_CLIENT } from '../../src/lab/kubeadm/layout.ts';
import { AUTHORITY, certificateOf } from '../../src/lab/systemd/installation.ts';
import type { Practice } from '../practice.ts';

export interface BenchPlatform {
  readonly name: string;
  /** The size of a new lab. */
  readonly nodes: number;
  readonly members: 1 | 3;
  /** Further options of `lab up`. */
  readonly labOptions?: readonly string[];
  /** The seconds that are added to each call of cmsh. */
  readonly cmshDelayS?: number;
  /** The authority, the certificate and the key of a client on the head node. */
  readonly clientFiles: readonly string[];
  /** A script that prints the lines of etcd's log that contain `$1`, each after its time in seconds. */
  readonly searchLog: string;
  loseData(practice: Practice, nodes: readonly string[]): Promise<void>;
}

const IN_JOURNAL = 'journalctl --unit=etcd --output=short-unix --grep="$1"';

const deletingDataAfter =
  (stop: string): BenchPlatform['loseData'] =>
  async (practice, nodes) => {
    for (const node of nodes) await practice.on(node, 'sh', '-ec', `${stop}; rm -r /var/lib/etcd/member`);
  };

export const bcm: BenchPlatform = {
  name: 'bcm',
  nodes: 3,
  members: 1,
  clientFiles: ['etcdca-kube-default.pem', 'client.pem', 'client.key'].map(
    name => `/cm/local/apps/etcd/var/etc/${name}`,
  ),
  searchLog: IN_JOURNAL,
  async loseData(practice, nodes) {
    // With their role, two empty nodes of three would form a cluster of their own.
    const leave = `configurationoverlay; use kube-default-etcd; removefrom nodes ${nodes.join(' ')}; commit`;
    if (nodes.length > 1) await practice.on('headnode', 'cmsh', '-c', leave);
    for (const node of nodes) await practice.lab('fault', 'wipe', node);
    for (const node of nodes) await practice.lab('fault', 'power-on', node);
  },
};

/** The practice cluster normally shortens BCM's delays. Here they are as long as in the vendor's article. */
export const bcmAtItsOwnPace: BenchPlatform = { ...bcm, labOptions: ['--realtime'] };

/** Three members and a spare node, with the article's delays. The second for cmsh is an assumption about real sites. */
export const bcmInProduction: BenchPlatform = {
  ...bcm,
  nodes: 4,
  members: 3,
  labOptions: ['--realtime', '--etcd', '3.5'],
  cmshDelayS: 1,
};

const ADMIN = certificateOf('admin', 'headnode');

export const systemd: BenchPlatform = {
  name: 'systemd',
  nodes: 3,
  members: 1,
  clientFiles: [AUTHORITY.cert, ADMIN.cert, ADMIN.key],
  searchLog: IN_JOURNAL,
  loseData: deletingDataAfter('systemctl stop etcd'),
};

export const kubeadm: BenchPlatform = {
  name: 'kubeadm',
  nodes: 4,
  members: 3,
  clientFiles: [ETCD_CLIENT.cacert, ETCD_CLIENT.cert, ETCD_CLIENT.key],
  searchLog: `grep -h "$1" ${POD_LOGS} | sort | while read -r time text; do echo "$(date -d "$time" +%s.%N) $text"; done`,
  loseData: deletingDataAfter(`mv ${ETCD_MANIFEST} ${STOPPED_ETCD_MANIFEST}; while pgrep -x etcd; do sleep 0.2; done`),
};
