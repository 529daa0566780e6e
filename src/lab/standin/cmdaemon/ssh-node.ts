import { INSTALLED_FILES, NODE_IMAGE } from '../../image/files.ts';
import { CERTIFICATE_DIR, type EtcdUnit, UNIT_PATH, UNIT_RECORD } from './etcd-unit.ts';
import type { ManagedNode } from './managed-node.ts';
import type { NodeFile } from './node-file.ts';
import { runScript } from './remote-shell.ts';

const SPOOL = '/var/lib/etcd';
const QUICK_MS = 30_000;
const SYNC_MS = 60_000;
/** If etcd is still waiting for a quorum after this time, its start counts as successful. */
const START_WAIT_S = 15;

/** A node that CMDaemon reaches by ssh, as root. */
export function sshNode(name: string): ManagedNode {
  const succeeds = async (script: string): Promise<boolean> => (await runScript(name, script, QUICK_MS)).status === 0;
  return {
    name,
    inspect: async () => {
      const { status, output } = await runScript(name, INSPECT, QUICK_MS);
      if (status !== 0) return undefined;
      const [state = '', certificate = '', bootId = '', ...unit] = output.split('\n');
      return {
        bootId,
        running: !/^(inactive|failed|)$/.test(state),
        certificate: certificate === 'certificate',
        unit: unit.join('\n') === '' ? undefined : unit.join('\n'),
      };
    },
    writeFiles: files => succeeds(writeScript(files)),
    installUnit: unit => succeeds(installScript(unit)),
    restart: async () => {
      const { status } = await runScript(name, RESTART, QUICK_MS + START_WAIT_S * 1000);
      if (status === undefined) return undefined;
      return status === 0 ? 'running' : 'died';
    },
    stop: () => succeeds('systemctl stop etcd && systemctl --quiet disable etcd'),
    reboot: async how => {
      // The result is ignored, because a reset breaks the connection.
      await runScript(name, how === 'reset' ? 'systemctl reboot --force --force' : 'systemctl reboot', QUICK_MS);
    },
    setInInstaller: isInInstaller => succeeds(isInInstaller ? ENTER_INSTALLER : 'systemctl start ssh'),
    synchronize: async excludes => (await runScript(name, syncScript(excludes), SYNC_MS)).status === 0,
    wipe: spool => succeeds(wipeScript(spool ?? SPOOL)),
  };
}

const INSPECT = `
systemctl show --property=ActiveState --value etcd
unit=${UNIT_PATH}
[ -f $unit ] && [ -f ${UNIT_RECORD} ] && unit=${UNIT_RECORD}
files=$(sed -n 's/^ *--\\(peer-\\)*cert-file=\\([^ ]*\\).*/\\2/p' $unit 2>/dev/null)
found=certificate
for file in \${files:-${CERTIFICATE_DIR}/member.pem}; do [ -s "$file" ] || found=none; done
echo $found
cat /proc/sys/kernel/random/boot_id
if [ -f $unit ]; then cat $unit; fi
`;

const INSTALLER_SSH = [
  'Conflicts=ssh.service',
  'After=ssh.service',
  'RuntimeDirectory=sshd',
  'TemporaryFileSystem=/var/lib /cm/local/apps/etcd /etc/systemd/system',
];

// Open sessions outlive the node's own sshd. Those of the installer have no PAM, so they end with its unit.
const ENTER_INSTALLER = `systemctl is-active --quiet installer-ssh ||
  systemd-run --quiet --collect --unit=installer-ssh ${INSTALLER_SSH.map(line => `--property='${line}'`).join(' ')} \\
    /usr/sbin/sshd -D -o UsePAM=no -o SetEnv=SYSTEMD_OFFLINE=1`;

// If etcd is waiting for a quorum, its start continues after `timeout` has killed systemctl.
const RESTART = `
timeout ${START_WAIT_S} systemctl restart etcd
status=$?
[ $status = 124 ] && exit 0
exit $status
`;

/**
 * Deletes with rsync, as BCM does, but copies nothing: a changed file keeps its contents. Mounts are left alone.
 * rsync's status 24 means that a file has vanished meanwhile. A node without an image is left as it is.
 */
function syncScript(excludes: readonly string[]): string {
  const rules = excludes.map(line => line.replace(/^no-new-files:\s*/, '')).join('\n');
  return `[ -f ${INSTALLED_FILES} ] && [ -d ${NODE_IMAGE}/usr ] || exit 0
{ findmnt --list --noheadings --output TARGET | grep -vx /; echo ${Buffer.from(`${rules}\n`).toString('base64')} | base64 -d; } |
  rsync --quiet --recursive --delete --existing --ignore-existing \\
    --exclude-from=${INSTALLED_FILES} --exclude-from=- ${NODE_IMAGE}/ / || [ $? = 24 ] || exit
[ -d ${SPOOL} ] || install -d -m 0700 ${SPOOL}
systemctl daemon-reload
`;
}

/** A real installer runs before systemd does. Here systemd is running already, and has files open in these folders. */
const IN_USE = ['- /var/lib/systemd/*', '- /var/lib/dbus/*', '- /var/log/journal/*', `- ${INSTALLED_FILES}`];

// Imitates a FULL install by deleting whatever is not in the image, and the journal. Host keys and root's
// authorized_keys stay, because BCM would restore them. Debian's unit of etcd goes too: an image of BCM has none, and it
// would take the place of the deleted one, with another user and data directory.
function wipeScript(spool: string): string {
  return `set -e
systemctl stop etcd 2>/dev/null || true
rm -rf ${CERTIFICATE_DIR} ${UNIT_PATH} ${UNIT_RECORD} ${SPOOL} ${SPOOL}.* '${spool}' '${spool}'.*
rm -f /usr/lib/systemd/system/etcd.service /etc/init.d/etcd
rm -rf /root/[!.]* /home/* /srv/* /tmp/* /var/tmp/* /var/lib/quorate* /etc/kubernetes
install -d -m 0700 ${SPOOL}
systemctl daemon-reload
systemctl try-restart kubelet 2>/dev/null || true
journalctl --quiet --rotate --vacuum-size=1 || true
${syncScript(IN_USE)}`;
}

function installScript(unit: EtcdUnit): string {
  return `set -e
[ -d '${unit.spool}' ] || install -d -m 0700 '${unit.spool}'
${unit.user === undefined ? '' : `[ -f ${UNIT_PATH} ] || chown ${unit.user} '${unit.spool}'`}
${writeScript([...unit.files, ...unit.environmentModules])}
systemctl daemon-reload
`;
}

/** Returns a script that writes each file atomically, with its mode. */
function writeScript(files: readonly NodeFile[]): string {
  const writes = files.map(({ path, text, mode, user, ifMissing }) => {
    const directory = path.slice(0, path.lastIndexOf('/'));
    const encoded = Buffer.from(text).toString('base64');
    const write = `mkdir -p '${directory}'
: > '${path}.new'
chmod ${mode.toString(8)} '${path}.new'
${user === undefined ? '' : `chown ${user} '${path}.new'`}
echo ${encoded} | base64 -d > '${path}.new'
mv '${path}.new' '${path}'`;
    return ifMissing ? `if [ ! -e '${path}' ]; then\n${write}\nfi` : write;
  });
  return ['set -e', ...writes].join('\n');
}
