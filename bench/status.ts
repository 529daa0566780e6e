// `quorate status` on a practice cluster of three members under systemd, beside one question to etcd over ssh.
import { median, printHead, printRow, ratio, seconds } from './compare-times.ts';
import { countProcesses } from './count-processes.ts';
import { Practice } from './practice.ts';
import { commandOf, install, type Version, versions } from './procedures/contenders.ts';

const ROUNDS = 7;
const ROUNDS_WITH_SILENT_NODE = 3;
const WARM_UP_ROUNDS = 3;
const HOSTS = ['headnode', 'node001', 'node002', 'node003'];

const SSL = '/etc/ssl/etcd/ssl';
const TLS = `--cacert=${SSL}/ca.pem --cert=${SSL}/member-node001.pem --key=${SSL}/member-node001-key.pem`;
const FLOOR = ['ssh', 'node001', `etcdctl --endpoints=https://127.0.0.1:2379 ${TLS} endpoint status --cluster`];

/** Prints the milliseconds until the first line of output and until the end, the exit status, and the peak memory. */
const TIME = `
import os, subprocess, sys, time
start = time.time()
process = subprocess.Popen(sys.argv[1:], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)
process.stdout.readline()
first = time.time()
process.stdout.read()
_, status, usage = os.wait4(process.pid, 0)
print((first - start) * 1000, (time.time() - start) * 1000, os.waitstatus_to_exitcode(status), usage.ru_maxrss)`;

interface Figures {
  readonly firstMs: number;
  readonly wholeMs: number;
  readonly processes: number;
  readonly memoryKib: number;
}

interface Contender {
  readonly title: string;
  readonly command: readonly string[];
}

/** Each version has a state directory of its own, because one cannot read the other's record of the cluster. */
const statusOf = (version: Version, ...options: readonly string[]): Contender => ({
  title: [version.name, ...options].join(' '),
  command: ['env', `QUORATE_STATE_DIR=/root/${version.name}-state`, ...commandOf(version), 'status', ...options],
});

/** With `healthy`, it leaves out `--details` and the silent node, which take most of the time. */
export async function compareStatus(cases: 'healthy' | 'all'): Promise<void> {
  await using practice = await Practice.up('bench-status', '--platform', 'systemd', '--nodes', '3', '--members', '3');
  await practice.on('headnode', 'quorate', 'run', 'snapshot', '--yes');
  for (const version of versions) await install(practice, version);
  const plain = versions.map(version => statusOf(version));
  await practice.settle();
  await inTurns(practice, plain, WARM_UP_ROUNDS, 0);

  printHead('cluster', 'command', 'first line', 'end', 'times the floor', 'processes and threads', 'memory');
  const thorough = cases === 'all' ? versions.slice(-1).map(version => statusOf(version, '--details')) : [];
  const healthy = await inTurns(practice, [{ title: 'floor', command: FLOOR }, ...plain, ...thorough], ROUNDS, 0);
  printRows('healthy', healthy, healthy.get('floor')?.wholeMs);
  if (cases === 'healthy') return;
  await practice.lab('fault', 'cut', 'node003');
  await practice.settle();
  printRows('a node is silent', await inTurns(practice, plain, ROUNDS_WITH_SILENT_NODE, 4));
}

function printRows(state: string, rows: ReadonlyMap<string, Figures>, floorMs?: number): void {
  for (const [title, { firstMs, wholeMs, processes, memoryKib }] of rows) {
    const relative = floorMs === undefined ? '' : ratio(wholeMs, floorMs);
    printRow(
      state,
      title,
      seconds(firstMs),
      seconds(wholeMs),
      relative,
      processes,
      `${Math.round(memoryKib / 1024)} MB`,
    );
  }
}

/** Returns the medians of each contender by its title. */
async function inTurns(
  practice: Practice,
  contenders: readonly Contender[],
  rounds: number,
  expectedCode: number,
): Promise<ReadonlyMap<string, Figures>> {
  const measured = new Map(contenders.map(({ title }): [string, Figures[]] => [title, []]));
  for (let round = 0; round < rounds; round += 1)
    for (const { title, command } of contenders)
      measured.get(title)?.push(await measure(practice, command, expectedCode));
  return new Map([...measured].map(([title, all]) => [title, mediansOf(all)]));
}

async function measure(practice: Practice, command: readonly string[], expectedCode: number): Promise<Figures> {
  const timed = () => practice.on('headnode', 'python3', '-c', TIME, ...command);
  const { result, processes } = await countProcesses(practice, HOSTS, timed);
  const [firstMs = 0, wholeMs = 0, code, memoryKib = 0] = result.split(' ').map(Number);
  if (code !== expectedCode) throw new Error(`${command.join(' ')} ended with ${code}`);
  return { firstMs, wholeMs, processes, memoryKib };
}

function mediansOf(all: readonly Figures[]): Figures {
  const of = (figure: keyof Figures): number => median(all.map(one => one[figure]));
  return { firstMs: of('firstMs'), wholeMs: of('wholeMs'), processes: of('processes'), memoryKib: of('memoryKib') };
}
