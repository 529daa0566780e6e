// Explains why etcd does not find its member's data although they may exist, so that they are not taken for lost.

import { joinAdvice } from '../../../core/commands/advice.ts';
import { offer } from '../../../core/commands/choice.ts';
import { shellCommand } from '../../../core/manual-steps.ts';
import type { EtcdSettings } from '../../../core/platform/settings.ts';
import { certainSettings, writtenSettings } from '../../../etcd/model/restart/obstacles.ts';
import type { DataOwner } from '../../../etcd/model/wal.ts';
import { etcdCommands, type ManualSteps, manualSteps, onNode } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import type { PlacedMember } from '../../situation.ts';
import { timeOf } from '../../words.ts';
import { type ClusterEvidence, type ExaminedNode, hasOnlyImageUnit } from '../check.ts';

/**
 * Returns a finding if a member of a multi-member cluster still has its data, but its settings have reverted to etcd's
 * defaults.
 */
export function lostSettings(member: PlacedMember, node: ExaminedNode, evidence: ClusterEvidence): Finding | undefined {
  const { host, data, unit } = node.report;
  const written = host && node.nextStart && certainSettings(host, node.nextStart.facts);
  const [place] =
    [[data.directory, data.owner] as const, ...data.elsewhere].find(([, owner]) => owner?.memberId === member.id) ?? [];
  if (unit.masked || place === undefined) return undefined;
  if (evidence.cluster.members.length < 2 || member.health === 'healthy') return undefined;
  if (!written) return droppedByScript(node, evidence);
  if (!isBare(written)) return undefined;
  const file = written.values.get('config-file')?.value;
  if (file !== undefined)
    return {
      kind: 'settings-lost',
      text: `etcd on ${node.name} reads only ${file}, because of --config-file, and does not find its settings there; its data are still in ${place}`,
      note: 'Write them into that file as YAML. If they are given as flags or variables, remove --config-file instead',
    };
  return {
    kind: 'settings-lost',
    text: `etcd on ${node.name} has lost its settings, and starts with the defaults; its data are still in ${place}`,
    note: unit.defects?.length
      ? 'Correct the first line that systemd reports. A backslash continues a line only if nothing follows it, not even a space'
      : `Put them back, as on the other members. They are read from ${host?.conditions?.settingsFiles.join(', ')}`,
  };
}

const isBare = ({ values }: EtcdSettings): boolean =>
  !['listen-peer-urls', 'initial-advertise-peer-urls'].some(name => values.has(name));

/** Reports an etcd that runs with its defaults, although the unit gives the member's settings to the script that starts it. */
function droppedByScript(node: ExaminedNode, { site }: ClusterEvidence): Finding | undefined {
  const { host } = node.report;
  const given = host && writtenSettings(host);
  if (host?.startScript === undefined || !host.running || !isBare(host.running) || !given || isBare(given))
    return undefined;
  return {
    kind: 'settings-lost',
    text: `etcd on ${node.name} runs with its defaults, because ${host.startScript} has not passed on the settings of the unit`,
    choices: [offer('Correct that script, and then restart etcd', onNode(node, etcdCommands(site).restart))],
  };
}

/**
 * Explains why etcd would not find its member's data even though they may exist. In that case, the state of the
 * configured data directory proves nothing. `wanted` identifies the member and cluster, as far as they are known.
 */
