// Puts keys into the live cluster, each only if nobody has written it meanwhile.
import { Failure } from '../../../core/failure.ts';
import type { Host } from '../../../core/host.ts';
import { WITHOUT_PROXY } from '../../../host/read-command.ts';
import { escapeByte } from '../../model/contents/key-names.ts';
import { type Client, etcdctlArgv, lastLine, otherHost } from '../client.ts';
import { mapIn, parseEtcdJson } from '../json.ts';

export interface GuardedPut {
  readonly key: string;
  readonly value: Buffer;
  /** The revision at which the key must have been last changed; 0 if it must not exist. */
  readonly revision: number;
}

/** By default, etcd accepts 128 operations and 1.5 MiB in one request. */
const BATCH = { keys: 128, bytes: 512 * 1024 };
const TIMEOUT_S = 60;

/** Makes the puts, except those whose keys have changed. Throws Failure `command-failed`. */
export async function putUnlessChanged(from: Host, client: Client, puts: readonly GuardedPut[]): Promise<void> {
  const host = otherHost(from, client.probe.name);
  const send = async (batch: readonly GuardedPut[]): Promise<void> => {
    if ((await transact(host, client, batch)) || batch.length === 1) return;
    await send(batch.slice(0, batch.length >> 1));
    await send(batch.slice(batch.length >> 1));
  };
  let done = 0;
  for (const batch of batchesOf(puts)) {
    host.progress({ text: `restoring keys: ${done} of ${puts.length}`, fraction: done / puts.length });
    await send(batch);
    done += batch.length;
  }
}

function* batchesOf(puts: readonly GuardedPut[]): Iterable<readonly GuardedPut[]> {
  let [batch, bytes]: [GuardedPut[], number] = [[], 0];
  for (const put of puts) {
    const size = 2 * put.key.length + put.value.length;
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
const quoted = (bytes: string): string => `"${bytes.replace(/[^ !#-[\]-~]/g, escapeByte)}"`;

/** Returns false if nothing was written, and smaller batches may succeed. */
async function transact(host: Host, client: Client, batch: readonly GuardedPut[]): Promise<boolean> {
  const comparisons = batch.map(({ key, revision }) => `mod(${quoted(key)}) = "${revision}"\n`);
  const requests = batch.map(({ key, value }) => `put -- ${quoted(key)} ${quoted(value.toString('latin1'))}\n`);
  const out = await host.run(etcdctlArgv(client, ['txn', '--write-out=json'], { timeoutS: TIMEOUT_S }), {
    input: `${comparisons.join('')}\n${requests.join('')}\n\n`,
    environment: { ...WITHOUT_PROXY, ...client.login },
    timeoutMs: (TIMEOUT_S + 10) * 1000,
  });
  if (out.code === 0) return mapIn(parseEtcdJson(out.stdout)).succeeded === true;
  if (batch.length > 1 && /too many operations|request is too large/.test(out.stderr)) return false;
  throw new Failure('command-failed', `etcd did not accept the keys: ${lastLine(out.stderr)}`, {
    hint: 'the keys before them are restored. To see the state of the cluster: quorate status',
  });
}
