import { globOf } from '../../core/ansible/wildcards.ts';
import { Failure } from '../../core/failure.ts';
import { observe } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { readCommand } from '../../host/read-command.ts';
import { FACTS_FOLDER, GATHER_FACTS } from '../../host/scripts/gather-facts.ts';
import { factsSchema } from './facts/facts-schema.ts';
import { parseFacts } from './facts/parse-facts.ts';

const params = closedObject({
  filter: Type.Union([Type.String(), Type.Array(Type.String())], {
    default: [],
    description: 'Names or patterns of facts, such as `ansible_distribution*`; all if empty.',
  }),
  gather_subset: Type.Union([Type.String(), Type.Array(Type.String())], {
    default: 'all',
    description: 'Accepted for Ansible; all facts are read with one command in any case.',
  }),
  gather_timeout: Type.Integer({ default: 10, description: 'Accepted for Ansible; use `timeout` at the task.' }),
  fact_path: Type.String({
    default: FACTS_FOLDER,
    description: 'The folder whose `*.fact` files become `ansible_local`.',
  }),
});

const returns = Type.Object({ ansible_facts: factsSchema });

/** The values that Ansible accepts in `gather_subset`. */
const SUBSETS: ReadonlySet<string> = new Set(
  [
    'all min network hardware virtual facter ohai all_ipv4_addresses all_ipv6_addresses apparmor architecture caps chroot cmdline',
    'date_time default_ipv4 default_ipv6 devices distribution distribution_major_version distribution_release distribution_version dns',
    'effective_group_ids effective_user_id env fibre_channel_wwn fips interfaces is_chroot iscsi kernel kernel_version loadavg local lsb',
    'machine machine_id mounts nvme os_family pkg_mgr platform processor processor_cores processor_count python python_version',
    'real_user_id selinux service_mgr ssh_host_key_dsa_public ssh_host_key_ecdsa_public ssh_host_key_ed25519_public',
    'ssh_host_key_rsa_public ssh_host_pub_keys ssh_pub_keys system system_capabilities system_capabilities_enforced systemd user',
    'user_dir user_gecos user_gid user_id user_shell user_uid virtualization_role virtualization_tech_guest virtualization_tech_host',
    'virtualization_type',
  ].flatMap(line => line.split(' ')),
);

export const setup = observe<typeof params, typeof returns>({
  name: 'setup',
  summary: 'Gathers facts about the host.',
  description: [
    'A play gathers the facts that it uses by itself, unless it has `gather_facts: false`. Later tasks see each fact as `ansible_facts.NAME` and as',
    '`ansible_NAME`.',
    '',
    'The facts are named like those of Ansible, and are read by one shell command: the host needs no Python. Only if the playbook names a',
    "fact that needs ansible-core does Ansible's `setup` run too.",
  ].join('\n'),
  params,
  returns,
  setsFacts: true,
  examples: [
    {
      title: 'What kind of system is it?',
      yaml: [
        '- setup:',
        '    filter: ansible_distribution*',
        '- debug:',
        '    msg: "{{ ansible_facts.distribution }} {{ ansible_facts.distribution_version }}"',
      ].join('\n'),
    },
  ],
  foresees: true, // Also runs in check mode after skipped changes.
  async observe(probe, { filter, gather_subset, fact_path }) {
    const names = [gather_subset].flat().flatMap(name => name.split(','));
    const unknown = names.map(name => name.trim()).find(name => !SUBSETS.has(name.replace(/^!/, '')));
    if (unknown !== undefined) {
      const msg = `Bad subset '${unknown}' given to Ansible. gather_subset options allowed: ${[...SUBSETS].join(', ')}`;
      throw new Failure('invalid-value', `there is no subset \`${unknown}\` of facts`, { result: { msg } });
    }
    const otherFolder = fact_path === FACTS_FOLDER ? [] : ['sh', fact_path];
    const { code, stdout, stderr } = await probe.read(readCommand(['sh', '-c', GATHER_FACTS, ...otherFolder]));
    if (code !== 0) throw new Failure('task-failed', `the facts of ${probe.name} cannot be read: ${stderr.trim()}`);
    const facts = parseFacts(stdout);
    return { ansible_facts: selected(facts, [filter].flat()) };
  },
});

/** The facts that match one of the patterns, with or without `ansible_`. */
function selected(facts: Static<typeof factsSchema>, patterns: readonly string[]): Static<typeof factsSchema> {
  const wanted = patterns.filter(pattern => pattern !== '' && pattern !== '*');
  if (wanted.length === 0) return facts;
  const globs = wanted.map(pattern => globOf(pattern.replace(/^ansible_/, '')));
  return Object.fromEntries(Object.entries(facts).filter(([name]) => globs.some(matches => matches(name))));
}
