// Tests which files the follow-up probe of a host names, in a real shell.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { parseHostClues } from '../../src/diagnosis/evidence/host-clues.ts';
import { LOOK_CLOSER } from '../../src/host/scripts/inspections.ts';

test('the follow-up probe names the changed files that mention etcd, and quotes none of them', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-closer-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const files = { 'with space': 'etcdctl --user root:hunter2', comment: '# etcd', other: 'a', binary: 'etcd\0' };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);
  const paths = [...Object.keys(files), 'missing'].map(name => join(folder, name));
  const { stdout } = await execa('sh', ['-c', LOOK_CLOSER, 'closer', '1', ...paths], { stripFinalNewline: false });
  expect(parseHostClues(stdout, Date.now()).relatedFiles).toEqual([join(folder, 'with space')]);
  expect(stdout).not.toContain('hunter2');
});
