import { type Static, Type } from '../../../core/schema.ts';

const text = (description?: string) => Type.Optional(Type.String(description === undefined ? {} : { description }));
const whole = (description?: string) => Type.Optional(Type.Integer(description === undefined ? {} : { description }));
const texts = (description?: string) =>
  Type.Optional(Type.Array(Type.String(), description === undefined ? {} : { description }));
const map = (description: string) => Type.Optional(Type.Record(Type.String(), Type.Unknown(), { description }));

/** An address of a network interface. */
export const ipv4 = Type.Object({
  address: Type.String(),
  netmask: Type.String(),
  network: Type.String(),
  prefix: Type.String(),
  broadcast: Type.String(),
});

/** The facts that only Ansible's `setup` gathers. */
export const factsOfAnsible: readonly string[] = [
  'apparmor board_asset_tag board_serial board_version chassis_asset_tag chassis_serial',
  'chassis_vendor chassis_version device_links devices distribution_file_parsed distribution_file_path',
  'distribution_file_variety effective_group_id effective_user_id fibre_channel_wwn flags form_factor hostnqn',
  'is_chroot iscsi_iqn locally_reachable_ips lvm proc_cmdline real_group_id real_user_id',
  'selinux_python_present ssh_host_key_dsa_public ssh_host_key_ecdsa_public_keytype ssh_host_key_ed25519_public_keytype ssh_host_key_rsa_public_keytype system_capabilities',
  'system_capabilities_enforced systemd userspace_architecture userspace_bits virtualization_tech_guest virtualization_tech_host',
].flatMap(line => line.split(' '));

const ofAnsible = Type.Optional(Type.Unknown({ description: 'Needs ansible-core.' }));

/** The facts, named and typed as by Ansible's `setup`, without `ansible_` before their names. */
export const factsSchema = Type.Object(
  {
    all_ipv4_addresses: texts(),
    all_ipv6_addresses: texts(),
    architecture: text('Such as `x86_64`.'),
    bios_date: text(),
    bios_vendor: text(),
    bios_version: text(),
    board_name: text(),
    board_vendor: text(),
    cmdline: map("The kernel's command line."),
    date_time: Type.Optional(Type.Record(Type.String(), Type.String(), { description: "The host's time, in parts." })),
    default_ipv4: map('The interface of the default route: `address`, `interface`, `gateway`, `netmask` and others.'),
    default_ipv6: map('The same for IPv6.'),
    distribution: text('Such as `Debian`, `Ubuntu`, `RedHat`, `Rocky`, `SLES`.'),
    distribution_major_version: text(),
    distribution_minor_version: text(),
    distribution_release: text('The code name, if there is one.'),
    distribution_version: text(),
    dns: map('`nameservers`, `search`, `domain` and `options`.'),
    domain: text(),
    env: Type.Optional(Type.Record(Type.String(), Type.String(), { description: 'The environment of its commands.' })),
    fips: Type.Optional(Type.Boolean()),
    fqdn: text(),
    hostname: text('The name without its domain.'),
    interfaces: texts(
      'The names of the network interfaces; each is a fact of its own, with `-` as `_`, and without the `features` and time stamping that ethtool reports.',
    ),
    kernel: text(),
    kernel_version: text(),
    loadavg: map('`1m`, `5m` and `15m`.'),
    local: map(
      'The facts in `/etc/ansible/facts.d` or in `fact_path`, by file; of a program, what it prints within 10 s.',
    ),
    lsb: map('`id`, `codename`, `description`, `release` and `major_release`.'),
    machine: text(),
    machine_id: text(),
    memfree_mb: whole(),
    memory_mb: map('`real`, `nocache` and `swap`.'),
    memtotal_mb: whole(),
    mounts: Type.Optional(
      Type.Array(Type.Record(Type.String(), Type.Unknown()), {
        description: 'Each with `mount`, `device`, `fstype`, `options`, `uuid`, and numbers such as `size_available`.',
      }),
    ),
    nodename: text(),
    os_family: text('`Debian`, `RedHat`, `Suse`, `Alpine`, `Archlinux`.'),
    pkg_mgr: text('`apt`, `dnf`, `yum`, `zypper`.'),
    processor: texts(),
    processor_cores: whole('Cores of each processor.'),
    processor_count: whole('Processors.'),
    processor_nproc: whole(),
    processor_threads_per_core: whole(),
    processor_vcpus: whole('Threads of all processors.'),
    product_name: text(),
    product_serial: text(),
    product_uuid: text(),
    product_version: text(),
    python: map(
      '`executable`, `version`, `version_info` … of `python3`. Ansible takes the newest `python3.N` instead.',
    ),
    python_version: text(),
    selinux: map('`status`: `enabled` or `disabled`.'),
    service_mgr: text('Such as `systemd`.'),
    ssh_host_key_ecdsa_public: text(),
    ssh_host_key_ed25519_public: text(),
    ssh_host_key_rsa_public: text(),
    swapfree_mb: whole(),
    swaptotal_mb: whole(),
    system: text('`Linux`.'),
    system_vendor: text(),
    uptime_seconds: whole(),
    user_dir: text(),
    user_gecos: text(),
    user_gid: whole(),
    user_id: text('The user of the task.'),
    user_shell: text(),
    user_uid: whole(),
    virtualization_role: text('`host`, `guest` or `NA`.'),
    virtualization_type: text(),
    ...Object.fromEntries(factsOfAnsible.map(name => [name, ofAnsible])),
  },
  { additionalProperties: true },
);

export type Facts = Static<typeof factsSchema>;
