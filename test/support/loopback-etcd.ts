// A real etcd with one member on loopback, for tests that need real databases.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { programsOfEtcd35 } from './lab.ts';

type Bytes = string | Uint8Array;

export interface LoopbackEtcd extends AsyncDisposable {
  readonly url: string;
  /** The folder with etcd, etcdctl and etcdutl. */
  readonly programs: string;
  etcdctl(...words: readonly string[]): Promise<string>;
  /** Puts the keys in one transaction. */
  put(pairs: readonly (readonly [key: Bytes, value: Bytes])[]): Promise<void>;
}

export async function freeUrl(): Promise<string> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  await server[Symbol.asyncDispose]();
  return `http://127.0.0.1:${typeof address === 'object' ? address?.port : address}`;
}

export async function startEtcd(folder: string, ...options: readonly string[]): Promise<LoopbackEtcd> {
  const [programs, url, peerUrl] = await Promise.all([programsOfEtcd35(), freeUrl(), freeUrl()]);
  const urls = [`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`, `--listen-peer-urls=${peerUrl}`];
  const words = [`--data-dir=${join(folder, 'data')}`, ...urls, ...options];
  const server = execa(join(programs, 'etcd'), words, { reject: false, buffer: false, stdout: 'ignore' });
  for await (const line of createInterface(server.stderr)) if (line.includes('serving client traffic')) break;
  server.stderr.resume();
  const base64 = (bytes: Bytes): string => Buffer.from(bytes).toString('base64');
  return {
    url,
    programs,
    etcdctl: async (...words) => (await execa(join(programs, 'etcdctl'), [`--endpoints=${url}`, ...words])).stdout,
    async put(pairs) {
      const success = pairs.map(([key, value]) => ({ requestPut: { key: base64(key), value: base64(value) } }));
      const response = await fetch(`${url}/v3/kv/txn`, { method: 'POST', body: JSON.stringify({ success }) });
      const answer = await response.text();
      if (!response.ok) throw new Error(answer);
    },
    async [Symbol.asyncDispose]() {
      server.kill();
      await server;
    },
  };
}
