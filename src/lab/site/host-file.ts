import { type HostName, isHeadNode } from '../names.ts';

/** A file, link or directory on one host. Parent directories get mode 0755 unless they are listed themselves. */
export type HostFile = {
  readonly path: string;
  /** The ID of the owner and of the group, if that is not root. */
  readonly owner?: number;
} & ({ readonly text: string; readonly mode?: number } | { readonly linkTo: string } | { readonly directory: number });

const UNITS = '/etc/systemd/system';

/** Returns the files of a systemd unit that starts at boot. */
export const enabledUnit = (name: string, text: string): HostFile[] => [
  { path: `${UNITS}/${name}`, text: `${text}\n[Install]\nWantedBy=multi-user.target\n` },
  { path: `${UNITS}/multi-user.target.wants/${name}`, linkTo: `${UNITS}/${name}` },
];

/** Returns the files of the head node's inventory, which has all nodes in one group. */
export function inventoryFiles(group: string, hosts: readonly HostName[]): HostFile[] {
  const nodes = hosts.filter(host => !isHeadNode(host)).map(({ name, ip }) => `${name} ansible_host=${ip}\n`);
  return [
    { path: '/etc/ansible/ansible.cfg', text: '[defaults]\ninventory = /etc/ansible/hosts\n' },
    { path: '/etc/ansible/hosts', text: `[${group}]\n${nodes.join('')}` },
  ];
}