export function whatHidesData(
  node: Pick<ExaminedNode, 'name' | 'isLocal' | 'role' | 'report'>,
  wanted: Partial<DataOwner>,
  steps: ManualSteps,
): Finding | undefined {
  const { name, report } = node;
  const { unit, data } = report;
  const isOwn = ({ memberId, clusterId }: DataOwner): boolean =>
    (wanted.memberId ?? memberId) === memberId && (wanted.clusterId ?? clusterId) === clusterId;
  const instead = unit.file === undefined ? '' : `, but ${unit.file} would not find them, so don't start that`;
  const missing: Finding = {
    kind: 'unit-missing',
    text: `the unit that starts etcd is missing on ${name}; the member's data are there${instead}`,
    ...steps.restoreUnit(node),
  };
  if (data.owner && isOwn(data.owner)) return unit.exists || unit.hasProcess ? undefined : missing;
  if (data.unmounted !== undefined)
    return {
      kind: 'not-mounted',
      text: `etcd on ${name} can't find its data in ${data.directory}, because ${data.unmounted} is not mounted`,
      command: onNode(node, shellCommand(['mount', data.unmounted])),
      note: `If mounting it fails, have the storage of ${name} checked`,
    };
  const [found] = [...data.elsewhere].find(([, owner]) => isOwn(owner)) ?? [];
  if (found === undefined) return coveredLog(node, isOwn);
  // The mask has replaced the platform's unit file, so unmasking would reveal a different unit.
  if (unit.masked || !unit.exists) return missing;
  if (found === data.directory)
    return {
      kind: 'data-elsewhere',
      text: `etcd on ${name} is started with --wal-dir=${report.settings.get('wal-dir')}, but its write-ahead log is in ${found}/member/wal`,
      note: 'Remove that setting, or stop etcd and move the log there',
    };
  const text = `etcd on ${name} is started with the data directory ${data.directory}, but its data are in ${found}`;
  if (unit.dropIns.length === 0) return { kind: 'data-elsewhere', text, ...steps.correctDataDirectory(found) };
  const aside = [...unit.dropIns.map(file => shellCommand(['mv', file, `${file}.off`])), 'systemctl daemon-reload'];
  return {
    kind: 'data-elsewhere',
    text: `${text}, because of ${unit.dropIns.join(', ')}`,
    choices: [offer('To disable that file', onNode(node, aside.join('; ')))],
  };
}

export const isMemberMasked = (node: ExaminedNode): boolean => node.report.unit.masked && !hasOnlyImageUnit(node);

/** While the unit is masked, the settings that can be read may be those of a package, which the member never had. */
export function maskWithoutData(node: ExaminedNode, steps: ManualSteps): Finding | undefined {
  const { unit, data } = node.report;
  if (unit.hasProcess || data.owner || !steps.unmask) return undefined;
  return {
    kind: 'unit-missing',
    text: `the unit of etcd on ${node.name} is masked, and the member's data were not found`,
    ...joinAdvice(
      {
        note: 'A failed restore may have masked the unit',
        choices: [offer('Remove the mask, but do not start etcd', steps.unmask(node))],
      },
      "If the mask has replaced the unit's file, that must be put back too",
      steps.restoreUnit(node),
    ),
    isLast: true,
  };
}

function coveredLog(
  node: Pick<ExaminedNode, 'name' | 'isLocal' | 'report'>,
  isOwn: (owner: DataOwner) => boolean,
): Finding | undefined {
  const { covered, owner } = node.report.data;
  if (!covered || (covered.owner && !isOwn(covered.owner))) return undefined;
  const unmount = onNode(node, shellCommand(['umount', covered.mountPoint]));
  return {
    kind: 'data-elsewhere',
    text: `etcd on ${node.name} finds ${owner ? 'the write-ahead log of another member' : 'no write-ahead log'}, but the mount at ${covered.mountPoint} covers its own, last written at ${timeOf(covered.writtenMs)}`,
    note: 'An older copy must not be started; in that case, use the playbook replace-failed-member, or restore-cluster if there is no quorum',
    choices: [offer('If the member ran until then, uncover it', unmount)],
  };
}

/** Like `whatHidesData`, for a member of the examined cluster. */
export function hiddenData(member: PlacedMember, node: ExaminedNode, evidence: ClusterEvidence): readonly Finding[] {
  const { isPresumed, cluster, site, overlay } = evidence;
  const wanted = isPresumed ? {} : { memberId: member.id, clusterId: cluster.id };
  const finding = whatHidesData(node, wanted, manualSteps(site, overlay));
  return finding ? [finding] : [];
}
