// The data directory of node003, a member that is stopped, and a copy of it on shared storage, as `rsync_dir` reads them.
import { createHash } from 'node:crypto';
import { SETTINGS_COMMAND, settingsPrinted } from './settings-printed.ts';

export const SPOOL = '/var/lib/etcd';
export const COPY = '/cm/shared/etcd-backups/node003/etcd';
export const SEGMENT = '0000000000000000-0000000000000000.wal';

const files = ['member/snap/db', `member/wal/${SEGMENT}`];
const sums = (at: string) => files.map((file, i) => `${i}${i}${i}${i}  ${at}${file}\n`).join('');

/** The contents of the marker file next to the copy. */
export const marker = {
  format: 1,
  host: 'node003',
  member_id: '11',
  cluster_id: '22',
  last_index: 100,
  last_term: 10,
  term: 10,
  commit: 99,
  files_sha256: createHash('sha256').update(sums('')).digest('hex'),
  taken_at: '2026-04-01T08:30:00.000Z',
};

export const list = (at: string): string => `ls -A -1 -R -p -- ${at}/`;

/** The output of `list` for a member's data directory. */
export const tree = (at: string): string =>
  `${at}/:\nmember/\n\n${at}/member:\nsnap/\nwal/\n\n${at}/member/snap:\ndb\n\n${at}/member/wal:\n${SEGMENT}\n`;

/** The stubs of a host on which etcd is stopped, and no path is a symbolic link. */
export const stoppedMember: Readonly<Record<string, string>> = {
  'systemctl show --property=ActiveState -- etcd': 'ActiveState=inactive\n',
  [SETTINGS_COMMAND]: settingsPrinted({ state: 'inactive', flags: [`--data-dir=${SPOOL}`] }),
  'cat /proc/locks': '1: FLOCK  ADVISORY  WRITE 111 00:54:4711 0 EOF\n',
  ...Object.fromEntries([SPOOL, COPY].map(at => [`readlink -m -- ${at}`, `${at}\n`])),
  ...Object.fromEntries([SPOOL, COPY].map(at => [`stat --format=%i -- ${at}/member/snap/db`, '1\n'])),
  ...Object.fromEntries(
    [SPOOL, COPY].map(at => [`sha256sum -- ${files.map(file => `${at}/${file}`).join(' ')}`, sums(`${at}/`)]),
  ),
};
