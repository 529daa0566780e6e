import { namedScript } from './named-script.ts';

export const FACTS_FOLDER = '/etc/ansible/facts.d';

/**
 * Prints what Ansible's `setup` reports about the host on which it runs, as raw text: sections that begin with `==
 * NAME`. It changes nothing, runs the host's own programs in `facts.d` as Ansible does, and needs neither Python nor
 * root. An argument names another folder of local facts. `parse-facts.ts` parses the output.
 */
export const GATHER_FACTS = namedScript(
  'gather-facts',
  String.raw`
export LC_ALL=C
# A file before it may end without a line break.
section() { printf '\n== %s\n' "$1"; }
section uname; uname -s; uname -n; uname -r; uname -v; uname -m
section os-release; cat /etc/os-release
section debian-version; cat /etc/debian_version
section redhat-release; cat /etc/redhat-release
section lsb; lsb_release -a
section lsb-release; cat /etc/lsb-release
section names; getent ahosts "$(uname -n)" | { read -r address _ && getent hosts "$address"; }
section cpuinfo; cat /proc/cpuinfo
section nproc; nproc
section meminfo; cat /proc/meminfo
section uptime; cat /proc/uptime
section loadavg; cat /proc/loadavg
section cmdline; tr '\0' ' ' < /proc/cmdline
section links; ip -o -d link
section link-details
(
  cd /sys/class/net || exit
  grep -H '' */speed */bridge/bridge_id */bridge/stp_state */bonding/* */bonding_slave/perm_hwaddr
  find */device */device/driver/module -maxdepth 0 -printf '%p:%l\n'
)
section addresses; ip -o address
# These only consult the routing table, for the addresses that Ansible asks about.
section route4; ip -4 route get 8.8.8.8
section route6; ip -6 route get 2404:6800:400a:800::1012
section resolv; cat /etc/resolv.conf
section mounts; cat /proc/mounts
section sizes
sed -En '/^(\/|\\|[^ ]*:\/)/ { s/^[^ ]* ([^ ]*).*/\1/; s/\\/\\0/g; p; }' /proc/mounts | while read -r point; do printf '%b\0' "$point"; done |
  timeout 10 xargs -0 -r stat -f -c '%S %s %b %a %c %d %n'
section uuids; lsblk --list --noheadings --paths --output NAME,UUID
section binds; findmnt --raw --noheadings --output TARGET,SOURCE | grep '\]$'
section date; date '+%Y %m %d %H %M %S %s %Z %z %A %w %W'; date -u '+%Y-%m-%dT%H:%M:%S %6N'
section seasons; for month in Jan Jul; do date -d "1 $month" '+%z %Z'; done
section id; id -u; id -g; id -un
section passwd; getent passwd "$(id -u)"
section init; cat /proc/1/comm
section virt; systemd-detect-virt --container; systemd-detect-virt --vm
section machine-id; cat /etc/machine-id
section selinux; cat /sys/fs/selinux/enforce
section fips; cat /proc/sys/crypto/fips_enabled
section dmi
for name in bios_date bios_vendor bios_version board_name board_vendor product_name product_serial product_uuid product_version sys_vendor; do
  [ -r "/sys/class/dmi/id/$name" ] && printf '%s=%s\n' "$name" "$(cat "/sys/class/dmi/id/$name")"
done
section keys
for key in /etc/ssh/ssh_host_*_key.pub; do [ -r "$key" ] && cut -d ' ' -f 1-2 "$key"; done
section python; command -v python3; python3 --version
section managers; for name in apt-get dnf5 dnf yum zypper apk pacman; do command -v "$name"; done
section local
case $1 in
  '') folder=${FACTS_FOLDER} ;;
  [~]/*) folder=$HOME/$(printf %s "$1" | cut -c 3-) ;;
  *) folder=$1 ;;
esac
for file in "$folder"/*.fact; do
  [ -r "$file" ] && printf '\n-- %s\n' "$(basename "$file" .fact)" || continue
  if [ ! -x "$file" ]; then cat "$file"
  else
    printed=$(timeout 10 "$file" < /dev/null) || printed="\"Failure executing fact script ($file), rc: $?\""
    printf '%s\n' "$printed"
  fi
done
section env; env -0 | tr '\n\0' '\001\n'
exit 0
`,
);
