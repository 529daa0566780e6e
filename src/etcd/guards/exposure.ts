// Refuses a change after which the platform may delete data that exist only on a protected node.

import type { ExposureRisk, Refusal } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { resolveSelection } from '../../core/platform/node-selection.ts';
import { readHostsToProtect } from '../client/survey/evidence.ts';
import { findUnsavedData } from '../client/survey/unsaved-data.ts';

export async function exposureRefusals(risk: ExposureRisk, probe: Probe): Promise<readonly Refusal[]> {
  const hosts = risk.ifProtected ? await protectedAmong(risk, probe) : risk.hosts;
  const found = await findUnsavedData({ ...risk, hosts }, probe);
  if (found.length === 0) return [];
  const reason = `${risk.deletedBy} would delete the old data of etcd, but ${found.map(one => one.reason).join('; ')}`;
  return [{ name: 'only-copy', reason, choices: found.map(({ remedy }) => remedy) }];
}

async function protectedAmong({ hosts, anyHost, selection }: ExposureRisk, probe: Probe): Promise<readonly string[]> {
  const recorded = await readHostsToProtect(probe);
  const readGroup = probe.platform.provisioner?.groupReader(probe);
  if (recorded.length === 0 || !readGroup) return [];
  const selected = selection && (await resolveSelection(selection, readGroup));
  if (selected) return recorded.filter(host => selected.has(host));
  return anyHost ? recorded : recorded.filter(host => hosts.some(named => probe.hostAt(named) === host));
}
