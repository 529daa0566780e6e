import { onNode } from '../../core/manual-steps.ts';
import type { ManualSteps } from '../manual-steps.ts';

export const systemdSteps: ManualSteps = {
  notConfigured: 'no unit runs etcd',
  stop: node => onNode(node, 'systemctl disable --now etcd'),
  unmask: node => onNode(node, 'systemctl unmask etcd'),
  restoreUnit: () => ({ hint: 'Put etcd.service back, as it is on the other members' }),
  correctOptions: node => ({
    hint: `To see where its settings are: ${onNode(node, 'systemctl cat etcd')}. If you change its unit: ${onNode(node, 'systemctl daemon-reload')}`,
  }),
  correctDataDirectory: directory => ({ hint: `Set its data directory back to ${directory}` }),
  join: node => ({
    hint: `Start etcd on ${node} with an empty data directory, all members in --initial-cluster, and --initial-cluster-state=existing`,
  }),
};
