import { expect, test } from 'vitest';
import { showGrowth } from '../../../src/etcd/client/snapshot/progress.ts';
import { scriptedHost } from '../../../src/sdk/testing/scripted-host.ts';

const LIST = 'ls -A -1 -s --block-size=1 -- /backup';

test('a snapshot shows how far it has come, until it is taken', async () => {
  const answer = {
    stdout: 'total 0\n     0 .a-1.node001.7.partial\n',
    later: [{ stdout: '400000000 .a-1.node001.7.partial.part\n9 a-0\n' }],
  };
  const { host, recording } = scriptedHost({
    name: '',
    params: {},
    hosts: { node001: { answers: { [LIST]: answer } } },
    expect: {},
  });
  const shown = showGrowth(host, '/backup', 'a-1');
  while (recording.progress.length < 2) await new Promise(resolve => setImmediate(resolve));
  shown[Symbol.dispose]();
  const texts = ['0 MB so far', '400 MB so far'].map(text => `taking a snapshot on node001: ${text}`);
  expect(recording.progress.slice(0, 2)).toEqual(texts);
  const { length } = recording.progress;
  for (let turn = 0; turn < 5; turn += 1) await new Promise(resolve => setImmediate(resolve));
  expect(recording.progress).toHaveLength(length);
});
