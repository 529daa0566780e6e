import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { isSshPortSilent, takesSshConnections } from '../../../src/host/transports/ssh-port.ts';

const folder = await mkdtemp(join(tmpdir(), 'quorate-ssh-port-'));
const server = createServer();
beforeAll(async () => {
  const { promise, resolve } = Promise.withResolvers<void>();
  server.listen(0, '127.0.0.1', resolve);
  await promise;
  await writeFile(join(folder, 'direct'), '');
  await writeFile(join(folder, 'jump'), 'Host *\n  ProxyJump gateway\n');
  await writeFile(join(folder, 'elsewhere'), 'Host *\n  HostName 127.0.0.9\n');
});
afterAll(async () => {
  server.close();
  await rm(folder, { recursive: true });
});

/** `closed`: a port at which nothing listens. */
async function asked(configuration: string, port: 'open' | 'closed', connection: 'ssh' | 'local' = 'ssh') {
  const address = port === 'open' ? '127.0.0.1' : '127.0.0.2';
  const host = { name: 'node001', address, port: (server.address() as AddressInfo).port, connection, vars: {} };
  return await takesSshConnections(host, {
    environment: process.env,
    sshArgs: ['-F', join(folder, configuration)],
  });
}

test('a host counts as accepting ssh connections if its port is open', async () => {
  expect(await asked('direct', 'open')).toBe(true);
  expect(await asked('direct', 'closed')).toBe(false);
});

test('a closed port does not mark a host as down if it is reached by a proxy, another address or locally', async () => {
  expect(await asked('jump', 'closed')).toBe(true);
  expect(await asked('elsewhere', 'closed')).toBe(true);
  expect(await asked('direct', 'closed', 'local')).toBe(true);
});

const closed = { name: 'node001', address: '127.0.0.2', connection: 'ssh', vars: {} };
const withConfiguration = (name: string) => ({ environment: process.env, sshArgs: ['-F', join(folder, name)] });

test("the port test respects a jump host in the inventory's ssh arguments", async () => {
  const host = { ...closed, port: server.address().port, sshCommonArgs: ['-o', 'ProxyJump=gateway'] };
  expect(await takesSshConnections(host, withConfiguration('direct'))).toBe(true);
});

test('isSshPortSilent returns false for a port that refuses the connection', async () => {
  expect(await isSshPortSilent({ ...closed, port: server.address().port }, withConfiguration('direct'))).toBe(false);
});
