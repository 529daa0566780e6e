import type { Machine } from '../machine.ts';

/** Returns what the script that gathers facts prints on a small Debian 12 with one network interface. */
export function factsOf({ hostname, address }: Machine, nowMs: number): string {
  const now = new Date(nowMs);
  const time = now.toISOString().slice(0, 19);
  const sections = {
    uname: `Linux\n${hostname}\n6.1.0\n#1 SMP\nx86_64`,
    'os-release': 'NAME="Debian GNU/Linux"\nVERSION_ID="12"\nVERSION_CODENAME=bookworm\nID=debian',
    'debian-version': '12.0',
    names: `${address} ${hostname}`,
    nproc: '4',
    meminfo: 'MemTotal: 8388608 kB\nMemFree: 4194304 kB\nSwapTotal: 0 kB\nSwapFree: 0 kB',
    uptime: '3600.00 3600.00',
    links: '2: eth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 state UP\\    link/ether 02:00:00:00:00:01',
    addresses: `2: eth0    inet ${address}/16 scope global eth0`,
    route4: `8.8.8.8 via 10.141.255.254 dev eth0 src ${address} uid 0`,
    date: `${time.replace(/\D/g, ' ')} ${Math.floor(nowMs / 1000)} UTC +0000 Tuesday 2 00\n${time}`,
    id: '0\n0\nroot',
    passwd: 'root:x:0:0:root:/root:/bin/bash',
    init: 'systemd',
    managers: '/usr/bin/apt-get',
    env: 'HOME=/root\nUSER=root',
  };
  return Object.entries(sections)
    .map(([name, text]) => `\n== ${name}\n${text}\n`)
    .join('');
}
