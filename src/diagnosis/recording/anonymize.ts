import { consistentPlaceholders } from '../../facts/anonymize.ts';
import type { Recording } from './recording.ts';

/** The platform's description has tables whose keys are host names. All other keys are names of fields. */
const KEYED_BY_HOST = /_(urls|dirs|names|addresses)$|^addresses$/;

/** Replaces the names and addresses in the text of a recording. `hosts` are all hosts of the inventory. */
export function anonymized(text: string, recording: Recording, hosts: readonly string[]): string {
  const inUrls = [...text.matchAll(/https?:\/\/([a-z][\w.-]{0,252}):\d/gi)].map(([, host = '']) => host);
  const replace = consistentPlaceholders([...hosts, ...namesIn(recording), ...inUrls]);
  const withPlaceholders = (key: string, value: unknown): unknown => {
    if (typeof value === 'string') return key === 'recordingOf' ? value : replace(value);
    if (!KEYED_BY_HOST.test(key) || typeof value !== 'object' || !value || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).map(([host, inner]) => [replace(host), inner]));
  };
  return `${JSON.stringify(JSON.parse(text, withPlaceholders))}\n`;
}

function namesIn({ situation }: Recording): readonly string[] {
  const { nodes, cluster, storedCluster, lock } = situation;
  const ofNodes = nodes.flatMap(({ name, address, report }) => {
    const lines = report?.surroundings ?? {};
    const domains = lines.resolver?.flatMap(line => (line.startsWith('search ') ? line.split(' ').slice(1) : [])) ?? [];
    return [
      ...[name, address, report?.hostName ?? name, ...domains.map(domain => `${name}.${domain}`)],
      ...[report?.certificate, report?.peerCertificate].flatMap(certificate => certificate?.names ?? []),
      ...(lines['host-entries']?.flatMap(line => line.split(' ').slice(1)) ?? []),
    ];
  });
  const members = [cluster, storedCluster].flatMap(one => one?.members.map(({ name }) => name) ?? []);
  const others = [
    situation.spares,
    situation.lastHosts,
    situation.silentHosts,
    Object.keys(situation.description?.peer_urls ?? {}),
  ];
  const callers = [situation.paths?.map(({ from }) => from), situation.apiServers?.map(({ host }) => host)];
  return [
    ...ofNodes,
    ...members,
    ...[...others, ...callers].flatMap(names => names ?? []),
    ...(lock?.who.split('@').slice(1) ?? []),
  ];
}
