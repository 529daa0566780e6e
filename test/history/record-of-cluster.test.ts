// The record of a cluster in the state directory, which `status` and runs share.
import fs, { rename } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { changeMemory, readMemory } from '../../src/history/cluster-memory.ts';
import { site } from '../support/cli.ts';

const HOST = { name: 'node001', address: '10.0.0.1' };

const subject = (inventory, host = HOST) => ({
  cluster: { name: 'etcd' },
  inventory,
  hosts: new Map([[host.name, host]]),
});

async function withRecord() {
  const { folder, remove } = await site({ 'hosts.ini': '' });
  onTestFinished(remove);
  const io = { cwd: folder, env: { QUORATE_STATE_DIR: folder }, random: () => String(Math.random()) };
  await changeMemory(io, subject('hosts.ini'), stored => ({ ...stored, hosts: [HOST], acceptedMs: 5 }));
  return { io, move: () => rename(join(folder, 'hosts.ini'), join(folder, 'moved.ini')) };
}

test('the record of a cluster is found again after its inventory has moved', async () => {
  const { io, move } = await withRecord();
  await move();
  expect(await readMemory(io, subject('moved.ini'))).toMatchObject({ acceptedMs: 5 });
});

test('the record of a cluster is not used for a second inventory, or for other hosts', async () => {
  const { io, move } = await withRecord();
  expect(await readMemory(io, subject('second.ini'))).toMatchObject({ acceptedMs: 0 });
  await move();
  expect(await readMemory(io, subject('moved.ini', { ...HOST, address: '10.0.0.2' }))).toMatchObject({ acceptedMs: 0 });
});

test('concurrent updates to the record of a cluster are all kept', async () => {
  const { io } = await withRecord();
  const add = () =>
    changeMemory(io, subject('hosts.ini'), stored => ({ ...stored, acceptedMs: stored.acceptedMs + 1 }));
  await Promise.all([add(), add(), add(), add()]);
  expect(await readMemory(io, subject('hosts.ini'))).toMatchObject({ acceptedMs: 9 });
});

test('a record that cannot be read is not overwritten', async () => {
  const { io } = await withRecord();
  const reading = vi.spyOn(fs, 'readFile').mockRejectedValueOnce(new Error('EIO: i/o error, read'));
  syncBuiltinESMExports();
  onTestFinished(() => {
    reading.mockRestore();
    syncBuiltinESMExports();
  });
  expect(await changeMemory(io, subject('hosts.ini'), stored => ({ ...stored, verifiedMs: 7 }))).toBe(false);
  expect(await readMemory(io, subject('hosts.ini'))).toMatchObject({ acceptedMs: 5 });
});
