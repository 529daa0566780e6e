// A killed job gets SIGTERM more than once, because `timeout` forwards it. It must still remove its temporary files.
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { PREVIEW_MANIFESTS } from '../../src/host/scripts/control-plane.ts';
import { SAVE_SNAPSHOT } from '../../src/host/scripts/move-data.ts';
import { EXPORT_OBJECTS, TEST_RESTORE } from '../../src/host/scripts/snapshots.ts';
import { SIGN_CERTIFICATE } from '../../src/host/scripts/tls.ts';
import { TRY_SETTINGS } from '../../src/host/scripts/try-settings.ts';

const INTERRUPT = 'kill -TERM 0';

/** Whichever of these programs a script runs first ends its job, and the signal comes again while it cleans up. */
const PROGRAMS = {
  etcd: INTERRUPT,
  kubeadm: INTERRUPT,
  openssl: INTERRUPT,
  etcdctl: `[ $# = 0 ] || touch "$1"; ${INTERRUPT}`,
  rm: `${INTERRUPT}; exec /bin/rm "$@"`,
};

const SCRATCH_ETCD = ['.', '0', 'etcd', 'etcdctl', 'etcdctl'];

test.each([
  ['the test of a restore', TEST_RESTORE, SCRATCH_ETCD],
  ['an export', EXPORT_OBJECTS, SCRATCH_ETCD],
  ['a snapshot', SAVE_SNAPSHOT, ['.', 'etcd-snapshot', 'etcdctl']],
  ['a trial of settings', TRY_SETTINGS, ['etcd']],
  ['a signature', SIGN_CERTIFICATE, ['key', '', '', '', '']],
  ['a preview of manifests', PREVIEW_MANIFESTS, []],
])('%s leaves no files if it is interrupted twice', async (_, script, words) => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-on-exit-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const scratch = join(folder, 'scratch');
  await mkdir(scratch);
  for (const [name, text] of Object.entries(PROGRAMS))
    await writeFile(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });

  const args = words.map(word => (word === '.' ? scratch : word));
  const env = { PATH: `${folder}:${process.env.PATH}`, TMPDIR: scratch };
  // `detached` gives the script a process group of its own, as a job has.
  const { exitCode } = await execa('sh', ['-c', script, 'sh', ...args], {
    env,
    input: '',
    detached: true,
    reject: false,
  });
  expect([exitCode, await readdir(scratch)]).toEqual([143, []]);
});
