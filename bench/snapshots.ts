// `quorate snapshots` on three members under systemd, beside a listing of their folders over ssh.
import { medianTimes, printHead, printRow, ratio, seconds } from './compare-times.ts';
import { Practice } from './practice.ts';

const MEMBERS = ['node001', 'node002', 'node003'];
const FOLDER = '/var/backups/etcd';
const FLOOR = `for host in ${MEMBERS.join(' ')}; do ssh $host ls -l ${FOLDER} & done; wait`;

/** Copies the snapshot of a host until there are `$1`, whose names have earlier times. */
const MULTIPLY = `cd ${FOLDER} && first=$(ls etcd-* | tail -n 1) &&
  for n in $(seq 2 "$1"); do cp "$first" "\${first%-*}-$(date -d "-$n hours" +%Y%m%d%H0000)"; done`;

export async function compareSnapshots(): Promise<void> {
  await using practice = await Practice.up(
    'bench-snapshots',
    '--platform',
    'systemd',
    '--nodes',
    '3',
    '--members',
    '3',
  );
  await practice.on('headnode', 'quorate', 'run', 'snapshot', '--yes');
  printHead('`quorate snapshots`', 'time', 'times the floor');
  for (const count of [14, 140]) {
    for (const member of MEMBERS) await practice.on(member, 'sh', '-c', MULTIPLY, 'sh', String(count));
    const commands = [FLOOR, 'quorate snapshots'].map(line =>
      practice.command('exec', 'headnode', '--', 'sh', '-c', line),
    );
    const [entryMs = 0, floorMs = 0, ms = 0] = await medianTimes([
      practice.command('exec', 'headnode', '--', 'true'),
      ...commands,
    ]);
    printRow(`${count} on each member`, seconds(ms - entryMs), ratio(ms - entryMs, floorMs - entryMs));
  }
}
