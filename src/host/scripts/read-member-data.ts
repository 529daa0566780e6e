import { loadScript } from './load.ts';
import { namedScript } from './named-script.ts';

/** Returns member-data.sh for a platform. The command `firstStart` prints what etcd logged around the time `$created`. */
export const memberData = (firstStart: string): string =>
  `first_start() {\n${firstStart}\n}\n${loadScript('member-data')}`;

/**
 * Runs `memberData` for the data directory `$1` and the log directory `$2`, and also prints the host's clock and
 * addresses.
 */
export const memberDataScript = (firstStart: string): string => `
LC_ALL=C; export LC_ALL
data=$1 wal=$2
now=$(date +%s)
echo "clock=$now"
echo "addresses=$(hostname -I 2>/dev/null)"
${memberData(firstStart)}
echo end=yes
`;

export const FIRST_START_IN_JOURNAL =
  'journalctl --unit=etcd --no-pager --since="@$((created - 5))" --until="@$((created + 60))" 2>/dev/null';

export const READ_MEMBER_DATA = namedScript('read-member-data', memberDataScript(FIRST_START_IN_JOURNAL));

export const OLD_DATA = namedScript('old-data');
