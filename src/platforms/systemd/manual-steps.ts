import { onNode } from '../../core/manual-steps.ts';
import type { ManualSteps } from '../manual-steps.ts';

export const systemdSteps: ManualSteps = {
  stop: node => onNode(node, 'systemctl disable --now etcd'),
  restoreUnit: () => ({ hint: 'Put etcd.service back, as it is on the other members' }),
  correctOptions: node => ({
    hint: `Correct its settings. To see where they are: ${onNode(node, 'systemctl cat etcd')}`,
  }),
  correctDataDirectory: directory => ({ hint: `Set its data directory back to ${directory}` }),
  join: node => ({
    hint: `Start etcd on ${node} with an empty data directory, all members in --initial-cluster, and --initial-cluster-state=existing`,
  }),
};
