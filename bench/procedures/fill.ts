// Fills etcd with keys of the size of large Kubernetes objects. Runs on the head node of the practice cluster:
// fill.ts MEGABYTES AUTHORITY CERTIFICATE KEY
import { randomBytes } from 'node:crypto';
import { base64, openGateway } from '../../src/lab/writer/gateway.ts';

/** With its key, a value fills four pages of the database. */
const VALUE_BYTES = 16_000;
const WRITERS = 16;
const ENDPOINT = 'https://10.141.0.1:2379';

const [megabytes, ca = '', cert = '', key = ''] = process.argv.slice(2);
const gateway = await openGateway({ ca, cert, key });
let left = Math.ceil((Number(megabytes) * 1e6) / VALUE_BYTES);

async function putKeys(): Promise<void> {
  while (left > 0) {
    left -= 1;
    const body = { key: base64(`/registry/benchmarks/${left}`), value: randomBytes(VALUE_BYTES).toString('base64') };
    const outcome = await gateway.post(ENDPOINT, '/v3/kv/put', body, 60_000);
    if (outcome.kind !== 'answer') throw new Error(outcome.why);
  }
}

await Promise.all(Array.from({ length: WRITERS }, putKeys));
gateway.close();
