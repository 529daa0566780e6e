import { CONTROL_PLANE_GROUP, ETCD_GROUP } from '../../core/cluster.ts';
import { BACKUP_DIRECTORY } from '../clusters.ts';
import { NO_NODES, type Platform } from '../platform.ts';
import { describeUnits, isRunByOthers } from './describe.ts';
import { systemdSteps } from './manual-steps.ts';
import { etcdAsUnit } from './unit.ts';

/** The platform on which the systemd unit `etcd` runs each member, without a cluster manager. */
export const systemd: Platform = {
  ...etcdAsUnit,
  starter: 'systemd',
  bootUnit: 'etcd',
  steps: 'systemd',
  traits: {
    starts_members: true,
    has_head_node: false,
    writes_settings: false,
    fences_absent_nodes: false,
    restarts_learners: false,
    updates_api_servers: false,
    stores_options: false,
    local_api_servers: false,
  },
  describe: describeUnits,
  readNodes: async probe => ({
    ...NO_NODES,
    apiHosts: [...new Set([...probe.group(ETCD_GROUP), ...probe.group(CONTROL_PLANE_GROUP)])],
  }),
  controlHosts: probe => [probe.hostAt('localhost') ?? []].flat(),
  recognizeOther: services => (isRunByOthers(services) ? 'external' : undefined),
  mayHaveModules: true,
  placeOfSetting: file => file ?? 'the unit',
  backupDirectory: BACKUP_DIRECTORY,
  spareEtcdctl: 'etcdctl',
  manualSteps: () => systemdSteps,
  advice: {
    install: nodes => ({ note: `install it on ${nodes.join(',')}, without restarting etcd` }),
    correctAddress: () => 'correct the URLs that its etcd advertises',
    onAllNodes: line => `${line}  # on every node`,
  },
};
