import type { Json } from '../../../src/core/value.ts';
import { GATHER_FACTS } from '../../../src/host/scripts/gather-facts.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const IB_ADDRESS = '00:00:10:49:fe:80:00:00:00:00:00:00:0c:42:a1:03:00:16:05:4c';

const OUTPUT = `== uname
Linux
node001.cluster
5.14.0-503.el9.x86_64
#1 SMP
x86_64
== os-release
NAME="Rocky Linux"
VERSION="9.5 (Blue Onyx)"
ID="rocky"
ID_LIKE="rhel centos fedora"
VERSION_ID="9.5"
== names
10.141.0.1      node001 node001.cluster
== cpuinfo
processor	: 0
vendor_id	: GenuineIntel
physical id	: 0
cpu cores	: 2
siblings	: 4
== nproc
4
== meminfo
MemTotal:        2048000 kB
MemFree:         1024000 kB
== uptime
3250.51 6000.00
== links
2: eth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc mq state UP mode DEFAULT group default qlen 1000\\    link/ether 02:fc:00:00:00:01 brd ff:ff:ff:ff:ff:ff
3: br-0: <BROADCAST> mtu 1500 qdisc noop state DOWN\\    link/ether 02:fc:00:00:00:02 brd ff:ff:ff:ff:ff:ff
4: ib0: <BROADCAST,UP,LOWER_UP> mtu 2044 qdisc mq master bond0 state UP\\    link/infiniband ${IB_ADDRESS} brd 00:ff
5: bond0: <BROADCAST,MASTER,UP> mtu 2044 qdisc noqueue state UP\\    link/infiniband ${IB_ADDRESS} brd 00:ff
== link-details
ib0/speed:100000
bond0/bonding/lacp_rate:slow 0
bond0/bonding/miimon:100
bond0/bonding/mode:active-backup 1
bond0/bonding/primary:
ib0/device:../../../0000:3b:00.0
ib0/device/driver/module:../../../../module/mlx5_core
== addresses
2: eth0    inet 10.141.0.1/16 brd 10.141.255.255 scope global eth0\\       valid_lft forever preferred_lft forever
== route4
8.8.8.8 via 10.141.255.254 dev eth0 src 10.141.0.1 uid 0
== mounts
/dev/vda1 /a\\040b xfs rw,relatime 1 2
tmpfs /run tmpfs rw 0 0
== sizes
4096 4096 250 150 80 50 /a b
== uuids
/dev/vda
/dev/vda1 0a1b
== binds
/a\\x20b /dev/vda1[/srv]
== lsb-release
DISTRIB_ID=Rocky
DISTRIB_RELEASE="9.5"
== init
systemd
== managers
/usr/bin/dnf
== local

-- site
{"rack": 7}
-- old
[general]
Owner = ops
`;

const hosts = { node001: { answers: { [`sh -c ${GATHER_FACTS}`]: OUTPUT } } };

const selecting = (name: string, filter: string | string[], facts: Readonly<Record<string, Json>>): ModuleCase => ({
  name,
  params: { filter },
  hosts,
  expect: { result: { ansible_facts: facts } },
});

export const cases: readonly ModuleCase[] = [
  selecting('selects the distribution facts by a pattern', 'ansible_distribution*', {
    distribution: 'Rocky',
    distribution_version: '9.5',
    distribution_major_version: '9',
    distribution_minor_version: '5',
    distribution_release: 'Blue Onyx',
  }),
  selecting(
    'selects facts by name, with and without the prefix ansible_',
    ['os_family', 'ansible_pkg_mgr', 'hostname', 'domain'],
    {
      os_family: 'RedHat',
      pkg_mgr: 'dnf',
      hostname: 'node001',
      domain: 'cluster',
    },
  ),
  selecting('reports the processors and the memory', ['processor_*', 'mem*_mb'], {
    processor_count: 1,
    processor_cores: 2,
    processor_threads_per_core: 2,
    processor_vcpus: 4,
    processor_nproc: 4,
    memtotal_mb: 2000,
    memfree_mb: 1000,
  }),
  selecting('reports the default interface, and one with a hyphen in its name', ['default_ipv4', 'br_0'], {
    default_ipv4: {
      address: '10.141.0.1',
      netmask: '255.255.0.0',
      network: '10.141.0.0',
      prefix: '16',
      broadcast: '10.141.255.255',
      interface: 'eth0',
      macaddress: '02:fc:00:00:00:01',
      mtu: 1500,
      type: 'ether',
      gateway: '10.141.255.254',
      alias: 'eth0',
    },
    br_0: { device: 'br-0', active: false, type: 'ether', mtu: 1500, promisc: false, macaddress: '02:fc:00:00:00:02' },
  }),
  selecting('reports a bond and its InfiniBand port', ['ib0', 'bond0'], {
    ib0: {
      ...{ device: 'ib0', active: true, type: 'infiniband', mtu: 2044, promisc: false, macaddress: IB_ADDRESS },
      ...{ speed: 100000, pciid: '0000:3b:00.0', module: 'mlx5_core' },
    },
    bond0: {
      ...{ device: 'bond0', active: true, type: 'bonding', mtu: 2044, promisc: false, macaddress: IB_ADDRESS },
      ...{ slaves: ['ib0'], mode: 'active-backup', miimon: '100', lacp_rate: 'slow' },
    },
  }),
  selecting('reads the lsb facts from their file', 'lsb', { lsb: { id: 'Rocky', release: '9.5', major_release: '9' } }),
  selecting('reports the mounts and the local facts', ['mounts', 'local'], {
    mounts: [
      {
        mount: '/a b',
        device: '/dev/vda1',
        fstype: 'xfs',
        options: 'rw,relatime,bind',
        dump: 1,
        passno: 2,
        uuid: '0a1b',
        ...{ inode_total: 80, inode_used: 30, inode_available: 50, size_total: 1_024_000, size_available: 614_400 },
        ...{ block_size: 4096, block_total: 250, block_used: 100, block_available: 150 },
      },
    ],
    local: { site: { rack: 7 }, old: { general: { owner: 'ops' } } },
  }),
];
