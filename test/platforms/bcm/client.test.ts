import { expect, test } from 'vitest';
import { Transcript } from '../../../src/doctor/transcript.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runCmsh } from '../../../src/memory-cluster/commands/cmsh.ts';
import { CmshReading } from '../../../src/platforms/bcm/client/cmsh.ts';
import { cmshHost } from '../../support/cmsh-host.ts';

const addressOf = (node: string) => ['device', `use ${node}`, 'get ip'];
const NO_CATEGORIES = ['configurationoverlay', 'use kube-default-etcd', 'get categories'];
const QUERIES = [addressOf('node001'), NO_CATEGORIES, addressOf('node002')];
const ANSWERS = ['10.141.0.1', '', '10.141.0.2'];

/** `version` replaces the line that the stand-in prints for `versioninfo`. */
async function headNode({ site = [], version = '$&' } = {}) {
  const { bcm } = await memoryCluster({ voters: 1, site });
  const { host, scripts } = cmshHost(bcm);
  const transcript = new Transcript();
  const { execute } = transcript.recording({
    async execute(command) {
      const out = await host.read(command);
      return { ...out, stdout: out.stdout.replaceAll(/^Cluster Manager.*/gm, version) };
    },
  });
  const head = { ...host, read: execute };
  const ask = (queries: readonly string[][]) =>
    Promise.all(queries.map(async query => (await new CmshReading(head).ask(query))?.trim()));
  return { bcm, head, scripts, transcript, ask };
}

test.each([{}, { site: ['cmsh-forms'] }, { version: 'Version Information\n-----\n$&\nCMDaemon  2.2' }])(
  'simultaneous cmsh queries share a process, and doctor records each query separately: %j',
  async options => {
    const { ask, scripts, transcript } = await headNode(options);
    expect(await ask(QUERIES)).toEqual(ANSWERS);
    expect(scripts).toHaveLength(1);
    expect(transcript.exchanges.map(({ script }) => script.trim().split('\n'))).toEqual(QUERIES);
  },
);

test.each(['', 'Command not found: versioninfo', '10.141.0.1'])(
  'if the separator prints %j, each query has its own process from then on',
  async version => {
    const { ask, scripts } = await headNode({ version });
    expect([await ask(QUERIES), await ask(QUERIES)]).toEqual([ANSWERS, ANSWERS]);
    expect(scripts).toHaveLength(1 + 3 + 3);
  },
);

test.each([{}, { site: ['cmsh-goes-on'] }])(
  'a failing cmsh query does not affect other results, and breaks only its first batch: %j',
  async options => {
    const { ask, scripts } = await headNode(options);
    const queries = QUERIES.with(1, addressOf('node099'));
    const answers = ANSWERS.with(1, undefined);
    expect([await ask(queries), await ask(queries)]).toEqual([answers, answers]);
    expect(scripts).toHaveLength(1 + 3 + 2);
  },
);

test('a second CmshReading of the same subject needs only one process, and returns current values', async () => {
  const { bcm, head, scripts } = await headNode();
  const readInTurn = async () => {
    const cmsh = new CmshReading(head, 'cmsh', 'overlays');
    await cmsh.ask(addressOf('node001'));
    return (await cmsh.ask(NO_CATEGORIES)).trim();
  };
  expect(await readInTurn()).toBe('');
  await runCmsh(bcm, [], 'configurationoverlay; use kube-default-etcd; append categories default; commit');
  expect(await readInTurn()).toBe('default');
  expect(scripts).toHaveLength(2 + 1);
});
