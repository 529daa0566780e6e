import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { portTest } from '../../src/host/port-test.ts';

test("the port test reads none of the user's files, even as the first bash of an ssh session", async () => {
  const home = await mkdtemp(`${tmpdir()}/port-test-`);
  onTestFinished(() => rm(home, { recursive: true }));
  await writeFile(`${home}/.bashrc`, 'exit 77\n');
  const server = createServer(socket => socket.destroy()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const address = server.address();
  const port = String(typeof address === 'object' && address?.port);
  const { argv, environment } = portTest({ host: '127.0.0.1', port }, 20);
  const exitCodeWith = async (variables: object) => {
    const env = { PATH: process.env.PATH, HOME: home, ...variables };
    return (await execa('env', argv, { env, extendEnv: false, stdin: 'ignore', reject: false })).exitCode;
  };

  for (const session of [{ SSH_CLIENT: '127.0.0.1 50000 22' }, { BASH_ENV: `${home}/.bashrc` }]) {
    expect(await exitCodeWith(session)).toBe(77);
    expect(await exitCodeWith({ ...session, ...environment })).toBe(0);
  }
});
