// A host whose clock is an hour behind, as far as its shells can see. Linux can't give a container a date of its own, and libfaketime does
// not reach etcd, which asks the kernel without libc: so etcd itself goes on by the machine's clock.
import { type Lab, mustIn } from './hosts.ts';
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

/** Lasts until `chronyc makestep` corrects the clock on that host. */
export async function skewClock(lab: Lab, host: HostRecord): Promise<void> {
  for (const [path, text] of [
    [DATE, date],
    [CHRONYC, chronyc],
  ] as const) {
    await mustIn(lab, host, ['sh', '-c', `cat > ${path} && chmod 755 ${path}`], { input: text });
  }
}
