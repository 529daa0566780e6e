import { loadScript } from './load.ts';
import { namedScript } from './named-script.ts';

/**
 * Runs member-data.sh for the data directory `$1` and the log directory `$2`, and also prints the host's clock and
 * addresses.
 */
export const READ_MEMBER_DATA = namedScript(
  'read-member-data',
  `LC_ALL=C; export LC_ALL
data=$1 wal=$2
date +clock=%s
echo "addresses=$(hostname -I 2>/dev/null)"
${loadScript('is-mounted-from')}
${loadScript('member-data')}
echo end=yes`,
);

export const LIST_DATABASES = namedScript('list-databases');

export const OLD_DATA = namedScript('old-data');
