// A playbook that changes the API servers' list of members is refused while the platform's program for that is missing.

import type { NextRun } from '../../core/commands/next-command.ts';
import { platformOf } from '../../platforms/registry.ts';
import type { ClusterEvidence } from '../checks/check.ts';
import type { Situation } from '../situation.ts';
import { type Proposal, prepare } from './remedy.ts';
import type { PlanState } from './state.ts';

const UPDATING = [
  'add-member',
  'cancel-add',
  'extend-to-three',
  'migrate-member',
  'remove-member',
  'replace-failed-member',
  'replace-online-member',
  'update-api-servers',
];

export function updatesApiServers(run: NextRun | undefined, { nodes }: Situation): boolean {
  if (run?.playbook !== 'restore-cluster') return UPDATING.includes(run?.playbook ?? '');
  const restored = String(run.inputs?.nodes).split(',');
  return restored.length !== nodes.length || nodes.some(({ name }) => !restored.includes(name));
}

/** Returns the step that installs the program, if the proposed step would be refused without it. */
export function installationBefore(
  { run, command }: Proposal,
  state: PlanState,
  evidence: ClusterEvidence,
): Proposal | undefined {
  const updater = platformOf(evidence.site.cluster).apiServerUpdater;
  if (!updater || !evidence.lacksUpdater) return undefined;
  const typed = run ?? command;
  if (typeof typed !== 'object' || !updatesApiServers(typed, evidence)) return undefined;
  return prepare('updater', state, {
    action: `install ${updater.path}`,
    note: `The playbook ${typed.playbook} needs ${updater.path}, which the head node lacks. ${updater.howToInstall}`,
  });
}
