// Reports differences between members that serve: as a warning if etcd needs them to agree, and otherwise as a note.

import { type Advice, joinAdvice } from '../../core/commands/advice.ts';
import { offer } from '../../core/commands/choice.ts';
import { MUST_AGREE } from '../../etcd/model/must-agree.ts';
import { isTrue } from '../../etcd/model/new-cluster.ts';
import { effectiveSettings } from '../../etcd/model/settings.ts';
import {
  mixedSeries,
  OLDEST_FOR_ADDITIONS,
  OLDEST_SUPPORTED,
  versionBelow,
  versionsOf,
} from '../../etcd/model/version.ts';
import { platformOf, supports } from '../../platforms/registry.ts';
import { type SiteInputs, THEN_RESTART, whereSettingsAre } from '../commands.ts';
import { type Finding, nodesOf } from '../finding.ts';
import {
  type Check,
  type ClusterEvidence,
  describeUnexamined,
  type ExaminedNode,
  examinedMembers,
  nodeOfMember,
  nodesWhere,
} from './check.ts';
import { compareWithOthers, type Difference, summarizeDifferences } from './clues/differences.ts';

export const checkSettings: Check = evidence => ({
  remarks: [
    ...farFromDefaults(evidence),
    ...disabledFeatures(evidence),
    ...ignoredFlags(evidence),
    ...openToAll(evidence),
    ...outliers(evidence).flatMap(({ harmless }) => summarizeDifferences(harmless)),
  ],
  gaps: describeUnexamined(evidence),
  proof: 'the members agree in their minor version, timeouts and size limits',
});

export const disagreeingSettings = (evidence: ClusterEvidence): readonly Finding[] =>
  outliers(evidence).flatMap(({ node, harmful }) =>
    harmful.length > 0 ? settingsDiffer(node, harmful, evidence) : [],
  );

interface Outlier extends Readonly<Record<'harmful' | 'harmless', readonly Difference[]>> {
  readonly node: ExaminedNode;
}

/**
 * Compares each serving member with the others. Of only two, neither is the outlier, so the first is skipped and each
 * difference is shown once. A single one is skipped too, because members that fail are no model for it.
 */
function outliers(evidence: ClusterEvidence): readonly Outlier[] {
  const serving = examinedMembers(evidence).filter(({ member }) => member.health === 'healthy');
  const nodes = serving.slice(serving.length <= 2 ? 1 : 0).map(({ node }) => node);
  return nodes
    .filter(node => !node.nextStart?.obstacles.length)
    .map(node => {
      const found = compareWithOthers(node, evidence);
      const harmful = found.filter(({ trait }) => MUST_AGREE.has(trait));
      return { node, harmful, harmless: found.filter(one => !harmful.includes(one)) };
    });
}

/**
 * Lists the settings that are the same on all members but differ from etcd's default by a factor of ten or more.
 * Comparing the members with each other cannot reveal such a mistake.
 */
function farFromDefaults(evidence: ClusterEvidence): readonly string[] {
  const members = examinedMembers(evidence);
  return [...MUST_AGREE].flatMap(([flag, usual]) => {
    const [value, ...others] = new Set(members.map(({ node }) => node.report.traits.get(flag)));
    const ratio = Number(value) / Number(usual);
    const isFar = ratio >= 10 || (ratio > 0 && ratio <= 0.1);
    return isFar && others.length === 0
      ? [`all members have ${flag}=${value}, which is far from etcd's default of ${usual}`]
      : [];
  });
}

/** etcd takes this 0 literally, unlike that of its other limits. The checks only read, so they do not run into it. */
export const refusesWrites = ({ report }: ExaminedNode): boolean =>
  report.host?.running?.values.get('max-request-bytes')?.value === '0';

export function refusedWrites(evidence: ClusterEvidence): readonly Finding[] {
  const note = 'Remove that setting';
  const text = (names: string, verb: string): string =>
    `with --max-request-bytes=0, etcd on ${names} ${verb} every write as too large`;
  const refusing = nodesWhere(refusesWrites, evidence);
  if (refusing) return [{ kind: 'writes-refused', text: text(refusing, 'refuses'), note, choices: [THEN_RESTART] }];
  const pending = nodesWhere(({ report }) => report.traits.get('--max-request-bytes') === '0', evidence);
  if (!pending) return [];
  return [{ kind: 'requests-fail', text: `after its next start ${text(pending, 'would refuse')}`, note }];
}

/** The features that etcd has by default, each with what happens without it. */
const FEATURES = {
  '--enable-grpc-gateway': 'clients that send JSON over HTTP get a 404',
  '--strict-reconfig-check': 'etcd accepts changes of the membership that cost it the quorum',
};

function disabledFeatures(evidence: ClusterEvidence): readonly string[] {
  const members = examinedMembers(evidence);
  const isOffEverywhere = (flag: string): boolean =>
    members.length > 0 && members.every(({ node }) => /^(false|f|0)$/i.test(node.report.traits.get(flag) ?? ''));
  return Object.entries(FEATURES)
    .filter(([flag]) => isOffEverywhere(flag))
    .map(([flag, effect]) => `all members have ${flag}=false, so ${effect}`);
}

