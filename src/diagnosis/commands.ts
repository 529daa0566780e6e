// Builds the commands that `quorate status` suggests, with all the options that the examined site needs.

import type { EtcdCluster } from '../core/cluster.ts';
import { type Advice, asSentence, hintOf, writeAdvice } from '../core/commands/advice.ts';
import { type Caller, formatCommand, type NextInputs, STATUS } from '../core/commands/next-command.ts';
import { onNode } from '../core/manual-steps.ts';
import type { ServiceCommands } from '../core/platform/service.ts';
import type { ManualSteps } from '../platforms/manual-steps.ts';
import { platformOf } from '../platforms/registry.ts';
import type { Finding } from './finding.ts';

/** The options with which `status` was called. Every suggested command repeats them. */
export interface SiteInputs extends Caller {
  /** The cluster being examined. If it is absent, the only cluster of a BCM site is assumed. */
  readonly cluster?: EtcdCluster;
}

/** Formats the command that runs a shipped playbook, for use in a hint. */
export const runCommand = (
  site: SiteInputs,
  playbook: string,
  inputs?: NextInputs,
  allow?: readonly string[],
): string => formatCommand({ playbook, inputs, allow }, site);

export const commandText = (command: Finding['command'], site: SiteInputs): string | undefined =>
  typeof command === 'object' ? formatCommand(command, site) : command;

/** Returns the fields of a finding for advice that offers commands. */
export function advising(given: Advice, site: SiteInputs): Pick<Finding, 'hint' | 'advice'> {
  const advice = writeAdvice(given, site);
  const hint = hintOf(advice);
  return hint === undefined ? {} : { hint: asSentence(hint), advice };
}

export const statusCommand = (site: SiteInputs, ...options: readonly string[]): string =>
  formatCommand({ ...STATUS, options }, site);

export { type ManualSteps, onNode };

export const manualSteps = ({ cluster }: SiteInputs, overlay?: string): ManualSteps =>
  platformOf(cluster).manualSteps(overlay);

/** Returns the platform's shell commands for inspecting or restarting etcd on a node. */
export const etcdCommands = ({ cluster }: SiteInputs): ServiceCommands => platformOf(cluster).etcd.commands;

/** Says what to do after the kubelet has refused a static pod. */
export const afterRefusal = (node: Parameters<typeof onNode>[0]): string =>
  `Give the node what the pod lacks, which the kubelet's settings may limit, or have the pod ask for less. The kubelet tries again only after a change of the manifest, or after this: ${onNode(node, 'systemctl restart kubelet')}`;
