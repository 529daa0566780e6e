// Imitates the programs and settings of the systems that BCM runs on, which differ from those of the lab's Debian.
import type { HostFile } from './host-file.ts';
import type { SiteTraits, Trait } from './traits.ts';

/**
 * Shell code that imitates OpenSSH 7.4, systemd 219, coreutils 8.22, util-linux 2.23 and curl 7.29 with NSS before
 * passing the arguments to Debian's program.
 */
const DIFFERENCES = {
  ssh: `for word; do
  case $word in RemoteCommand[=\\ ]* | -oRemoteCommand* | SetEnv[=\\ ]* | -oSetEnv*)
    option=\${word#-o}; option=\${option%%[= ]*}
    echo "command-line: line 0: Bad configuration option: \${option,,}" >&2; exit 255 ;;
  esac
done`,
  systemctl: `refuse --value --wait --timestamp
case " $* " in *" show "*)
  /usr/bin/systemctl "$@" | sed -E '/^(InvocationID|NRestarts|StateChangeTimestamp[A-Za-z]*)=/d'
  exit "\${PIPESTATUS[0]}" ;;
esac`,
  journalctl: `refuse --grep -g --no-hostname --output-fields
case "$*" in *short-unix* | *short-full* | *short-iso-precise*) echo 'Unknown output format.' >&2; exit 1 ;; esac`,
  sync: `refuse -f -d --file-system --data
set --`,
  stat: `set -- "\${@//%W/0}"; set -- "\${@//%w/-}"`,
  setpriv: 'refuse --init-groups',
  curl: `status=2 refuse --http1.1 --next --unix-socket --parallel --create-file-mode
[ "$1" != --disable ] || shift
{ said=$(/usr/bin/curl "$@" --http1.1 --tls-max 1.2 2>&1 >&3); code=$?; } 3>&1
case $said in
  *'alert bad certificate'*) code=58 said='curl: (58) SSL peer cannot verify your certificate.' ;;
  *'wrong version number'*) said='curl: (35) SSL received a record that exceeded the maximum permissible length.' ;;
esac
[ -z "$said" ] || echo "$said" >&2
exit "$code"`,
};

const olderProgram = (name: keyof typeof DIFFERENCES): HostFile => ({
  path: `/usr/local/bin/${name}`,
  mode: 0o755,
  text: `#!/bin/bash
words=" $* "
refuse() {
  for option; do
    case $words in *" $option"[\\ =]*) echo "${name}: unrecognized option '$option'" >&2; exit "\${status:-1}" ;; esac
  done
}
${DIFFERENCES[name]}
exec /usr/bin/${name} "$@"
`,
});

const UBUNTU_20 = [olderProgram('stat')];
const RHEL_8: readonly HostFile[] = [
  { path: '/usr/bin/sh', linkTo: 'bash' },
  { path: '/etc/systemd/journald.conf.d/site.conf', text: '[Journal]\nStorage=volatile\n' },
];
const SLES_15 = [...RHEL_8, ...UBUNTU_20];
const SLES_12 = [...SLES_15, olderProgram('ssh'), olderProgram('setpriv')];

const SYSTEMS: Partial<Record<Trait, readonly HostFile[]>> = {
  rhel7: [...SLES_12, ...(['systemctl', 'journalctl', 'sync', 'curl'] as const).map(olderProgram)],
  rhel8: RHEL_8,
  sles12: SLES_12,
  sles15: SLES_15,
  ubuntu20: UBUNTU_20,
};

export const systemFiles = (site: SiteTraits): readonly HostFile[] => [
  ...new Set(site.flatMap(trait => SYSTEMS[trait] ?? [])),
];
