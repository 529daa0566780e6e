// Writes src/modules/ansible/known-modules.ts: names, types, choices and aliases of the parameters of Ansible's modules, so that lint
// knows them where there is no ansible-core. Run scripts/install.ts, then: node scripts/ansible-parameters.ts
import { writeFile } from 'node:fs/promises';
import { execa } from 'execa';
import { BridgeError, type ModuleTraits } from '../src/modules/ansible/bridge.ts';
import { startBridge } from '../src/modules/ansible/find-python.ts';
import { referenceAnsible } from './conda.ts';

/** Of community.general, those that playbooks use most. */
const general = `
alternatives apache2_module apk archive bower bundler capabilities cargo composer cpanm cronvar dconf deploy_helper django_manage dpkg_divert
easy_install filesize filesystem flatpak gem git_config github_release gconftool2 haproxy homebrew homebrew_cask htpasswd ini_file interfaces_file
ipmi_boot ipmi_power iptables_state iso_extract java_cert java_keystore jenkins_job jenkins_plugin kernel_blacklist keycloak_client keycloak_realm
ldap_attrs ldap_entry listen_ports_facts locale_gen logrotate lvg lvol lxd_container mail make mattermost maven_artifact modprobe monit nagios nmcli
nomad_job npm nsupdate open_iscsi openwrt_init opkg osx_defaults pacemaker_cluster pacman pam_limits pamd parted patternmatch pids pip_package_info
pipx pkgng portage proxmox proxmox_kvm puppet read_csv redhat_subscription redis rhsm_release rhsm_repository rpm_ostree_pkg runit sefcontext
selinux_permissive selogin seport shutdown slack snap ssh_config sudoers supervisorctl svc sysrc telegram terraform timezone ufw xattr xfs_quota xml
yarn yum_versionlock zfs zypper zypper_repository
`;

const bridge = await startBridge(
  { QUORATE_ANSIBLE_PYTHON: referenceAnsible('python') },
  'ansible-bridge/bridge.py',
  [],
);
if (!bridge) throw new Error('there is no ansible-core: node scripts/install.ts');
const { stdout } = await execa(referenceAnsible('ansible-doc'), ['-t', 'module', '-l', '-j'], { maxBuffer: 2 ** 26 });
const all = Object.keys(JSON.parse(stdout));
const wanted = new Set(general.trim().split(/\s+/));
const names = all.filter(name => {
  const short = name.replace(/^.*\./, '');
  return !name.startsWith('community.general.')
    ? /^(?:ansible\.(?:builtin|posix)\.)?\w+$/.test(name)
    : wanted.has(short);
});

const table: Record<string, ModuleTraits> = {};
for (const name of names.toSorted()) {
  const traits = await bridge.describe(name).catch((error: unknown) => {
    if (error instanceof BridgeError) return undefined;
    throw error;
  });
  if (traits && !traits.name.includes('._')) table[traits.name] = traits;
}
const lines = Object.entries(table).map(([name, traits]) => `${JSON.stringify(name)}: ${JSON.stringify(traits)}`);
const text = `// Written by scripts/ansible-parameters.ts from the documentation of ansible-core ${bridge.version} and its collections.
import type { ModuleTraits } from './bridge.ts';

/** The modules that lint knows without ansible-core, by their full names. */
export const knownModules: Readonly<Record<string, ModuleTraits>> = JSON.parse(String.raw\`{
${lines.join(',\n')}
}\`);
`;
await writeFile('src/modules/ansible/known-modules.ts', text);
console.log(`${lines.length} modules of ansible-core ${bridge.version} and its collections`);
