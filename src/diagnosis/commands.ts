// The commands that status advises, complete for the site that it looks at.
import type { EtcdCluster } from '../core/cluster.ts';
import { type Caller, formatCommand, type NextInputs, STATUS } from '../core/commands/next-command.ts';
import { shellCommand } from '../core/manual-steps.ts';
import type { Finding } from './finding.ts';
import type { NodeState } from './situation.ts';

/** The call of `status`, whose options every command repeats. */
export interface SiteInputs extends Caller {
  /** Absent: the only cluster of a BCM site. */
  readonly cluster?: EtcdCluster;
}

/** For a hint that names a run of a shipped playbook. */
export const runCommand = (
  site: SiteInputs,
  playbook: string,
  inputs?: NextInputs,
  allow?: readonly string[],
): string => formatCommand({ playbook, inputs, allow }, site);

export const commandText = (command: Finding['command'], site: SiteInputs): string | undefined =>
  typeof command === 'object' ? formatCommand(command, site) : command;

export const statusCommand = (site: SiteInputs, ...options: readonly string[]): string =>
  formatCommand({ ...STATUS, options }, site);

/** A shell command on a node. ssh passes its words through a second shell, so all but plain ones are quoted twice. */
export function onNode({ name, isLocal }: Pick<NodeState, 'name' | 'isLocal'>, line: string): string {
  if (isLocal) return line;
  return /^[\w ./=,-]+$/.test(line) ? `${shellCommand(['ssh', name])} ${line}` : shellCommand(['ssh', name, line]);
}

type Step = Pick<Finding, 'command' | 'hint'>;

/** The steps by hand that differ by platform. */
export interface ManualSteps {
  /** Stops etcd so that nothing starts it again. */
  stop(node: NodeState): string;
  restoreUnit(node: Pick<NodeState, 'name' | 'isLocal' | 'role'>): Step;
  correctOptions(node: NodeState): Step;
  correctDataDirectory(directory: string): Step;
  /** Starts a member that was added and has no data yet. */
  join(node: string): Step;
}

const cmsh = (commands: string): string => shellCommand(['cmsh', '-c', commands]);

function bcmSteps(overlay = 'OVERLAY'): ManualSteps {
  const role = `configurationoverlay; use ${overlay}; roles; use etcd::host`;
  return {
    stop: node =>
      node.role?.from === 'overlay'
        ? cmsh(`configurationoverlay; use ${node.role.name}; removefrom nodes ${node.name}; commit`)
        : onNode(node, 'systemctl stop etcd'),
    restoreUnit: node => ({
      hint:
        node.role === null
          ? `No overlay makes BCM run etcd there. To change that: ${cmsh(`configurationoverlay; use ${overlay}; append nodes ${node.name}; commit`)}`
          : `To have BCM write it again: ${onNode(node, 'systemctl restart cmd')}. If that doesn't help: ${cmsh(`device; use ${node.name}; reboot`)}`,
    }),
    correctOptions: () => ({ hint: `Correct the options of its role in cmsh: ${role}` }),
    correctDataDirectory: directory => ({ hint: `Change it back in cmsh: ${role}; set spool ${directory}; commit` }),
    join: node => {
      const learners = `${overlay}-learners`;
      const option = 'roles; use etcd::host; append options "--initial-cluster-state=existing"';
      const nodes = `set priority 510; set allheadnodes no; clear categories; set nodes ${node}`;
      return {
        command: cmsh(`configurationoverlay; clone ${overlay} ${learners}; ${nodes}; ${option}; commit`),
        hint: `If ${learners} exists already: ${cmsh(`configurationoverlay; use ${learners}; set nodes ${node}; commit`)}`,
      };
    },
  };
}

const plainSteps: ManualSteps = {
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

export const manualSteps = ({ cluster }: SiteInputs, overlay?: string): ManualSteps =>
  (cluster?.platform ?? 'bcm') === 'bcm' ? bcmSteps(overlay) : plainSteps;
