// Checks whether each member would come back from a restart or a reboot.

import { type Advice, joinAdvice } from '../../../core/commands/advice.ts';
import { offer } from '../../../core/commands/choice.ts';
import { onNode, shellCommand } from '../../../core/manual-steps.ts';
import { certainSettings, type StartObstacle } from '../../../etcd/model/restart/obstacles.ts';
import { OWN_SETTING } from '../../../facts/host/node-report.ts';
import { startsAtBoot } from '../../../host/boot.ts';
import { platformOf } from '../../../platforms/registry.ts';
import { seeSettings, THEN_RESTART, thenReload, whereSettingsAre } from '../../commands.ts';
import type { Finding, FindingKind } from '../../finding.ts';
import type { PlacedMember } from '../../situation.ts';
import { certificateObstacles } from '../certificates.ts';
import {
  type Check,
  type ClusterEvidence,
  describeUnexamined,
  type ExaminedNode,
  examinedMembers,
  hasOnlyImageUnit,
} from '../check.ts';

const KIND_OF_OBSTACLE = {
  data: 'data-deleted',
  settings: 'option-wrong',
  file: 'cannot-start',
  limit: 'cannot-start',
  starter: 'need-failed',
  version: 'version-refused',
} as const satisfies Record<StartObstacle['kind'], FindingKind>;

export const checkRestart: Check = evidence => {
  const members = examinedMembers(evidence).filter(({ member }) => member.role === 'voter');
  const serving = members.filter(({ member }) => member.health === 'healthy');
  const unproven = members.filter(({ node }) => !node.nextStart).map(({ node }) => node.name);
  const gaps =
    unproven.length > 0
      ? [
          `the files on ${unproven.toSorted().join(', ')} could not be inspected, which needs root and a host that answers in time`,
        ]
      : [];
  return {
    remarks: serving.flatMap(({ member, node }) => changesAtRestart(member, node)),
    gaps: [
      ...describeUnexamined(evidence),
      ...gaps,
      ...members.flatMap(({ node }) => node.nextStart?.whyUntried ?? []),
    ],
    proof: 'nothing in the files, settings and limits of a serving voter would keep it from starting again',
  };
};

export function startFindings(node: ExaminedNode, evidence: ClusterEvidence): readonly Finding[] {
  if (hasOnlyImageUnit(node)) return [];
  const { name, report, nextStart } = node;
  const { site } = evidence;
  const state = report.unit.state === 'active' ? 'would not start again' : "can't start";
  const obstacles = nextStart?.obstacles.filter(one => !isReportedElsewhere(one, node, evidence)) ?? [];
  // A supervisor in a crash loop may have had a process when the settings were read. On a fresh node it always exits.
  if (report.unit.exists && report.unit.isStarterCrashing && !report.unit.hasProcess && obstacles.length === 0) {
    const text = `etcd on ${name} can't start, because ${platformOf(site.cluster).bootUnit} keeps exiting`;
    return [{ ...failingStarter(node, evidence), text }];
  }
  return obstacles.map(({ kind, why, fix, command, choices = [] }) => {
    const text = `etcd on ${name} ${kind === 'version' ? 'must not be started' : state}, because ${why}`;
    const starterFails = report.unit.isStarterCrashing || report.unit.isStarterRefused;
    if (kind === 'starter' && starterFails) return { ...failingStarter(node, evidence), text };
    const finding = { kind: KIND_OF_OBSTACLE[kind], text, command: command && onNode(node, command) };
    if (kind === 'data') return { ...finding, ...howToSave(name) };
    const onHost = choices.map(choice => offer(choice.purpose, onNode(node, choice.command)));
    const limit = kind === 'limit' ? [seeSettings(node, site, 'To see where it is set')] : [];
    const settings = kind === 'settings' ? whereSettingsAre(node, evidence) : undefined;
    return { ...finding, ...joinAdvice({ note: fix, choices: [...limit, ...onHost] }, settings) };
  });
}

/** etcd opens its database by name for a snapshot, so the usual playbook would hang. */
const howToSave = (node: string): Advice => ({
  note: "Don't stop it. The cluster must be restored from a snapshot of its data",
  choices: [offer('Save its data', { playbook: 'snapshot-without-quorum', inputs: { node } })],
});

/** The open files of a member that is down say nothing about its next start. */
export const obstaclesToStart = (node: ExaminedNode, evidence: ClusterEvidence): readonly Finding[] =>
  startFindings(node, evidence).filter(({ kind }) => kind !== 'data-deleted');

