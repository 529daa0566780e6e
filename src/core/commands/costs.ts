// The cost of each command that quorate may suggest. It is printed beside the command, whoever suggests that.
import { inputTexts, type NextCommand } from './next-command.ts';

type Inputs = Readonly<Record<string, string | undefined>>;

const LOSES_LATER_WRITES = 'loses what was written after the snapshot';

/** The shipped playbooks that remove a member, destroy data or leave etcd stopped. */
const PLAYBOOK_COSTS: Readonly<Record<string, (inputs: Inputs) => string | undefined>> = {
  'cancel-add': ({ node, id }) => `removes the learner ${node ?? id ?? 'that you name'}`,
  'remove-member': ({ node, id }) => `removes ${node ?? id ?? 'a member'} for good`,
  'migrate-member': ({ from = 'the old node' }) => `removes ${from} for good`,
  'replace-failed-member': ({ node = 'the node' }) => `removes the member on ${node} for good`,
  'replace-online-member': ({ node = 'the node', way }) =>
    `wipes the disks of ${node}, and removes its member${way === 'rsync' ? ' if the copy is stale' : ''}`,
  'backup-member': ({ node = 'the node' }) => `leaves etcd stopped on ${node}`,
  'shut-down-member': ({ node = 'the node' }) => `switches ${node} off`,
  'stop-old-members': ({ nodes = 'the nodes' }) => `leaves etcd stopped on ${nodes.replaceAll(',', ', ')}`,
  'restore-member': ({ node = 'the node' }) => `overwrites etcd's data on ${node} with the copy`,
  'restore-cluster': () => LOSES_LATER_WRITES,
  'rebuild-control-plane': () => LOSES_LATER_WRITES,
  'restore-keys': ({ overwrite }) => (overwrite === 'true' ? 'overwrites the present values' : undefined),
  compact: () => 'deletes the old values of keys',
};

/** The risks that stop the cluster or lose data if `--allow` accepts them. */
const RISK_COSTS: Readonly<Record<string, string>> = {
  'quorum-lost': 'stops all writes until enough voters are back',
  'restart-all': 'stops all writes while the members restart',
  'voters-down': 'may cost the quorum',
  'unknown-effect': 'may cost the quorum',
  'learner-down': 'may cost the quorum',
  'last-voter': 'ends the cluster',
  'only-copy': 'may destroy the only copy of some writes',
  'backup-not-kept': 'a boot may delete the snapshots',
  'shared-data': "may destroy another member's data",
  'newer-data': LOSES_LATER_WRITES,
  'has-quorum': LOSES_LATER_WRITES,
  'unplanned-update': 'may update etcd for good',
  unfinishable: 'may stop halfway',
};

/** Returns the cost of a command, such as "wipes the disks of node003", or undefined if it has none worth naming. */
export function costOf(run: NextCommand, member?: string): string | undefined {
  if ('report' in run) return undefined;
  const inputs = { node: member, ...Object.fromEntries(inputTexts(run.inputs ?? {})) };
  const ofPlaybook = Object.hasOwn(PLAYBOOK_COSTS, run.playbook) ? PLAYBOOK_COSTS[run.playbook]?.(inputs) : undefined;
  const ofRisks = Object.entries(RISK_COSTS).flatMap(([risk, cost]) => (run.allow?.includes(risk) ? cost : []));
  return [...new Set([ofPlaybook ?? [], ofRisks].flat())].join('; ') || undefined;
}
