// The platform `bcm`. An administrator changes it through cmsh, as in section 6 of the vendor's article.

import type { InventoryHost } from '../../core/inventory.ts';
import { nodeNames } from '../../lab/names.ts';
import { releases } from '../../lab/releases.ts';
import { controlPlaneOf, etcdAddressOf } from '../../lab/site/traits.ts';
import { desiredUnits } from '../../lab/standin/cmdaemon/etcd-unit.ts';
import { formatTime } from '../../lab/standin/events.ts';
import { bcmClusters } from '../../platforms/bcm/cluster.ts';
import { LOCAL_TIME } from '../../platforms/bcm/commits/service-log.ts';
import type { MemoryPlatform, Program } from '../model.ts';
import { findControlPlaneCommand, startControlPlane } from './bcm-control-plane.ts';
import { startCmDaemon } from './cmdaemon.ts';
import { type ClusterOptions, HEAD_NODE, NODE_HOSTS } from './platform.ts';

export const OVERLAY = 'kube-default-etcd';
export const LEARNERS = `${OVERLAY}-learners`;

const localTime: Program = (_words, { cluster }) => `${formatTime(cluster.clock.now())}\n`;

export function bcmPlatform({ bcm: release = '9', site = [] }: ClusterOptions): MemoryPlatform {
  // A simulated machine has one address, which is the one that etcd uses.
  const nodes = NODE_HOSTS.map(host => ({ ...host, address: etcdAddressOf(site, host.address) }));
  if (!releases[release].staticPods) return { ...bcm9, hosts: [HEAD_NODE, ...nodes] };
  return {
    ...bcm9,
    hosts: [{ ...HEAD_NODE, runsPods: true }, ...nodes.map(host => ({ ...host, runsPods: true }))],
    apiHost: controlPlaneOf(site, nodeNames(NODE_HOSTS.length))[0],
    findCommand: (argv, machine) => bcm9.findCommand?.(argv, machine) ?? findControlPlaneCommand(argv),
    install: cluster => startCmDaemon(cluster.bcm, cluster.machines, cluster.clock, startControlPlane(cluster)),
  };
}

const bcm9: MemoryPlatform = {
  name: 'bcm',
  hosts: [HEAD_NODE, ...NODE_HOSTS],
  sharedPrefix: '/cm/shared/',
  scheme: 'https',
  backupDirectory: '/cm/shared/backup/etcd',
  apiHost: HEAD_NODE.name,
  install: ({ bcm, machines, clock }) => startCmDaemon(bcm, machines, clock),

  findCommand: argv => (argv.join() === LOCAL_TIME.join() ? localTime : undefined),

  dataDirectory: () => '/var/lib/etcd',

  inventory({ bcm }) {
    const hosts = bcm9.hosts.map(
      ({ name, address }): InventoryHost => ({ name, address, connection: 'ssh', vars: {} }),
    );
    const groups = {
      all: hosts.map(({ name }) => name),
      headnode: ['headnode'],
      passive_headnode: [],
      etcd: [...desiredUnits(bcm.state).keys()],
    };
    return {
      origin: 'a test',
      hosts: new Map(hosts.map(host => [host.name, host])),
      groups: new Map(Object.entries(groups)),
      clusters: bcmClusters(bcm.state.objects.etcd.map(({ name }) => name)),
    };
  },

  async startLearner(cluster, { name: node }) {
    const exists = cluster.bcm.state.objects.configurationoverlay.some(({ name }) => name === LEARNERS);
    const option = 'roles; use etcd::host; append options "--initial-cluster-state=existing"';
    const created = `clone ${OVERLAY} ${LEARNERS}; set priority 510; set nodes ${node}; ${option}`;
    await cluster.cmsh(`configurationoverlay; ${exists ? `use ${LEARNERS}; append nodes ${node}` : created}; commit`);
  },

  async retire(cluster, { name: node }) {
    for (const { name, values } of cluster.bcm.state.objects.configurationoverlay)
      if (Array.isArray(values.nodes) && values.nodes.includes(node))
        await cluster.cmsh(`configurationoverlay; use ${name}; removefrom nodes ${node}; commit`);
  },

  enlist: (cluster, { name }) => cluster.cmsh(`configurationoverlay; use ${OVERLAY}; append nodes ${name}; commit`),

  async stop(cluster, machine) {
    const setGivesUp = (givesUp: boolean): Promise<unknown> =>
      cluster.bcm.update(({ faults }) => Object.assign(faults, { givesUp }) !== undefined);
    await setGivesUp(true);
    machine.stop();
    await cluster.pass(10);
    await setGivesUp(false);
  },

  configure(cluster, flags) {
    const options = Object.entries(flags).map(([name, value]) => `"--${name}=${value}"`);
    const role = `configurationoverlay; use ${OVERLAY}; roles; use etcd::host`;
    return cluster.cmsh(`${role}; append options ${options.join(' ')}; commit`);
  },
};
