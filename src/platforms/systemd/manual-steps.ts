import { offer } from '../../core/commands/choice.ts';
import { onNode } from '../../core/manual-steps.ts';
import type { ManualSteps } from '../manual-steps.ts';

export const systemdSteps: ManualSteps = {
  notConfigured: 'no unit runs etcd',
  stop: node => onNode(node, 'systemctl disable --now etcd'),
  unmask: node => onNode(node, 'systemctl unmask etcd'),
  restoreUnit: () => ({ note: 'Put etcd.service back, as it is on the other members' }),
  correctOptions: node => ({
    choices: [
      offer('To see where its settings are', onNode(node, 'systemctl cat etcd')),
      offer('If you change its unit', onNode(node, 'systemctl daemon-reload')),
    ],
  }),
  correctDataDirectory: directory => ({ note: `Set its data directory back to ${directory}` }),
  join: node => ({
    note: `Start etcd on ${node} with an empty data directory, all members in --initial-cluster, and --initial-cluster-state=existing`,
  }),
};
