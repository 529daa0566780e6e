// `quorate inspect` beside `etcdutl snapshot status`. A real etcd on loopback writes the database.
import { randomBytes } from 'node:crypto';
import { mkdtemp, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { programsOfEtcd35 } from '../test/support/lab.ts';
import { startEtcd } from '../test/support/loopback-etcd.ts';
import { median, printHead, printRow, ratio, seconds } from './compare-times.ts';
import { versions } from './procedures/contenders.ts';

interface Load {
  readonly keys: number;
  /** The puts beyond the number of keys overwrite some of them, and so leave history. */
  readonly puts: number;
  readonly valueBytes: number;
}

/** With their pages, these values take 2 GB. */
export const largeValues: Load = { keys: 400_000, puts: 490_000, valueBytes: 3500 };
export const smallKeys: Load = { keys: 1_000_000, puts: 1_000_000, valueBytes: 100 };

const BATCH = 125;
/** Kubernetes begins each value with this, and `inspect` examines such values more closely. */
const KUBERNETES_MARK = Buffer.from('k8s\0');
const RESOURCES = ['pods', 'secrets', 'configmaps', 'events', 'cert-manager.io/certificates'];

/** Prints the milliseconds that a command took, its milliseconds of processor time, and its most memory in kB. */
const MEASURE = `
import resource, subprocess, sys, time
start = time.time()
subprocess.run(sys.argv[1:], stdout=subprocess.DEVNULL, check=True)
used = resource.getrusage(resource.RUSAGE_CHILDREN)
print((time.time() - start) * 1000, (used.ru_utime + used.ru_stime) * 1000, used.ru_maxrss)`;

interface Figures {
  readonly wholeMs: number;
  readonly processorMs: number;
  readonly memoryKib: number;
}

export async function compareInspect(scratch: string, load: Load, rounds: number): Promise<void> {
  const snapshot = await makeSnapshot(await mkdtemp(join(scratch, 'inspect-')), load);
  const contenders = [
    { name: 'floor', command: [join(await programsOfEtcd35(), 'etcdutl'), 'snapshot', 'status', snapshot] },
    ...versions.map(({ name, root }) => ({ name, command: [join(root, 'bin/quorate'), 'inspect', snapshot] })),
  ];
  const measured = new Map(contenders.map(({ name }): [string, Figures[]] => [name, []]));
  for (let round = 0; round < rounds; round += 1)
    for (const { name, command } of contenders) measured.get(name)?.push(await measure(command));

  const medianOf = (name: string, figure: keyof Figures): number =>
    median((measured.get(name) ?? []).map(figures => figures[figure]));
  const megabytes = (bytes: number): string => `${Math.round(bytes / 1e6)} MB`;
  const title = `\`inspect\`, ${load.keys.toLocaleString('en')} keys in ${megabytes((await stat(snapshot)).size)}`;
  printHead(title, 'time', 'processor time', 'memory');
  for (const { name } of contenders) {
    const time = (figure: keyof Figures): string =>
      `${seconds(medianOf(name, figure))} (${ratio(medianOf(name, figure), medianOf('floor', figure))})`;
    printRow(name, time('wholeMs'), time('processorMs'), megabytes(medianOf(name, 'memoryKib') * 1024));
  }
}

async function measure(command: readonly string[]): Promise<Figures> {
  const { stdout } = await execa('python3', ['-c', MEASURE, ...command]);
  const [wholeMs = 0, processorMs = 0, memoryKib = 0] = stdout.split(' ').map(Number);
  return { wholeMs, processorMs, memoryKib };
}

/** Returns the path of the new snapshot. */
async function makeSnapshot(folder: string, { keys, puts, valueBytes }: Load): Promise<string> {
  await using etcd = await startEtcd(folder, '--quota-backend-bytes=8000000000', '--unsafe-no-fsync');
  const value = Buffer.concat([KUBERNETES_MARK, randomBytes(valueBytes)], valueBytes);
  const keyOf = (n: number): string => `/registry/${RESOURCES[n % RESOURCES.length]}/team-${n % 97}/object-${n}`;
  for (let first = 0; first < puts; first += BATCH)
    await etcd.put(Array.from({ length: BATCH }, (_, i) => [keyOf((first + i) % keys), value]));
  const path = join(folder, 'snapshot');
  await etcd.etcdctl('snapshot', 'save', path);
  return path;
}
