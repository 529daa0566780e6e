// Derives each node's etcd.service from its roles, and compares two versions of that unit.

import { CURRENT_ETCD } from '../../image/files.ts';
import { etcdAddressOf, type SiteTraits } from '../../site/traits.ts';
import type { CmObject, Role, State, Value } from '../state.ts';
import { effectiveRoles } from './effective-roles.ts';
import { environmentModules } from './environment-module.ts';
import type { NodeFile } from './node-file.ts';

/** The certificate directory that the environment module and the vendor's article use. */
export const CERTIFICATE_DIR = '/cm/local/apps/etcd/var/etc';
export const UNIT_PATH = '/etc/systemd/system/etcd.service';
/** The path of etcd's settings file. BCM's manual does not give its format, so the lab uses an environment file. */
const SETTINGS_FILE = `${CURRENT_ETCD}/etc/cm-etcd.conf`;
const PROGRAM = `${CURRENT_ETCD}/bin/etcd`;
const START_SCRIPT = `${CURRENT_ETCD}/etc/start-etcd`;
/** If the settings are in a separate file, CMDaemon keeps an equivalent unit with flags here, for comparisons. */
export const UNIT_RECORD = '/var/lib/cmd/etcd.service';
const SERVER_FILES = { certificate: `${CERTIFICATE_DIR}/server.pem`, key: `${CERTIFICATE_DIR}/server.key` };

/** The defaults of an object in cmsh's mode `etcd`. The names of the certificate's files are assumed. */
export const CLUSTER_DEFAULTS = {
  membercertificate: `${CERTIFICATE_DIR}/member.pem`,
  membercertificatekey: `${CERTIFICATE_DIR}/member.key`,
  heartbeatinterval: 100,
  electiontimeout: 1000,
} as const;

/** The node that a certificate is issued to, and the paths at which it is stored. */
export interface CertificateOwner {
  readonly node: string;
  readonly ip: string;
  /** The name of the etcd cluster. Each cluster has its own CA. */
  readonly cluster: string;
  readonly certificate: string;
  readonly key: string;
  /** The certificate that serves clients, if it differs from the peer certificate. */
  readonly server?: typeof SERVER_FILES;
}

export interface EtcdUnit extends CertificateOwner {
  readonly spool: string;
  /** The user that etcd runs as, unless that is root. */
  readonly user?: string | undefined;
  readonly clientUrls: readonly string[];
  readonly environmentModules: readonly NodeFile[];
  /** etcd.service with all settings as flags. */
  readonly text: string;
  /** The unit file and the files that it reads. */
  readonly files: readonly NodeFile[];
}

interface Member {
  readonly device: CmObject;
  readonly role: Role;
  /** The settings of the member's cluster in cmsh's mode `etcd`. */
  readonly shared: CmObject['values'];
  readonly name: string;
  readonly peerUrls: readonly string[];
}

/**
 * Returns the desired unit of each node with the effective role Etcd::Host. `--initial-cluster` lists all such nodes of
 * the same etcd cluster, regardless of which overlay assigns the role. The role's own options come last, so they take
 * precedence.
 */
export function desiredUnits(state: State): Map<string, EtcdUnit> {
  const members = state.objects.device.flatMap(device => {
    const ip = etcdAddressOf(state.site, text(device.values.ip));
    return memberOf(state, { ...device, values: { ...device.values, ip } });
  });
  const units = members.map(member => {
    const cluster = text(member.role.values.etcdcluster);
    const peers = members.filter(peer => text(peer.role.values.etcdcluster) === cluster);
    const clientUrls = urls(member.role.values.advertiseclienturls, member.device);
    const server = state.site.includes('peer-certificate') ? { server: SERVER_FILES } : {};
    const owner = { ...certificateFiles(member), ...server };
    const flags = etcdFlags(member, cluster, peers, owner);
    return {
      node: member.device.name,
      ip: text(member.device.values.ip),
      cluster,
      ...owner,
      spool: text(member.role.values.spool),
      user: userOf(state.site),
      clientUrls,
      environmentModules: environmentModules({
        cluster,
        version: state.etcdVersion,
        endpoints: clientUrls,
        site: state.site,
      }),
      text: formatUnit(state.site, cluster, flags),
      files: unitFiles(state, cluster, flags),
    };
  });
  return new Map(units.map(unit => [unit.node, unit]));
}

