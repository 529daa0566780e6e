import { expect, test } from 'vitest';
import { Cancelled, Failure, Unreachable } from '../../../../src/core/failure.ts';
import type { InventoryHost } from '../../../../src/core/inventory.ts';
import type { Connection, Job } from '../../../../src/core/transport.ts';
import { CachingConnections } from '../../../../src/runner/recovery/simulation/caching-connections.ts';

const { signal } = new AbortController();
const host = (name: string): InventoryHost => ({ name, connection: 'ssh', address: name, vars: {} });
const job = (word: string, more: Partial<Job> = {}): Job => ({ argv: ['date', word], id: 'j1', signal, ...more });

/** Each response is the sequence number of its request. */
function outside() {
  const told: string[] = [];
  const connection = (name: string): Connection => ({
    execute: async ({ argv }) => {
      told.push(`${name}: ${argv.join(' ')}`);
      if (argv[1] === 'fail') throw new Failure('timed-out', 'it took too long');
      return { code: 0, stdout: String(told.length), stderr: '', durationMs: 1 };
    },
    readFile: async path => {
      told.push(`${name}: read ${path}`);
      return undefined;
    },
    writeFile: async () => {
      told.push(`${name}: written`);
    },
    close: async () => {
      told.push(`${name}: closed`);
    },
  });
  const remembered = new CachingConnections({
    connect: async ({ name }) => {
      told.push(`to ${name}`);
      if (name === 'down') throw new Unreachable(name, 'no route');
      return connection(name);
    },
    localFile: async name => {
      told.push(`file ${name}`);
      return { path: name, bytes: new Uint8Array() };
    },
  });
  return { remembered, told };
}

test('caching connections send every command until they are frozen, and then only uncached ones', async () => {
  const { remembered, told } = outside();
  const first = await remembered.connect(host('a'), signal);
  await first.execute(job('x'));
  expect((await first.execute(job('x'))).stdout).toBe('3');
  await first.close();
  remembered.freeze();
  const later = await remembered.connect(host('a'), signal);
  // Neither a job's name nor its timeout is part of the cache key.
  expect((await later.execute(job('x', { id: 'j2', timeoutMs: 5 }))).stdout).toBe('3');
  expect((await later.execute(job('x', { input: 'y' }))).stdout).toBe('4');
  await later.readFile('/etc/x', signal);
  await later.readFile('/etc/x', signal);
  await remembered.localFile('f', [], true);
  await remembered.localFile('f', [], true);
  expect(told).toEqual(['to a', 'a: date x', 'a: date x', 'a: date x', 'a: read /etc/x', 'file f']);
  await expect(later.writeFile('/etc/x', new Uint8Array(), 0o600, signal)).rejects.toThrow(/writes nothing/);
  await remembered.close();
  expect(told.at(-1)).toBe('a: closed');
});

test('frozen connections replay failed commands and unreachable hosts', async () => {
  const { remembered, told } = outside();
  await expect(remembered.connect(host('down'), signal)).rejects.toThrow(Unreachable);
  await expect(remembered.connect(host('down'), signal)).rejects.toThrow(Unreachable);
  remembered.freeze();
  const connection = await remembered.connect(host('a'), signal);
  for (let times = 0; times < 2; times += 1) {
    await expect(remembered.connect(host('down'), signal)).rejects.toThrow(Unreachable);
    await expect(connection.execute(job('fail'))).rejects.toThrow('it took too long');
  }
  expect(told).toEqual(['to down', 'to down', 'to a', 'to down', 'a: date fail']);
  await remembered.close();
});

test('cancelling a pending connection rejects at once', async () => {
  const remembered = new CachingConnections({
    connect: (_host, closing) =>
      new Promise((_resolve, reject) =>
        closing.addEventListener('abort', () => reject(new Unreachable('a', 'given up'))),
      ),
    localFile: async () => ({ path: '', bytes: new Uint8Array() }),
  });
  const over = new AbortController();
  const connecting = remembered.connect(host('a'), over.signal);
  over.abort();
  await expect(connecting).rejects.toThrow(Cancelled);
  await remembered.close();
});
