// Changes to the image on top of Debian's packages: removing unneeded parts, and adding BCM's directory layout.
import { ADMIN } from '../admin.ts';

/** One change to the image's tree; paths are absolute in it. Applied in order. */
export type ImageChange =
  | { readonly write: string; readonly text: string; readonly mode?: number }
  | { readonly link: string; readonly to: string }
  | { readonly directory: string; readonly mode?: number }
  | { readonly move: string; readonly to: string }
  | { readonly remove: string };

/** Units that slow down or clutter the boot, and Debian's etcd unit, which CMDaemon's unit replaces. */
const masked = [
  'etcd.service',
  'systemd-logind.service',
  'console-getty.service',
  'getty.target',
  'e2scrub_reap.service',
  'systemd-pstore.service',
  'systemd-update-utmp.service',
  'systemd-update-utmp-runlevel.service',
  'apt-daily.timer',
  'apt-daily-upgrade.timer',
  'dpkg-db-backup.timer',
  'e2scrub_all.timer',
  'fstrim.timer',
  'systemd-tmpfiles-clean.timer',
  'dev-hugepages.mount',
  'sys-fs-fuse-connections.mount',
  // These units each use inotify, and the machine has few inotify instances (../watchers.ts).
  'systemd-ask-password-console.path',
  'systemd-ask-password-wall.path',
];

const sshd = `# The practice cluster: nothing to resolve names with, and many sessions at once.
UseDNS no
MaxStartups 500
MaxSessions 500
PermitRootLogin prohibit-password
PasswordAuthentication no
KbdInteractiveAuthentication no
PrintMotd no
PrintLastLog no
HostKey /etc/ssh/ssh_host_ed25519_key
`;

const ssh = `# The practice cluster: known_hosts has every name and address; checking stays on.
Host *
  HashKnownHosts no
  GSSAPIAuthentication no
  # The default key exchange takes eight times as much of the processor, which all hosts share.
  KexAlgorithms curve25519-sha256
`;

const journald = `[Journal]
Storage=persistent
SystemMaxUse=32M
RateLimitIntervalSec=0
ForwardToSyslog=no
`;

// BCM's prompt, as in the vendor's article.
export const bashrc = `[ -z "$PS1" ] || PS1='[\\u@\\h \\W]\\$ '
`;

const profile = `[ -n "$BASH" ] && [ -f ~/.bashrc ] && . ~/.bashrc
`;

/** A node's view of the image, with which CMDaemon compares it. */
export const NODE_IMAGE = '/cm/images/default-image';
/** The list of the files that a node gets besides the image, and that count as part of it. */
export const INSTALLED_FILES = '/var/spool/installed-files';

export const etcdHome = '/cm/local/apps/etcd';

/**
 * The link that the package cm-etcd points at the installed version. etcd's unit and environment module use it,
 * according to sites' public notes.
 */
export const CURRENT_ETCD = `${etcdHome}/current`;
/** Returns BCM's directory for etcd's programs. It is not /usr/bin, so etcdctl needs its environment module. */
export const etcdBinDirectory = (version: string): string => `${etcdHome}/${version}/bin`;
export const etcdConfigDirectory = `${etcdHome}/var/etc`;

export function imageChanges(etcdVersion: string): ImageChange[] {
  const bin = etcdBinDirectory(etcdVersion);
  const programs = /^3\.[5-9]\./.test(etcdVersion) ? ['etcd', 'etcdctl', 'etcdutl'] : ['etcd', 'etcdctl'];
  return [
    { directory: bin },
    { directory: etcdConfigDirectory },
    ...programs.map(name => ({ move: `/usr/bin/${name}`, to: `${bin}/${name}` })),
    { remove: '/etc/default/etcd' },
    { remove: '/var/lib/etcd' },
    { remove: '/etc/systemd/system/multi-user.target.wants/etcd.service' },
    { remove: '/etc/systemd/system/etcd2.service' },
    ...masked.map(unit => ({ link: `/etc/systemd/system/${unit}`, to: '/dev/null' })),
    { directory: '/cm/shared' },
    { directory: '/cm/local/modulefiles' },
    { write: '/etc/environment-modules/modulespath', text: '/cm/local/modulefiles\n' },
    { write: '/etc/ssh/sshd_config.d/quorate.conf', text: sshd },
    { write: '/etc/ssh/ssh_config.d/quorate.conf', text: ssh },
    { write: '/etc/systemd/journald.conf.d/quorate.conf', text: journald },
    // A reboot must not wait a minute and a half for something that does not stop.
    { write: '/etc/systemd/system.conf.d/quorate.conf', text: '[Manager]\nDefaultTimeoutStopSec=5s\n' },
    // Without a logind, systemctl must not try to ask it for a reboot.
    { remove: '/usr/share/dbus-1/system-services/org.freedesktop.login1.service' },
    { remove: '/usr/lib/systemd/system/dbus-org.freedesktop.login1.service' },
    { write: '/etc/nsswitch.conf', text: 'passwd: files\ngroup: files\nshadow: files\nhosts: files\n' },
    { write: `/etc/sudoers.d/${ADMIN.name}`, text: `${ADMIN.name} ALL=(ALL:ALL) NOPASSWD: ALL\n`, mode: 0o440 },
    { write: '/root/.bashrc', text: bashrc },
    { write: '/root/.profile', text: profile },
    { remove: '/etc/motd' },
    { remove: '/etc/update-motd.d' },
    { remove: '/etc/machine-id' },
    { remove: '/etc/hostname' },
    { remove: '/etc/resolv.conf' },
    ...['rsa', 'ecdsa', 'ed25519'].flatMap(kind => [
      { remove: `/etc/ssh/ssh_host_${kind}_key` },
      { remove: `/etc/ssh/ssh_host_${kind}_key.pub` },
    ]),
    { remove: '/var/log/journal' },
    { directory: '/var/log/journal' },
  ];
}
