import { posix } from 'node:path';
import { memoize } from '../../core/cache/memoize.ts';
import type { Diagnostic, MissingPlugin } from '../../core/diagnostic.ts';
import type { KnowsPlugin, VarsFolders } from './files.ts';

/** The usual playbook folders, relative to an ancestor folder of a vars file. */
const PLAYBOOKS = ['.', 'ansible', 'playbooks'];

/** Matches a fully qualified plugin name, except in `ansible.builtin`, whose plugins are all known to quorate. */
const OF_COLLECTION = /^(?!ansible\.builtin\.)\w+(?:\.\w+){2,}$/;

/** Lookups that have moved to collections, and that ansible-core still finds by their short names. */
const MOVED_LOOKUPS: ReadonlySet<string> = new Set(
  `avi aws_account_attribute aws_secret aws_service_ip_ranges aws_ssm chef_databag conjur_variable consul_kv cpm_metering cpm_status credstash
  cyberarkpassword dig dnstxt etcd filetree gcp_storage_file grafana_dashboard hashi_vault hiera k8s keyring laps_password lastpass lmdb_kv manifold mongodb
  nios nios_next_ip nios_next_network onepassword onepassword_raw openshift passwordstore rabbitmq redis shelvefile skydive`.split(
    /\s+/,
  ),
);

/** Filters that have moved to collections, and that ansible-core still finds by their short names. */
const MOVED_FILTERS: ReadonlySet<string> = new Set(
  `cidr_merge comp_type5 gcp_kms_decrypt gcp_kms_encrypt hash_salt hwaddr ip4_hex ipaddr ipmath ipsubnet ipv4 ipv6 ipwrap
  json_query k8s_config_resource_name network_in_network network_in_usable next_nth_usable nthhost parse_cli
  parse_cli_textfsm parse_xml previous_nth_usable random_mac reduce_on_network slaac type5_pw vlan_parser`.split(/\s+/),
);

/**
 * Builds a check for whether a plugin exists. A collection's plugins are recognized by their fully qualified names. A
 * project's plugins are searched for in folders such as `filter_plugins`: beside the file, in its parent folders, in
 * the roles there, and in the `configured` folders. No plugin code runs, so only names are checked.
 */
export function projectPlugins(
  folders: VarsFolders,
  configured: (kind: MissingPlugin['kind']) => readonly string[] = () => [],
): KnowsPlugin {
  const namesIn = (folder: string, ofFolders: boolean) =>
    (folders.list(folder) ?? []).filter(({ isFolder }) => isFolder === ofFolders).map(({ name }) => name);
  const filesOf = memoize((folder: string) =>
    namesIn(folder, false)
      .filter(name => name.endsWith('.py'))
      .map(name => ({ name: name.slice(0, -'.py'.length), text: folders.readFile(posix.join(folder, name)) ?? '' })),
  );
  const rolesIn = memoize((folder: string) => namesIn(posix.join(folder, 'roles'), true));
  return ({ kind, name }, file) => {
    if (OF_COLLECTION.test(name) || (kind === 'lookup' && MOVED_LOOKUPS.has(name))) return true;
    if (kind === 'filter' && MOVED_FILTERS.has(name)) return true;
    const has = (folder: string): boolean =>
      filesOf(folder).some(one => (kind === 'lookup' ? one.name === name : defines(one.text, kind, name)));
    if (configured(kind).some(has)) return true;
    return foldersAbove(file).some(above =>
      [
        ...PLAYBOOKS.map(folder => posix.join(above, folder)),
        ...rolesIn(above).map(role => posix.join(above, 'roles', role)),
      ]
        .flatMap(place => [posix.join(place, `${kind}_plugins`), posix.join(place, 'plugins', kind)])
        .some(has),
    );
  };
}

/** Drops the diagnostics about unknown plugins that turn out to exist. */
export function withoutKnownPlugins(
  diagnostics: readonly Diagnostic[],
  knowsPlugin: KnowsPlugin | undefined,
): readonly Diagnostic[] {
  if (!knowsPlugin) return diagnostics;
  return diagnostics.flatMap(diagnostic => {
    const { plugin, span } = diagnostic;
    const known = plugin !== undefined && knowsPlugin(plugin, span?.source.name ?? '');
    if (known === true) return [];
    return known ? [{ ...diagnostic, ...known }] : [diagnostic];
  });
}

/**
 * Checks whether a Python plugin's `filters` or `tests` method lists the name. A map from another file may hold any
 * name.
 */
function defines(text: string, kind: 'filter' | 'test', name: string): boolean {
  const from = text.indexOf(`def ${kind}s(`);
  if (from < 0) return false;
  const isElsewhere = !/['"=]/.test(text.slice(from));
  return isElsewhere || [`'${name}'`, `"${name}"`, `${name}=`].some(written => text.includes(written));
}

/** The folder of a file and those above it, up to the working directory. */
export function foldersAbove(file: string): readonly string[] {
  const folder = posix.dirname(file);
  return folder === posix.dirname(folder) || folder.endsWith('..') ? [folder] : [folder, ...foldersAbove(folder)];
}
