// Each keyword has a folder with a playbook and its expected outcome. They run in real shells, locally and over ssh.
import { readdir } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runLanguageCase } from '../support/language.ts';
import { type Sshd, sshdMissing, startSshd } from '../support/sshd.ts';
import { sudoMissing } from '../support/sudo.ts';
import { exhaustive } from '../support/sweeps.ts';

const root = 'test/conformance';
const entries = await readdir(root, { withFileTypes: true });
const names = entries.flatMap(entry => (entry.isDirectory() ? [entry.name] : [])).toSorted();
const keywords = names.filter(name => !(sudoMissing && name === 'become'));

/** The other keywords only decide which commands a host gets. */
const DEPEND_ON_TRANSPORT = [
  'async',
  'become',
  'connection',
  'copy-on-host',
  'delegate_facts',
  'diff',
  'environment',
  'gather_facts',
  'ignore_unreachable',
  'no_log',
  'register',
  'strategy',
];

const expected = (keyword: string) => `./${keyword}/expected.txt`;

describe('a conformance playbook has its expected outcome locally', () => {
  test.each(keywords)('%s', async keyword => {
    await expect(await runLanguageCase(`${root}/${keyword}`)).toMatchFileSnapshot(expected(keyword));
  });
});

if (sshdMissing && process.env.CI === 'true') throw new Error('sshd is missing: as root, `npm test smoke` unpacks it');

describe.skipIf(sshdMissing)('a conformance playbook has its expected outcome over ssh', () => {
  let sshd: Sshd;
  beforeAll(async () => {
    sshd = await startSshd();
  });
  afterAll(() => sshd?.stop());

  test.each(keywords.filter(keyword => exhaustive || DEPEND_ON_TRANSPORT.includes(keyword)))('%s', async keyword => {
    const way = { host: sshd.host, sshArgs: sshd.args.ordinary };
    await expect(await runLanguageCase(`${root}/${keyword}`, way)).toMatchFileSnapshot(expected(keyword));
  });
});
