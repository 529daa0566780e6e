import type { CmshQuery } from './devices.ts';
import { cleanLines, isRule } from './output.ts';
import { type ObjectPath, readOne, type Values } from './reading.ts';
import { command, isName, useCommand } from './script.ts';
import { readNames } from './values.ts';

/** The object that gives nodes a role, as `list -p` names it: an overlay, a category, or a node itself. */
export interface RoleSource {
  readonly from: string;
  readonly name: string;
}

/** The member settings that the role Etcd::Host defines. */
export interface EtcdRole {
  /** BCM's name of the etcd cluster. */
  readonly etcdCluster: string;
  /** The pattern for member names, in which `$hostname` stands for the node's host name. */
  readonly memberName: string;
  /** The data directory, which BCM calls the spool. */
  readonly dataDir: string;
  /** Patterns for the peer URLs, in which `$ip` and `$hostname` stand for the node's address and name. */
  readonly advertisePeerUrls: readonly string[];
  /** Patterns for the client URLs, with the same placeholders as the peer URLs. */
  readonly advertiseClientUrls: readonly string[];
  /** The path of the members' certificate, or '' if BCM uses its default directory. */
  readonly certificate: string;
  /** Extra flags for etcd, in addition to those that BCM generates. */
  readonly options: readonly string[];
  /** True if the role's members join an existing cluster, as learners do. */
  readonly joinsExisting: boolean;
}

/** The playbooks start a new member in a clone of the cluster's overlay. By default, its name has this suffix. */
export const LEARNERS_SUFFIX = '-learners';

/** `set-options` moves the members through a clone of their overlay, whose name has this suffix. */
export const TRIAL_SUFFIX = '-new-options';

/** Returns the overlay from which a trial overlay was cloned, and any other name as it is. */
export const withoutTrialSuffix = (overlay: string): string =>
  overlay.endsWith(TRIAL_SUFFIX) ? overlay.slice(0, -TRIAL_SUFFIX.length) : overlay;

const modes: Readonly<Record<string, string>> = {
  overlay: 'configurationoverlay',
  category: 'category',
  node: 'device',
};

/** Returns the cmsh path to a role inside the object that assigns it. */
export function rolePathAt({ from, name }: RoleSource, role: string): ObjectPath {
  return {
    enter: [modes[from] ?? from, useCommand(name), 'roles', command(['use', role])],
    name: role,
    nameProperty: 'name',
  };
}

export const etcdRolePath = (source: RoleSource): ObjectPath => rolePathAt(source, 'etcd::host');

export const etcdRoleProperties = [
  'etcdcluster',
  'spool',
  'advertisepeerurls',
  'advertiseclienturls',
  'membername',
  'membercertificate',
  'options',
];

/** Parses the properties of an Etcd::Host role. Returns undefined if a required one is empty. */
export function readEtcdRole(values: Values): EtcdRole | undefined {
  const [etcdCluster, dataDir] = ['etcdcluster', 'spool'].map(name => values.get(name)?.[0]?.trim() ?? '');
  const advertisePeerUrls = readNames(values.get('advertisepeerurls') ?? []);
  if (!etcdCluster || !dataDir?.startsWith('/') || advertisePeerUrls.length === 0) return undefined;
  const options = (values.get('options') ?? []).map(line => line.trim());
  return {
    etcdCluster,
    memberName: values.get('membername')?.[0]?.trim() || '$hostname',
    dataDir,
    advertisePeerUrls,
    advertiseClientUrls: readNames(values.get('advertiseclienturls') ?? []),
    certificate: values.get('membercertificate')?.[0]?.trim() ?? '',
    options,
    joinsExisting: options.includes('--initial-cluster-state=existing'),
  };
}

/** Builds the cmsh query for the etcd cluster name in the role that `source` assigns. */
export function etcdClusterQuery(source: RoleSource): CmshQuery<Pick<EtcdRole, 'etcdCluster'>> {
  return {
    commands: readOne(etcdRolePath(source), 'etcdcluster'),
    parse: stdout => {
      const [name = '', ...more] = cleanLines(stdout).map(line => line.trim());
      return more.length === 0 && isName(name) ? { etcdCluster: name } : undefined;
    },
  };
}

/** Builds the query for the names of all objects in a cmsh mode. */
const namesQuestion = (mode: string): CmshQuery<readonly string[]> => ({
  commands: [mode, 'list -f name:128'],
  parse: stdout => {
    const names = cleanLines(stdout)
      .filter(line => !isRule(line) && !/^name\b(?![-.:])/i.test(line))
      .map(line => line.trim());
    return names.every(isName) ? names : undefined;
  },
});

export const overlayNamesQuery = namesQuestion('configurationoverlay');

export const etcdClusterNamesQuery = namesQuestion('etcd');

/** Fills in `$hostname` and `$ip` in a role's URL or member name for one node. */
export function urlOn(pattern: string, { name, ip }: { readonly name: string; readonly ip: string }): string {
  return pattern.replaceAll('$hostname', name).replaceAll('$ip', ip);
}
