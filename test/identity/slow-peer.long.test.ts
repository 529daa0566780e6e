// The guard of the last copy with real etcd, beside a host that is slow to read.
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test, vi } from 'vitest';
import { variableOf } from '../../src/etcd/model/settings.ts';
import { LOCAL_UNIT, processManager } from '../../src/platforms/local/process-manager.ts';
import { builtProgram } from '../support/built-program.ts';
import { programsOfEtcd35 } from '../support/lab.ts';
import { freeUrl } from '../support/loopback-etcd.ts';

/** Sets up three members of the platform `local`. */
async function threeMembers() {
  const [top, programs] = await Promise.all([mkdtemp(join(tmpdir(), 'quorate-peer-')), programsOfEtcd35()]);
  const urls = await Promise.all([freeUrl(), freeUrl()]);
  const hosts = [1, 2, 3].map(number => {
    const [name, address] = [`node00${number}`, `127.0.80.${number}`];
    const [client, peer] = urls.map(url => url.replace('127.0.0.1', address));
    const at = (path: string) => join(top, name, path);
    const unit = (...words: string[]) => execa(at('bin/systemctl'), [...words, 'etcd'], { reject: false });
    const etcdctl = (...words: string[]) => execa(at('bin/etcdctl'), [`--endpoints=${client}`, ...words]);
    return { name, address, client, peer, at, unit, etcdctl };
  });
  onTestFinished(async () => {
    await Promise.all(hosts.map(({ unit }) => unit('kill', '--signal=KILL').then(() => unit('stop'))));
    await rm(top, { recursive: true, maxRetries: 3 });
  });
  const identityOf = ({ name, peer, at }) => [
    `--name=${name}`,
    `--data-dir=${at('data')}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--initial-cluster=${hosts.map(host => `${host.name}=${host.peer}`)}`,
  ];
  for (const host of hosts) {
    const { at, client, peer } = host;
    for (const folder of ['bin', dirname(LOCAL_UNIT)]) await mkdir(at(folder), { recursive: true });
    for (const [name, text] of Object.entries(processManager))
      await writeFile(at(`bin/${name}`), text, { mode: 0o700 });
    for (const name of ['etcd', 'etcdctl', 'etcdutl']) await symlink(join(programs, name), at(`bin/${name}`));
    const listening = [
      `--listen-peer-urls=${peer}`,
      `--listen-client-urls=${client}`,
      `--advertise-client-urls=${client}`,
    ];
    const variables = [...identityOf(host), ...listening].map(flag =>
      flag.replace(/--([a-z-]+)/, (_, name) => variableOf(name)),
    );
    await writeFile(at('etcd.env'), `${variables.join('\n')}\n`);
    await writeFile(at(LOCAL_UNIT), `[Service]\nEnvironmentFile=${at('etcd.env')}\nExecStart=${at('bin/etcd')}\n`);
    await host.unit('enable');
  }
  const lines = hosts.map(({ name, address, at }) => `${name} ansible_host=${address} quorate_folder=${at('')}\n`);
  await writeFile(join(top, 'hosts'), `[etcd]\n${lines.join('')}[etcd:vars]\nansible_connection=local\n`);
  const options = { cwd: top, env: { QUORATE_STATE_DIR: join(top, 'state') }, reject: false, all: true };
  const run = (...words: string[]) =>
    execa(process.execPath, [builtProgram, 'run', ...words, '-i', 'hosts', '--yes'], options);
  return { hosts, identityOf, run };
}

async function start(...hosts): Promise<void> {
  await Promise.all(hosts.map(({ unit }) => unit('start')));
  for (const { etcdctl } of hosts) await vi.waitFor(() => etcdctl('get', 'health'), { timeout: 60_000 });
}

test('start-member leaves the survivor of a restore by hand stopped', { timeout: 240_000 }, async () => {
  const { hosts, identityOf, run } = await threeMembers();
  const [first, slow, survivor] = hosts;
  await start(...hosts);
  await first.etcdctl('put', 'old', 'x');
  await first.etcdctl('snapshot', 'save', first.at('snapshot'));
  await survivor.etcdctl('put', 'newer', 'x');
  await survivor.unit('stop');
  for (const host of [first, slow]) {
    await host.unit('stop');
    await rm(host.at('data'), { recursive: true });
    await execa(host.at('bin/etcdutl'), ['snapshot', 'restore', first.at('snapshot'), ...identityOf(host)]);
  }
  await start(first, slow);
  const { stdout: od } = await execa('sh', ['-c', 'command -v od']);
  const slowOd = `#!/bin/sh\ncase "$*" in *-w8*.wal) sleep 13 ;; esac\nexec ${od} "$@"\n`;
  await writeFile(slow.at('bin/od'), slowOd, { mode: 0o700 });

  const { exitCode, all } = await run('start-member', '-e', 'node=node003');
  expect([exitCode, all]).toEqual([6, expect.stringContaining('only-copy')]);
  expect((await survivor.unit('is-active')).stdout).toBe('inactive');
});
