// Puts keys into the live cluster, each only if nobody has written it meanwhile.
import { seeStatus } from '../../../core/commands/choice.ts';
import { Failure } from '../../../core/failure.ts';
import type { Host } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { mapIn } from '../../../core/value.ts';
import { escapeByte } from '../../model/contents/key-names.ts';
import { type Client, lastLine, otherHost, runEtcdctl } from '../client.ts';
import { parseEtcdJson } from '../json.ts';
import { readSettings } from '../read-settings.ts';

export interface GuardedPut {
  readonly key: string;
  readonly value: Buffer;
  /** The revision at which the key must have been last changed; 0 if it must not exist. */
  readonly revision: number;
}

/** By default, etcd accepts 128 operations and 1.5 MiB in one request. */
const BATCH = { keys: 128, bytes: 512 * 1024 };
const TIMEOUT_S = 60;

/** etcdctl sends no larger request, whatever etcd accepts. */
const ETCDCTL_LIMIT_BYTES = 2 * 2 ** 20;
const DEFAULT_LIMIT_BYTES = 1.5 * 2 ** 20;

/** The size of a put's transaction, which has the key twice. */
export const requestBytes = ({ key, value }: GuardedPut): number => 2 * key.length + value.length;

/** Returns the size of the largest request that may succeed. If etcd's own limit cannot be read, only a put reveals it. */
export async function largestRequestBytes({ probe }: Client): Promise<number> {
  const settings = probe.cluster.access.endpoints ? undefined : await orNothing(() => readSettings(probe));
  if (!settings?.running) return ETCDCTL_LIMIT_BYTES;
  const serverLimit = Number(settings.running.values.get('max-request-bytes')?.value ?? DEFAULT_LIMIT_BYTES);
  return Math.min(serverLimit || DEFAULT_LIMIT_BYTES, ETCDCTL_LIMIT_BYTES);
}

/**
 * Makes the puts, except those whose keys have changed, and returns those that are too large for etcd. Throws Failure
 * `command-failed`.
 */
export async function putUnlessChanged(
  from: Host,
  client: Client,
  puts: readonly GuardedPut[],
): Promise<readonly GuardedPut[]> {
  const host = otherHost(from, client.probe.name);
  const tooLarge: GuardedPut[] = [];
  const send = async (batch: readonly GuardedPut[]): Promise<void> => {
    const outcome = await transact(host, client, batch);
    if (outcome === 'written') return;
    if (batch.length === 1) {
      if (outcome === 'too large') tooLarge.push(...batch);
      return;
    }
    await send(batch.slice(0, batch.length >> 1));
    await send(batch.slice(batch.length >> 1));
  };
  let done = 0;
  for (const batch of batchesOf(puts)) {
    host.progress({ text: `restoring keys: ${done} of ${puts.length}`, fraction: done / puts.length });
    await send(batch);
    done += batch.length;
  }
  return tooLarge;
}

function* batchesOf(puts: readonly GuardedPut[]): Iterable<readonly GuardedPut[]> {
  let [batch, bytes]: [GuardedPut[], number] = [[], 0];
  for (const put of puts) {
    const size = requestBytes(put);
    if (batch.length === BATCH.keys || (batch.length > 0 && bytes + size > BATCH.bytes)) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(put);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}

/** Quotes any bytes as a string of Go, which is how `etcdctl txn` reads them. */
const quoteGoString = (bytes: string): string => `"${bytes.replace(/[^ !#-[\]-~]/g, escapeByte)}"`;

/** Writes all puts or none. Smaller batches may succeed where a large one does not. */
async function transact(
  host: Host,
  client: Client,
  batch: readonly GuardedPut[],
): Promise<'written' | 'changed' | 'too large'> {
  const comparisons = batch.map(({ key, revision }) => `mod(${quoteGoString(key)}) = "${revision}"\n`);
  const requests = batch.map(
    ({ key, value }) => `put -- ${quoteGoString(key)} ${quoteGoString(value.toString('latin1'))}\n`,
  );
  const input = `${comparisons.join('')}\n${requests.join('')}\n\n`;
  const out = await runEtcdctl(host, client, ['txn', '--write-out=json'], { timeoutS: TIMEOUT_S, input });
  if (out.code === 0) return mapIn(parseEtcdJson(out.stdout)).succeeded === true ? 'written' : 'changed';
  if (/too many operations|request is too large|message larger than max/.test(out.stderr)) return 'too large';
  throw new Failure('command-failed', `etcd did not accept the keys: ${lastLine(out.stderr)}`, {
    note: 'the keys before them are restored',
    choices: [seeStatus('To see the state of the cluster')],
  });
}
