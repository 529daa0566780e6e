// Makes the hosts of a practice cluster slow. Each delay is a sleep, so none costs processor time.
import type { HostFile } from './host-file.ts';
import { delayOf, type SiteTraits } from './traits.ts';

/** The 15 minutes of a snapshot in memory would make a practice cluster useless. */
const SYNC_S = 30;

/** CMDaemon's stand-in reaches the nodes through ssh, unlike the real one, so its shells are spared, as is `lab up`. */
export function slowLogin(site: SiteTraits): string {
  if (!site.includes('slow-shell')) return '';
  const sleep = `[ -z "\${SSH_CONNECTION-}" ] || sleep ${delayOf(site, 'slow-shell')}`;
  return `case \${BASH_EXECUTION_STRING-} in 'sh -s' | 'bash -s' | true) ;; *) ${sleep} ;; esac\n`;
}

const HOLD_DATABASE = '/usr/local/sbin/hold-database';

/** While another process has the lock of its database, etcd has its ports open and is not ready, as with a large one. */
const slowStart = (seconds: number): readonly HostFile[] => [
  {
    path: HOLD_DATABASE,
    mode: 0o755,
    text: `#!/bin/sh
database=/var/lib/etcd/member/snap/db
[ ! -e $database ] || systemd-run --quiet --service-type=forking sh -c "exec 9<$database; flock -n 9; sleep ${seconds} &"
`,
  },
  {
    path: '/etc/systemd/system/etcd.service.d/slow-start.conf',
    text: `[Service]\nExecStartPre=+${HOLD_DATABASE}\nTimeoutStartSec=infinity\n`,
  },
];

const SLOW_SYNC: HostFile = {
  path: '/usr/local/sbin/sync',
  mode: 0o755,
  text: `#!/bin/sh\ncase "$*" in *.partial) sleep ${SYNC_S} ;; esac\nPATH=/usr/local/bin:/usr/bin exec sync "$@"\n`,
};

export const delayFiles = (site: SiteTraits): readonly HostFile[] => [
  ...(site.includes('slow-start') ? slowStart(delayOf(site, 'slow-start')) : []),
  ...(site.includes('slow-storage') ? [SLOW_SYNC] : []),
];
