import type { Question } from './devices.ts';
import { cleanLines, isRule } from './output.ts';
import { type ObjectPath, readOne, type Values } from './reading.ts';
import { command, isName } from './script.ts';
import { readNames } from './values.ts';

/** The object that gives nodes a role, as `list -p` names it: an overlay, a category, or a node itself. */
export interface RoleSource {
  readonly from: string;
  readonly name: string;
}

/** What the role Etcd::Host says of how its members run. */
export interface EtcdRole {
  /** BCM's name of the etcd cluster. */
  readonly etcdCluster: string;
  /** `$hostname` stands for that of each node. */
  readonly memberName: string;
  /** BCM calls it the spool. */
  readonly dataDir: string;
  /** `$ip` and `$hostname` stand for those of each node. */
  readonly advertisePeerUrls: readonly string[];
  /** Likewise. */
  readonly advertiseClientUrls: readonly string[];
  /** Where the members' certificate lies; '' where BCM puts it into its own directory. */
  readonly certificate: string;
  /** Flags for etcd besides those that BCM makes itself. */
  readonly options: readonly string[];
  /** True where its members join a cluster that is there, as learners do. */
  readonly joinsExisting: boolean;
}

const modes: Readonly<Record<string, string>> = {
  overlay: 'configurationoverlay',
  category: 'category',
  node: 'device',
};

/** A role in the object that it comes from. */
export function rolePathAt({ from, name }: RoleSource, role: string): ObjectPath {
  return {
    enter: [modes[from] ?? from, command(['use', name]), 'roles', command(['use', role])],
    name: role,
    nameProperty: 'name',
  };
}

export const etcdRolePath = (source: RoleSource): ObjectPath => rolePathAt(source, 'etcd::host');

export const etcdRoleProperties = [
  ...['etcdcluster', 'spool', 'advertisepeerurls', 'advertiseclienturls'],
  ...['membername', 'membercertificate', 'options'],
];

/** Undefined where a property that every such role has is empty. */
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

/** Asks for BCM's name of the etcd cluster whose members have their role from `source`. */
export function etcdClusterQuestion(source: RoleSource): Question<Pick<EtcdRole, 'etcdCluster'>> {
  return {
    commands: readOne(etcdRolePath(source), 'etcdcluster'),
    parse: stdout => {
      const [name = '', ...more] = cleanLines(stdout).map(line => line.trim());
      return more.length === 0 && isName(name) ? { etcdCluster: name } : undefined;
    },
  };
}

/** Asks for the names of all objects of a mode. */
const namesQuestion = (mode: string): Question<readonly string[]> => ({
  commands: [mode, 'list -f name:128'],
  parse: stdout => {
    const names = cleanLines(stdout)
      .filter(line => !isRule(line) && !/^name\b(?![-.])/i.test(line))
      .map(line => line.trim());
    return names.every(isName) ? names : undefined;
  },
});

export const overlayNamesQuestion = namesQuestion('configurationoverlay');

export const etcdClusterNamesQuestion = namesQuestion('etcd');

/** A URL or the member name of a role, on one node. */
export function urlOn(pattern: string, { name, ip }: { readonly name: string; readonly ip: string }): string {
  return pattern.replaceAll('$hostname', name).replaceAll('$ip', ip);
}
