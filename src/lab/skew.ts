// Simulates a host whose clock is an hour behind, but only for shell commands. Linux can't give a container its own
// date, and libfaketime has no effect on etcd, which calls the kernel without libc. etcd therefore keeps the machine's
// time.
import { type Lab, mustRunIn } from './hosts.ts';
import type { HostRecord } from './record.ts';

const DATE = '/usr/local/bin/date';
const CHRONYC = '/usr/local/bin/chronyc';

// Calls that pass a date or read a file's date do not depend on the clock, so they are passed through.
const date = `#!/bin/sh
for word; do
  case $word in -[dfrs]* | --date* | --file* | --reference* | --set*) exec /bin/date "$@" ;; esac
done
exec /bin/date --date '1 hour ago' "$@"
`;

const chronyc = `#!/bin/sh
[ "$1" = makestep ] || exit 1
rm -f ${DATE} ${CHRONYC}
echo '200 OK'
`;

/** Sets a host's clock back by an hour, until `chronyc makestep` is run there. */
export async function skewClock(lab: Lab, host: HostRecord): Promise<void> {
  for (const [path, text] of [
    [DATE, date],
    [CHRONYC, chronyc],
  ] as const) {
    await mustRunIn(lab, host, ['sh', '-c', `cat > ${path} && chmod 755 ${path}`], { input: text });
  }
}