const userOf = (site: SiteTraits): string | undefined => (site.includes('etcd-user') ? 'etcd' : undefined);

/** Gives the files of a certificate to the user that etcd runs as. */
export const ownedByEtcd = (files: readonly NodeFile[], { user }: EtcdUnit): readonly NodeFile[] =>
  files.map(file => ({ ...file, user }));

function memberOf(state: State, device: CmObject): Member[] {
  const role = effectiveRoles(state, device).find(effective => effective.role.name === 'Etcd::Host')?.role;
  if (role === undefined) return [];
  const name = fillIn(text(role.values.membername), device);
  const shared = {
    ...CLUSTER_DEFAULTS,
    ...state.objects.etcd.find(cluster => cluster.name === role.values.etcdcluster)?.values,
  };
  return [{ device, role, shared, name, peerUrls: urls(role.values.advertisepeerurls, device) }];
}

const certificateFiles = ({ role: { values }, shared }: Member) => ({
  certificate: text(values.membercertificate) || text(shared.membercertificate),
  key: text(values.membercertificatekey) || text(shared.membercertificatekey),
});

function etcdFlags(
  { device, role, shared, name, peerUrls }: Member,
  cluster: string,
  peers: readonly Member[],
  files: Pick<CertificateOwner, 'certificate' | 'key' | 'server'>,
): string[] {
  const { values } = role;
  const { certificate, key, server = files } = files;
  const authority = `${CERTIFICATE_DIR}/etcdca-${cluster}.pem`;
  const initialCluster = peers.flatMap(peer => peer.peerUrls.map(url => `${peer.name}=${url}`)).sort();
  return [
    `--name=${name}`,
    `--data-dir=${text(values.spool)}`,
    `--listen-client-urls=${urls(values.listenclienturls, device).join(',')}`,
    `--advertise-client-urls=${urls(values.advertiseclienturls, device).join(',')}`,
    `--listen-peer-urls=${urls(values.listenpeerurls, device).join(',')}`,
    `--initial-advertise-peer-urls=${peerUrls.join(',')}`,
    `--cert-file=${server.certificate}`,
    `--key-file=${server.key}`,
    '--client-cert-auth',
    `--trusted-ca-file=${authority}`,
    `--peer-cert-file=${certificate}`,
    `--peer-key-file=${key}`,
    '--peer-client-cert-auth',
    `--peer-trusted-ca-file=${authority}`,
    `--snapshot-count=${text(values.snapshotcount)}`,
    `--heartbeat-interval=${text(shared.heartbeatinterval)}`,
    `--election-timeout=${text(shared.electiontimeout)}`,
    ...(values.debug === true ? ['--log-level=debug'] : []),
    `--initial-cluster=${initialCluster.join(',')}`,
    `--initial-cluster-token=${cluster}`,
    '--initial-cluster-state=new',
    ...list(values.options),
  ];
}

