// `quorate inspect` on a snapshot of 2 GB, beside `etcdutl snapshot status`. A real etcd on loopback writes the database.
import { randomBytes } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { programsOfEtcd35 } from '../test/support/lab.ts';
import { startEtcd } from '../test/support/loopback-etcd.ts';
import { median, printHead, printRow, ratio, seconds } from './compare-times.ts';

const ROUNDS = 3;
/** With their pages, this many values take 2 GB. */
const PUTS = 490_000;
const VALUE_BYTES = 3500;
/** The other puts overwrite some of these keys, and so leave history. */
const KEYS = 400_000;
const BATCH = 125;
const RESOURCES = ['pods', 'secrets', 'configmaps', 'events', 'cert-manager.io/certificates'];

/** Prints the milliseconds that a command took, its milliseconds of processor time, and its most memory in kB. */
const MEASURE = `
import resource, subprocess, sys, time
start = time.time()
subprocess.run(sys.argv[1:], stdout=subprocess.DEVNULL, check=True)
used = resource.getrusage(resource.RUSAGE_CHILDREN)
print((time.time() - start) * 1000, (used.ru_utime + used.ru_stime) * 1000, used.ru_maxrss)`;

export async function compareInspect(scratch: string): Promise<void> {
  const snapshot = join(scratch, 'snapshot');
  await makeSnapshot(scratch, snapshot);
  const floor = [join(await programsOfEtcd35(), 'etcdutl'), 'snapshot', 'status', snapshot];
  const [ofFloor, ofInspect]: [number[][], number[][]] = [[], []];
  for (let round = 0; round < ROUNDS; round += 1) {
    ofFloor.push(await measure(floor));
    ofInspect.push(await measure(['bin/quorate', 'inspect', snapshot]));
  }
  const medians = (rounds: readonly number[][]) => [0, 1, 2].map(i => median(rounds.map(figures => figures[i] ?? 0)));
  const [floorMs, floorProcessorMs] = medians(ofFloor);
  const [ms, processorMs, kilobytes = 0] = medians(ofInspect);
  printHead(`\`inspect\`, ${((await stat(snapshot)).size / 1e9).toFixed(1)} GB`, 'floor', 'quorate', 'ratio');
  printRow('time', seconds(floorMs), seconds(ms), ratio(ms, floorMs));
  printRow('processor time', seconds(floorProcessorMs), seconds(processorMs), ratio(processorMs, floorProcessorMs));
  printRow('memory', '', `${Math.round((kilobytes * 1024) / 1e6)} MB`, '');
}

const measure = async (command: readonly string[]): Promise<number[]> =>
  (await execa('python3', ['-c', MEASURE, ...command])).stdout.split(' ').map(Number);

async function makeSnapshot(scratch: string, path: string): Promise<void> {
  await using etcd = await startEtcd(scratch, '--quota-backend-bytes=8000000000', '--unsafe-no-fsync');
  const value = randomBytes(VALUE_BYTES);
  const keyOf = (n: number): string => `/registry/${RESOURCES[n % RESOURCES.length]}/team-${n % 97}/object-${n}`;
  for (let first = 0; first < PUTS; first += BATCH)
    await etcd.put(Array.from({ length: BATCH }, (_, i) => [keyOf((first + i) % KEYS), value]));
  await etcd.etcdctl('snapshot', 'save', path);
}
