// The log of etcd's pod, as a real shell reads it in the formats of CRI and of Docker.
import { mkdtemp, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { POD_LOGS, READ_POD_LOG, SAVED_LOG, STOPPED_ETCD_MANIFEST } from '../../src/host/scripts/static-pod.ts';

const TIME = '2026-04-01T08:30:00.123456789Z';
const TEXT = JSON.stringify({ level: 'fatal', msg: 'cannot open "C:\\new"\t<a & b>', time: 'now', stream: 'stdout' });
const LINE = `${TIME} stderr F ${TEXT}`;

async function node() {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-pod-log-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const script = READ_POD_LOG.replaceAll(POD_LOGS, `${folder}/*.log`)
    .replaceAll(SAVED_LOG, `${folder}/saved`)
    .replaceAll(STOPPED_ETCD_MANIFEST, `${folder}/stopped`);
  return { folder, read: async () => (await execa('sh', ['-c', script, 'log', '5'])).stdout };
}

test('a pod log in CRI format is read unchanged', async () => {
  const { folder, read } = await node();
  await writeFile(join(folder, '0.log'), `${LINE}\n`);
  expect(await read()).toBe(LINE);
});

test("a pod log that links to Docker's JSON file yields the same lines as one in CRI format", async () => {
  const { folder, read } = await node();
  // Go's encoder also escapes the characters that are special in HTML.
  const json = JSON.stringify({ log: `${TEXT}\n`, stream: 'stderr', time: TIME });
  const escaped = json.replace(/[<>&]/g, character => `\\u00${character.charCodeAt(0).toString(16)}`);
  await writeFile(join(folder, 'container.json'), `${escaped}\n`);
  await symlink(join(folder, 'container.json'), join(folder, '0.log'));
  expect(await read()).toBe(LINE);
});

test('the saved log is read only if etcd has not been stopped again since', async () => {
  const { folder, read } = await node();
  await writeFile(join(folder, 'saved'), `${LINE}\n`);
  await writeFile(join(folder, 'stopped'), '');
  expect(await read()).toBe(LINE);
  await utimes(join(folder, 'saved'), new Date(TIME), new Date(0));
  expect(await read()).toBe('');
});