function unitFiles({ site, bcmVersion }: State, cluster: string, flags: readonly string[]): readonly NodeFile[] {
  const file = (path: string, text: string): NodeFile => ({ path, text, mode: 0o644 });
  const hasSettingsFile = site.includes('settings-file') || Number.parseInt(bcmVersion, 10) >= 10;
  if (!hasSettingsFile) return [file(UNIT_PATH, formatUnit(site, cluster, flags))];
  const variables = flags.map(flag => {
    const [name = '', ...value] = flag.replace(/^-+/, '').split('=');
    return `ETCD_${name.toUpperCase().replaceAll('-', '_')}=${JSON.stringify(value.length > 0 ? value.join('=') : 'true')}\n`;
  });
  const settings = [file(SETTINGS_FILE, variables.join('')), file(UNIT_RECORD, formatUnit(site, cluster, flags))];
  if (!site.includes('start-script'))
    return [...settings, file(UNIT_PATH, formatUnit(site, cluster, [], `EnvironmentFile=${SETTINGS_FILE}\n`))];
  const script = `#!/bin/sh\nset -a\n. ${SETTINGS_FILE}\nexec ${PROGRAM}\n`;
  const unit = formatUnit(site, cluster, []).replace(PROGRAM, START_SCRIPT);
  return [...settings, { ...file(START_SCRIPT, script), mode: 0o755 }, file(UNIT_PATH, unit)];
}

/**
 * Formats etcd.service. CMDaemon decides when to start, restart or give up on etcd, so systemd neither restarts it nor
 * limits its starts.
 */
function formatUnit(site: SiteTraits, cluster: string, flags: readonly string[], environment = ''): string {
  const user = userOf(site);
  const account = user === undefined ? '' : `User=${user}\n`;
  return `[Unit]
Description=etcd of ${cluster}, run by CMDaemon
After=network.target
StartLimitIntervalSec=0

[Service]
Type=notify
${account}${environment}ExecStart=${[PROGRAM, ...flags.map(quoteForSystemd)].join(' \\\n  ')}
Restart=no
TimeoutStartSec=infinity
LimitNOFILE=65536

[Install]
WantedBy=multi-user.target
`;
}

/** `joined` means that only the learners' option is gone, which has no effect on a member that has data. */
export type UnitDifference = 'none' | 'peers-shrank' | 'peers-grew' | 'joined' | 'own-flags';

/** Classifies how a node's unit differs from the desired one. Added peers take precedence over changed flags. */
export function compareUnits(present: string, wanted: string): UnitDifference {
  if (present === wanted) return 'none';
  if (present.replace(JOINS, '') === wanted) return 'joined';
  const before = initialClusterOf(present);
  if (initialClusterOf(wanted).some(peer => !before.includes(peer))) return 'peers-grew';
  return withoutInitialCluster(present) === withoutInitialCluster(wanted) ? 'peers-shrank' : 'own-flags';
}

/** False if the node was a member of another etcd cluster, whose certificate is useless in this one. */
export function hasSameAuthority(present: string, wanted: string): boolean {
  const authority = /--trusted-ca-file=\S+/;
  return authority.exec(present)?.[0] === authority.exec(wanted)?.[0];
}

const JOINS = ' \\\n  --initial-cluster-state=existing';
const INITIAL_CLUSTER = /^ {2}"?--initial-cluster=([^\s"]*)/m;

function initialClusterOf(unit: string): string[] {
  return (INITIAL_CLUSTER.exec(unit)?.[1] ?? '').split(',').filter(Boolean);
}

function withoutInitialCluster(unit: string): string {
  return unit.replace(INITIAL_CLUSTER, '');
}

function quoteForSystemd(word: string): string {
  const escaped = word.replaceAll('%', '%%').replaceAll('$', '$$$$');
  return /^[\w@+=:,./%$-]+$/.test(escaped) ? escaped : `"${escaped.replaceAll('\\', '\\\\').replaceAll('"', '\\"')}"`;
}

function text(value: Value | undefined): string {
  return value === undefined || typeof value === 'object' ? '' : String(value);
}

function list(value: Value | undefined): readonly string[] {
  return typeof value === 'object' ? value : [];
}

function urls(value: Value | undefined, device: CmObject): string[] {
  return list(value).map(url => fillIn(url, device));
}

function fillIn(pattern: string, device: CmObject): string {
  return pattern.replaceAll('$hostname', device.name).replaceAll('$ip', text(device.values.ip));
}
