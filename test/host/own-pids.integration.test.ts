// Which processes count as the node's own, with real namespaces and mounts in place of pods.

import { once } from 'node:events';
import { copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, onTestFinished, test } from 'vitest';
import { LIST_PIDS_OUTSIDE_PODS, OWN_PIDS, signalArgv } from '../../src/host/scripts/own-pids.ts';
import { etcdPodService } from '../../src/platforms/kubeadm/service.ts';

const NAME = `own-${process.pid}`;
const STATIC_POD = '5c3f0a0c9d0e4b7e8a1f2d3c4b5a6978';
const ORDINARY_POD = '5c3f0a0c-9d0e-4b7e-8a1f-2d3c4b5a6978';

/** Starts a process called `NAME`. With `pod`, it has the /etc/hosts that the kubelet gives to that pod. */
async function start({ pod, hasOwnNetwork }) {
  const folder = await mkdtemp('/tmp/quorate-own-pids-');
  onTestFinished(() => rm(folder, { recursive: true }));
  await copyFile('/bin/sh', join(folder, NAME));
  const hosts = join(folder, `pods/${pod}/etc-hosts`);
  await mkdir(dirname(hosts), { recursive: true });
  await writeFile(hosts, '');
  const inPod = pod ? ['sh', '-c', 'mount --bind "$0" /etc/hosts && exec "$@"', hosts] : [];
  const command = [...inPod, join(folder, NAME), '-c', 'echo ready; read line'];
  const running = execa('unshare', ['--mount', ...(hasOwnNetwork ? ['--net'] : []), ...command], { reject: false });
  onTestFinished(() => void running.kill());
  await once(running.stdout, 'data');
  return String(running.pid);
}

describe.skipIf(process.getuid?.() !== 0)('among processes of the same name', () => {
  test.each([
    ['root', []],
    ['another user', ['--reuid', '1001']],
  ])('%s finds only the processes of systemd units and static pods', async (_, user) => {
    await start({ pod: ORDINARY_POD, hasOwnNetwork: true });
    await start({ pod: ORDINARY_POD });
    await start({ hasOwnNetwork: true });
    const own = [await start({ pod: STATIC_POD }), await start({})];
    const { stdout } = await execa('setpriv', [...user, 'sh', '-c', `${OWN_PIDS}\nown_pids ${NAME}`], { cwd: '/' });
    expect(stdout.split('\n').toSorted()).toEqual(own.toSorted());
  });

  test('a guard also counts a container outside of any pod', async () => {
    await start({ pod: ORDINARY_POD });
    const container = await start({ hasOwnNetwork: true });
    expect((await execa('sh', ['-c', LIST_PIDS_OUTSIDE_PODS, 'pids', NAME])).stdout).toBe(container);
  });

  test("only the node's own process is sent a signal", async () => {
    const signal = async (pid: string) =>
      (await execa('sh', signalArgv(NAME, Number(pid), 'TERM').slice(1), { reject: false })).exitCode;
    expect(await signal(await start({ pod: ORDINARY_POD }))).toBe(1);
    expect(await signal(await start({ pod: STATIC_POD }))).toBe(0);
  });

  test("the command that is shown to the user finds only the static pod's process", async () => {
    await start({ pod: ORDINARY_POD });
    const member = await start({ pod: STATIC_POD });
    // PID 1 of a test machine may be in another network namespace.
    const command = etcdPodService.commands.isActive.replace('--ns 1', '--ns $$$$').replace('etcd', NAME);
    expect((await execa('sh', ['-c', command])).stdout).toBe(member);
  });
});
