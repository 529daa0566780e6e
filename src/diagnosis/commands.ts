// Builds the commands that `quorate status` suggests, with all the options that the examined site needs.

import type { EtcdCluster } from '../core/cluster.ts';
import { type Advice, asSentence, hintOf, writeAdvice } from '../core/commands/advice.ts';
import { type Choice, introduce, offer } from '../core/commands/choice.ts';
import { type Caller, type NextReport, STATUS } from '../core/commands/next-command.ts';
import { type AdvisedNode, onNode } from '../core/manual-steps.ts';
import type { ServiceCommands } from '../core/platform/service.ts';
import type { ManualNode, ManualSteps } from '../platforms/manual-steps.ts';
import { platformOf } from '../platforms/registry.ts';
import type { StatusReport } from './report-schema.ts';
import type { Situation } from './situation.ts';

/** The options with which `status` was called. Every suggested command repeats them. */
export interface SiteInputs extends Caller {
  /** The cluster being examined. If it is absent, the only cluster of a BCM site is assumed. */
  readonly cluster?: EtcdCluster;
}

/** Writes advice as the report has it: in one line, and in parts if it offers commands. */
export function hintFields(advice: Advice, site: SiteInputs): Pick<StatusReport['plan'][number], 'hint' | 'hintParts'> {
  const written = writeAdvice(advice, site);
  const hint = hintOf(written);
  if (hint === undefined) return {};
  const note = written.note === undefined ? [] : [{ text: asSentence(written.note), commands: [] }];
  const offers = written.choices.map(choice => ({ text: introduce(choice), commands: [choice.command] }));
  return { hint: asSentence(hint), ...(offers.length > 0 && { hintParts: [...note, ...offers] }) };
}

export const ACCEPT: NextReport = { ...STATUS, options: ['--accept'] };

export const THEN_RESTART: Choice = offer('Then', { playbook: 'rolling-restart' });

export { type ManualSteps, onNode };

export const manualSteps = ({ cluster }: SiteInputs, overlay?: string): ManualSteps =>
  platformOf(cluster).manualSteps(overlay);

/** Returns the platform's shell commands for inspecting or restarting etcd on a node. */
export const etcdCommands = ({ cluster }: SiteInputs): ServiceCommands => platformOf(cluster).etcd.commands;

export const thenReload = (node: AdvisedNode): Choice => offer('Then', onNode(node, 'systemctl daemon-reload'));

export const seeLog = (node: AdvisedNode, site: SiteInputs, purpose = 'Its log has more'): Choice =>
  offer(purpose, onNode(node, etcdCommands(site).log));

export const seeSettings = (node: AdvisedNode, site: SiteInputs, purpose = 'To see the settings of etcd'): Choice =>
  offer(purpose, onNode(node, etcdCommands(site).settings));

/** Says where the settings of a member are, and how a change of them takes effect. */
export const whereSettingsAre = (
  node: ManualNode,
  { site, overlay }: Pick<Situation, 'overlay'> & { readonly site: SiteInputs },
): Advice => manualSteps(site, overlay).correctOptions(node);

/** Says what to do after the kubelet has refused a static pod. */
export const afterRefusal = (node: AdvisedNode): Advice => ({
  note: "Give the node what the pod lacks, which the kubelet's settings may limit, or have the pod ask for less",
  choices: [
    offer(
      'The kubelet tries again only after a change of the manifest, or after this',
      onNode(node, 'systemctl restart kubelet'),
    ),
  ],
});