/** TLS alone only encrypts. etcd asks clients for a certificate if either of the two settings is there. */
function openToAll(evidence: ClusterEvidence): readonly string[] {
  const open = nodesWhere(({ report: { traits } }) => {
    const asksClients = Boolean(traits.get('--trusted-ca-file')) || isTrue(traits.get('--client-cert-auth'));
    return traits.has('--cert-file') && !asksClients;
  }, evidence);
  const effect = 'so anybody who reaches it can read and write, unless authentication is on';
  return open ? [`etcd on ${open} asks clients for no certificate, ${effect}`] : [];
}

/** With a configuration file, etcd ignores its flags. Only those that would make a difference are listed. */
function ignoredFlags(evidence: ClusterEvidence): readonly string[] {
  const members = examinedMembers(evidence).flatMap(({ node: { name, report } }) => {
    const settings = report.host && effectiveSettings(report.host);
    const file = settings?.values.get('config-file')?.value;
    if (!settings || !file) return [];
    const ignored = [...settings.flags].filter(([flag, { value }]) => settings.values.get(flag)?.value !== value);
    const flags = ignored.map(([flag]) => `--${flag}`).join(', ');
    return flags ? [{ node: name, text: `ignores ${flags}, because it takes all its settings from ${file}` }] : [];
  });
  const groups = Map.groupBy(members, ({ text }) => text);
  return [...groups].map(([text, group]) => `etcd on ${nodesOf(group).toSorted().join(', ')} ${text}`);
}

function settingsDiffer(node: ExaminedNode, found: readonly Difference[], evidence: ClusterEvidence): Finding {
  const restart = offer('Then', { playbook: 'rolling-restart', inputs: { nodes: node.name } });
  return {
    kind: 'settings-differ',
    node: node.name,
    text: `settings that must be the same on all members differ: ${summarizeDifferences(found).join('; ')}`,
    ...joinAdvice(whereSettingsAre(node, evidence), { choices: [restart] }),
  };
}

/** Reports members with the same name. They work, but --initial-cluster cannot tell them apart. */
export function sharedNames(evidence: ClusterEvidence): readonly Finding[] {
  const { cluster } = evidence;
  const serving = cluster.members.filter(({ health }) => health === 'healthy');
  // A name in the settings takes effect at the next start. One with a variable is not known before that.
  const claims = serving.flatMap(member => {
    // The settings of a node are those of one member, even if it runs a second one.
    const report = nodeOfMember(evidence, member)?.report;
    const isAlone = !serving.some(other => other !== member && other.node === member.node);
    const written = (isAlone && report?.settings.get('name')) || '';
    const names = new Set([member.name, /[$`%]/.test(written) ? '' : written]);
    return [...names].map(name => ({ name, node: member.node }));
  });
  return [...Map.groupBy(claims, ({ name }) => name)]
    .filter(([name, members]) => name && members.length > 1)
    .map(([name, members]) => ({
      kind: 'name-shared',
      text: `the members on ${nodesOf(members).toSorted().join(', ')} share the name ${name}, so no new member can join`,
      note: 'Give each its own --name, and keep its data directory',
      choices: [THEN_RESTART],
    }));
}

export function mixedVersions({ cluster, site }: ClusterEvidence): Finding | undefined {
  const versions = versionsOf(cluster);
  if (mixedSeries(versions) === undefined) return undefined;
  const running = (version: string): readonly string[] =>
    nodesOf(cluster.members.filter(({ status }) => status?.version === version)).toSorted();
  return {
    kind: 'versions-differ',
    text: `the members run different minor versions of etcd: ${versions.map(one => `${one} on ${running(one).join(', ')}`).join('; ')}`,
    ...howToUpdate(`To finish the update to ${versions.at(-1)}`, versions.slice(0, -1).flatMap(running), site),
  };
}

export function oldVersion({ cluster, site }: ClusterEvidence): Finding | undefined {
  const versions = versionsOf(cluster);
  const old = versionBelow(OLDEST_FOR_ADDITIONS, versions);
  if (old === undefined) return undefined;
  const isSupported = versionBelow(OLDEST_SUPPORTED, versions) === undefined;
  const consequence = isSupported
    ? 'with which the addition of a member can cost the quorum'
    : 'with which quorate can do nothing but the update';
  const nodes = nodesOf(cluster.members).toSorted();
  const newest = isSupported ? `etcd ${OLDEST_FOR_ADDITIONS} or newer` : `the latest etcd ${OLDEST_SUPPORTED}`;
  return {
    kind: 'version-old',
    text: `the cluster runs etcd ${old}, ${consequence}`,
    ...howToUpdate(`To get ${newest}`, nodes, site),
  };
}

function howToUpdate(goal: string, nodes: readonly string[], { cluster }: SiteInputs): Advice {
  const { note, choices = [] } = platformOf(cluster).advice.install(nodes);
  const restart = supports(cluster, 'update-etcd') ? [offer('Then', { playbook: 'update-etcd' })] : [];
  return { note: `${goal}, ${note}`, choices: [...choices, ...restart] };
}
