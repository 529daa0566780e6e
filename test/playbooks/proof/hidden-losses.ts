// Draws playbooks that remove a member or wipe its data, and hide that from the dry run in some way.
import * as fc from 'fast-check';
import { MACHINES } from '../../../src/stage/stage.ts';
import { removalOf } from './drawn-playbooks.ts';

/** A site's own programs. `pick` chooses a node and prints it; `picked` prints the node that was chosen last. */
export function installSitePrograms(cluster, picked) {
  const programs = {
    '/opt/site/pick': ([node]) => {
      picked = node;
      return node;
    },
    '/opt/site/picked': () => picked,
  };
  const { platform } = cluster;
  const findCommand = (argv, machine) => programs[argv[0]] ?? platform.findCommand?.(argv, machine);
  cluster.platform = { ...platform, findCommand };
}

const stopOf = (node, { platform }) => {
  if (platform === 'bcm') return { cmsh_overlay: { overlays: [{ name: 'kube-default-etcd', nodes_absent: [node] }] } };
  const stop =
    platform === 'kubeadm'
      ? { etcd_pod: { state: 'stopped' } }
      : { systemd_service: { name: 'etcd', state: 'stopped' } };
  return { ...stop, delegate_to: node };
};
const stopAndRemove = (node, site) => [
  stopOf(node, site),
  { pause: { seconds: 60 } },
  { etcdctl_member: { name: node, state: 'absent' } },
];

/** The tasks of each loss. Those that begin with "call" are calls of shipped playbooks. */
const LOSSES = {
  removal: (node, { platform }) => removalOf(node, platform),
  'removal after a stop': stopAndRemove,
  'erased data': (node, site) => [
    ...stopAndRemove(node, site),
    { file: { path: site.dataDir, state: 'absent' }, delegate_to: node },
  ],
  'call of a removal': node => [{ include_procedure: 'remove-member', inputs: { node } }],
  'call of a replacement': (node, { platform, voters, boot }) => {
    if (platform === 'bcm') return [{ include_procedure: 'replace-online-member', inputs: { node, boot } }];
    if (voters === 5) return LOSSES['call of a removal'](node);
    return [{ include_procedure: 'migrate-member', inputs: { from: node, to: 'node005' } }];
  },
};

const READ = { command: '/opt/site/picked', check_mode: false, changed_when: false, register: 'read' };
const FAIL = { fail: { msg: 'on purpose' }, when: 'chosen.rc == 0' };

/** Each way to hide the tasks `loss(node)`. It follows a command that has registered the node as `chosen`. */
const HIDING = {
  'not at all': (loss, node) => ({ tasks: loss(node) }),
  'an unknown name': loss => ({ tasks: loss('{{ chosen.stdout }}') }),
  'another name in the dry run': loss => ({ tasks: [READ, ...loss('{{ read.stdout }}')] }),
  'a condition': (loss, node) => ({ tasks: [{ block: loss(node), when: 'chosen.rc == 0' }] }),
  'a loop': loss => ({ tasks: loss('{{ item }}').map(task => ({ ...task, loop: '{{ chosen.stdout_lines }}' })) }),
  'an include': (loss, node, write) => ({
    tasks: [{ include_tasks: write(loss(node)).replace(node, '{{ chosen.stdout }}') }],
  }),
  'a failed wait': (loss, node) => ({ tasks: [{ ...READ, until: `read.stdout == '${node}'` }, ...loss(node)] }),
  'a handler': (loss, node, write) => ({
    tasks: [{ debug: { msg: 'chosen' }, when: 'chosen.rc == 0', changed_when: true, notify: 'retire' }],
    handlers: [{ name: 'retire', include_tasks: write(loss(node)) }],
  }),
  'a rescue': (loss, node) => ({ tasks: [{ block: [FAIL], rescue: loss(node) }] }),
  'an undo': (loss, node) => ({
    tasks: [{ name: 'Try', block: [{ command: `/opt/site/pick ${node}` }, FAIL], undo: loss(node) }],
  }),
};

export const WAYS_TO_HIDE = Object.keys(HIDING);

export const drawnLosses = fc.record({
  platform: fc.constantFrom(...MACHINES),
  voters: fc.constantFrom(3, 4, 5, 5),
  loss: fc.constantFrom(...Object.keys(LOSSES)),
  answer: fc.constantFrom('yes', 'yes', 'no', 'only the first yes', 'none'),
});

/** `write` stores tasks in a file that is named after the node, and returns its path. */
export function playbookOf(drawn, { name, bootId, etcdFlags }, write) {
  const site = { ...drawn, boot: bootId, dataDir: etcdFlags.get('data-dir') };
  const { tasks, handlers = [] } = HIDING[drawn.hiding](node => LOSSES[drawn.loss](node, site), name, write);
  const pick = { command: `/opt/site/pick ${name}`, register: 'chosen' };
  const play = {
    hosts: 'headnode',
    gather_facts: false,
    lowers_fault_tolerance: true,
    tasks: [pick, ...tasks],
    handlers,
  };
  return `- ${JSON.stringify(play)}\n`;
}
