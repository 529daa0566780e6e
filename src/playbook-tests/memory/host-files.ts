// The folders of an ordinary host, and the files of the playbook on the machine that runs it.
import type { MemoryCluster } from '../../memory-cluster/cluster.ts';

/** The folders that a small installation of Debian has, and that playbooks write to. */
const USUAL_FOLDERS = `/etc/apt/apt.conf.d /etc/apt/keyrings /etc/apt/preferences.d /etc/apt/sources.list.d /etc/cron.d
  /etc/cron.daily /etc/cron.hourly /etc/cron.monthly /etc/cron.weekly /etc/default /etc/logrotate.d /etc/modprobe.d
  /etc/modules-load.d /etc/profile.d /etc/security/limits.d /etc/ssh/sshd_config.d /etc/ssl/certs /etc/ssl/private
  /etc/sudoers.d /etc/sysctl.d /etc/tmpfiles.d /etc/udev/rules.d /home /mnt /opt /root/.ssh /run /srv /usr/bin
  /usr/lib/systemd/system /usr/local/bin /usr/local/etc /usr/local/lib /usr/local/share/ca-certificates /usr/local/src
  /usr/sbin /usr/share /var/backups /var/cache /var/log /var/spool /var/tmp`.split(/\s+/);

/** A file or folder of the user's project. */
export interface ProjectFile {
  readonly path: string;
  /** Absent for a folder. */
  readonly text?: string | undefined;
  readonly mode: number;
}

export function populateHosts({ machines }: MemoryCluster, project: readonly ProjectFile[]): void {
  for (const { disk } of machines) for (const folder of USUAL_FOLDERS) disk.makeDirectory(folder);
  const [{ disk }] = machines;
  for (const { path, text, mode } of project) {
    if (text === undefined) disk.makeDirectory(path, mode);
    else if (!disk.find(path)) disk.writeText(path, text, mode);
  }
}