/** Another start would fail like those that systemd makes, so this gives the error instead of a command. */
function failingStarter(node: ExaminedNode, { site }: ClusterEvidence): Omit<Finding, 'text'> {
  const { bootUnit } = platformOf(site.cluster);
  const finding = { kind: 'need-failed', evidence: node.report.unit.errorsOfNeeds } as const;
  if (node.report.unit.isStarterRefused)
    return {
      ...finding,
      note: `systemd refuses the unit of ${bootUnit}. Correct it`,
      choices: [offer('To see its files', onNode(node, `systemctl cat ${bootUnit}`)), thenReload(node)],
    };
  return {
    ...finding,
    note: `systemd keeps starting ${bootUnit}, and it exits each time. Remove the cause, and it starts by itself`,
    choices: [offer('Its log has more', onNode(node, `journalctl -u ${bootUnit} -n 30`))],
  };
}

/**
 * True if another finding covers this obstacle with a better remedy: a read-only disk, a missing certificate, or a node
 * without data, which is set up again anyway.
 */
function isReportedElsewhere({ path }: StartObstacle, node: ExaminedNode, evidence: ClusterEvidence): boolean {
  const { data, host } = node.report;
  if (path === undefined || path === host?.nextStart?.program) return false;
  if (path.startsWith(data.directory)) return !data.writable;
  return !data.owner || certificateObstacles(node, evidence).length > 0;
}

export function bootFindings(node: ExaminedNode, { site }: ClusterEvidence): readonly Finding[] {
  const { name, report } = node;
  const { unit, data, disk } = report;
  const { bootUnit, traits } = platformOf(site.cluster);
  const isStartedAtBoot = bootUnit !== undefined || traits.writes_settings;
  const found: Finding[] = [];
  if (bootUnit !== undefined && startsAtBoot(unit.atBoot) === false)
    found.push({
      kind: 'not-enabled',
      text: `etcd on ${name} would not start after a reboot, because the unit ${bootUnit} is not enabled`,
      command: onNode(node, shellCommand(['systemctl', 'enable', bootUnit])),
    });
  if (/^(true|t|1)$/i.test(report.traits.get('--unsafe-no-fsync') ?? ''))
    found.push({
      kind: 'data-not-durable',
      text: `etcd on ${name} would lose acknowledged writes in a power failure, because it has --unsafe-no-fsync`,
      note: 'Remove that setting',
      choices: [THEN_RESTART],
    });
  if (data.unmounted !== undefined)
    found.push({
      kind: 'data-not-durable',
      text: `etcd on ${name} would not find its present data after a reboot: /etc/fstab has ${data.unmounted}, which is not mounted now`,
      note: 'Remove that entry, or stop etcd and move its data to that file system. Do not mount it while etcd runs',
    });
  else if (isStartedAtBoot && disk.type === 'tmpfs')
    found.push({
      kind: 'data-not-durable',
      text: `etcd on ${name} would lose its data in a reboot, because ${disk.mountPoint} is a file system in memory`,
      note: 'Stop etcd and move its data to a disk, on one member at a time',
    });
  return found;
}

function changesAtRestart({ status }: PlacedMember, node: ExaminedNode): readonly string[] {
  const { name, installedVersion = status?.version } = node;
  const update =
    installedVersion === status?.version ? [] : [`version ${installedVersion} instead of ${status?.version}`];
  const changes = [...update, ...pendingSettings(node)];
  if (changes.length === 0 || node.nextStart?.obstacles.length) return [];
  return [`at its next start, etcd on ${name} gets ${changes.join(', ')}`];
}

/** Describes the settings on disk that the running process does not have yet. */
export function pendingSettings({ report: { host }, nextStart }: ExaminedNode): readonly string[] {
  const written = host && nextStart && certainSettings(host, nextStart.facts);
  if (!written || !host.running) return [];
  const { values } = host.running;
  const names = [...new Set([...values.keys(), ...written.values.keys()])];
  const flags = names
    .filter(name => values.get(name)?.value !== written.values.get(name)?.value)
    .flatMap(name => {
      if (name === 'auth-token') return `another --${name}`;
      if (OWN_SETTING.test(name)) return [];
      return written.values.has(name) ? `--${name}=${written.values.get(name)?.value}` : `no --${name}`;
    });
  // etcd reads its configuration file and its CA files only at startup, unlike its own certificates.
  const readOnce = [
    written.values.get('config-file')?.value,
    written.serverCertificate.authority,
    written.peerCertificate.authority,
  ];
  const files = new Set(nextStart.facts.changed.filter(path => readOnce.includes(path)));
  return [...flags, ...[...files].map(path => `the changed ${path}`)];
}
