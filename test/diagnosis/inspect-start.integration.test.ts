// The script that inspects the next start, in a real shell. This process stands in for etcd.
import { copyFile, mkdir, mkdtemp, open, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { parseStartFacts } from '../../src/etcd/model/restart/facts.ts';
import { INSPECT_START } from '../../src/host/scripts/inspections.ts';

test('the inspection finds open files that were deleted or moved, and files that are missing, empty or changed', async () => {
  const data = await mkdtemp(join(tmpdir(), 'quorate inspect-'));
  const at = (path: string): string => join(data, path);
  for (const folder of ['member/snap', 'member/wal']) await mkdir(at(folder), { recursive: true });
  const files = await Promise.all(['member/snap/db', 'member/wal/0.wal'].map(path => open(at(path), 'w')));
  onTestFinished(async () => {
    await Promise.all(files.map(file => file.close()));
    await rm(data, { recursive: true });
  });
  const inspect = async (...more: string[]) => {
    const words = [String(process.pid), '', '', process.execPath, data, at('member/wal'), ...more];
    const { stdout } = await execa('sh', ['-c', INSPECT_START, 'inspect', ...words], { env: { QUORATE_FOLDER: data } });
    return parseStartFacts(stdout);
  };
  expect(await inspect('read:/bin/sh')).toMatchObject({
    hasOtherProgram: false,
    deleted: [],
    displaced: [],
    missing: [],
    changed: [],
    frozen: [],
  });

  await rm(at('member/wal/0.wal'));
  await rename(at('member'), at('old'));
  await writeFile(at('key'), '');
  expect(await inspect(`read:${at('key')}`, `read:${at('ca')}`, `settings:${at('optional')}`)).toMatchObject({
    deleted: [at('old/wal/0.wal')],
    displaced: [at('old/snap/db')],
    missing: [at('ca')],
    empty: [at('key')],
    changed: [at('key')],
  });
});

test('another process that holds the lock on the database is named', async () => {
  const data = await mkdtemp(join(tmpdir(), 'quorate inspect-'));
  onTestFinished(() => rm(data, { recursive: true }));
  await mkdir(join(data, 'member/snap'), { recursive: true });
  const inspection = ['sh', '-c', INSPECT_START, 'inspect', '0', '', '', '', data, join(data, 'member/wal')];
  const holder = execa('flock', [join(data, 'member/snap/db'), ...inspection], { env: { QUORATE_FOLDER: data } });
  expect(parseStartFacts((await holder).stdout)?.lockHolder).toEqual({ pid: holder.pid, name: 'flock' });
});

test.each([
  ['sh', undefined],
  ['no-such-runc', 'no-such-runc'],
  ['/no/such/crun', '/no/such/crun'],
])('the inspection checks whether the container runtime %s exists', async (runtime, missing) => {
  const bundle = await mkdtemp(join(tmpdir(), 'quorate inspect-'));
  onTestFinished(() => rm(bundle, { recursive: true }));
  const shim = join(bundle, 'containerd-shim-runc-v2');
  await copyFile('/bin/sh', shim);
  await writeFile(join(bundle, 'runtime'), runtime);
  // The shell that the shim starts stands in for etcd, and inspects itself.
  const inspectItself = `set -- $$ '' '' '' /none /none; ${INSPECT_START}`;
  const options = { cwd: bundle, env: { QUORATE_FOLDER: bundle } };
  const { stdout } = await execa(shim, ['-c', 'sh -c "$0"; exit', inspectItself], options);
  expect(parseStartFacts(stdout)).toMatchObject({ missingRuntime: missing });
});

// etcd takes the second kind, for which the kernel does not name the process.
test.each(['F_SETLK', 'F_OFD_SETLK'])('a process that has locked the log with %s is named', async kind => {
  const wal = await mkdtemp(join(tmpdir(), 'quorate inspect-'));
  onTestFinished(() => rm(wal, { recursive: true }));
  const lockAndRun = `import fcntl, struct, subprocess, sys
segment = open(sys.argv[1], 'w')
fcntl.fcntl(segment, fcntl.${kind}, struct.pack('hhqqi4x', fcntl.F_WRLCK, 0, 0, 0, 0))
subprocess.run(sys.argv[2:])`;
  const inspection = ['sh', '-c', INSPECT_START, 'inspect', '0', '', '', '', '/none', wal];
  const words = ['-c', lockAndRun, join(wal, '0.wal'), ...inspection];
  const holder = execa('/usr/bin/python3', words, { env: { QUORATE_FOLDER: wal } });
  expect(parseStartFacts((await holder).stdout)?.logLockHolder).toEqual({ pid: holder.pid, name: 'python3' });
});

test('the inspection reports that a binary for another processor cannot be started', async () => {
  const data = await mkdtemp(join(tmpdir(), 'quorate inspect-'));
  onTestFinished(() => rm(data, { recursive: true }));
  const program = join(data, 'etcd');
  const failing = async () => {
    const words = ['0', '', '', program, data, data];
    const { stdout } = await execa('sh', ['-c', INSPECT_START, 'inspect', ...words], { env: { QUORATE_FOLDER: data } });
    return parseStartFacts(stdout)?.crashing;
  };
  await copyFile('/bin/true', program);
  expect(await failing()).toEqual([]);
  const file = await open(program, 'r+');
  // The ELF header names the processor at this offset, and 4 is the Motorola 68000.
  await file.write(Buffer.from([4, 0]), 0, 2, 18);
  await file.close();
  expect(await failing()).toEqual([program]);
});
