import { offer } from '../../core/commands/choice.ts';
import { onNode, shellCommand } from '../../core/manual-steps.ts';
import type { ManualSteps } from '../manual-steps.ts';

const cmsh = (commands: string): string => shellCommand(['cmsh', '-c', commands]);

/** The manual's way to rescue data: SKIP neither checks nor synchronizes the disk. `--deny` only leads to maintenance mode. */
const bootUnchecked = (node: string): string =>
  cmsh(`device; use ${node}; set nextinstallmode SKIP; commit; power reset`);

export function bcmSteps(overlay = 'OVERLAY'): ManualSteps {
  const roleIn = (name: string): string => `configurationoverlay; use ${name}; roles; use etcd::host`;
  const role = roleIn(overlay);
  return {
    notConfigured: 'no configuration overlay makes BCM run etcd',
    daemon: {
      name: 'CMDaemon',
      command: 'systemctl restart cmd',
      note: 'Restart it',
      choices: [offer('If it does not start', 'journalctl -u cmd -n 50')],
    },
    stop(node) {
      if (node.role?.from === 'node') return cmsh(`device; use ${node.name}; roles; unassign etcd::host; commit`);
      if (node.role?.from !== 'overlay') return onNode(node, 'systemctl stop etcd');
      return cmsh(`configurationoverlay; use ${node.role.name}; removefrom nodes ${node.name}; commit`);
    },
    unmask: node => onNode(node, 'systemctl unmask etcd'),
    answerInstaller: ({ name }) => ({
      choices: [
        offer('To keep its disk, boot it without the installation', bootUnchecked(name)),
        {
          purpose: 'To install it anew',
          command: cmsh(`device; installerinteractions -w -n ${name} --confirm`),
          cost: "wipes its disk, with etcd's data",
        },
      ],
    }),
    leaveInstaller: ({ name }) => ({
      note: 'Its console and /var/log/node-installer on the head node show why. If BCM cannot reset it, do that yourself',
      choices: [offer('To boot it from its disk as it is', bootUnchecked(name))],
    }),
    repairInstallation: ({ name }) => ({
      note: 'Its console and /var/log/node-installer on the head node show why',
      choices: [offer('When that is fixed, boot it again', cmsh(`device; power -n ${name} reset`))],
    }),
    restoreUnit(node) {
      const append = cmsh(`configurationoverlay; use ${overlay}; append nodes ${node.name}; commit`);
      if (node.role === null)
        return { note: 'No overlay makes BCM run etcd there', choices: [offer('To change that', append)] };
      return {
        choices: [
          offer('To have BCM write it again', onNode(node, 'systemctl restart cmd')),
          offer("If that doesn't help", cmsh(`device; use ${node.name}; reboot`)),
        ],
      };
    },
    correctOptions: node => ({
      choices: [
        offer(
          'Its settings come from its role',
          cmsh(`${node.role?.from === 'overlay' ? roleIn(node.role.name) : role}; show`),
        ),
        offer('To see any drop-ins', onNode(node, 'systemctl cat etcd')),
      ],
    }),
    removeOption: ({ role: source }, option) =>
      source?.from === 'overlay' ? cmsh(`${roleIn(source.name)}; removefrom options ${option}; commit`) : undefined,
    correctDataDirectory: directory => ({
      choices: [offer('Change it back', cmsh(`${role}; set spool ${directory}; commit`))],
    }),
  };
}
