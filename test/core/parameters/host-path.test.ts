import { expect, test } from 'vitest';
import { absolutePath } from '../../../src/host/host-path.ts';
import { scriptedHost } from '../../../src/sdk/testing/scripted-host.ts';

const answers = {
  pwd: '/srv\n',
  'printenv HOME': '/home/ann\n',
  'printenv DATA': '/data\n',
  'printenv NONE': { code: 1 },
  'getent passwd etcd': 'etcd:x:5:5::/var/lib/etcd:/sbin/nologin\n',
  'getent passwd nobody9': { code: 2 },
  'readlink -n -m -- /srv/link/..': '/real',
  'readlink -n -m -- /srv/..': '/',
};

test.each([
  ['/a/b', '/a/b'],
  ['a/b/', '/srv/a/b/'],
  ['./a', '/srv/a'],
  ['.', '/srv/'],
  ['/a/./b/.', '/a/b/'],
  ['~', '/home/ann'],
  ['~/.kube/config', '/home/ann/.kube/config'],
  ['~etcd/member', '/var/lib/etcd/member'],
  ['~nobody9/x', '/srv/~nobody9/x'],
  ['$DATA/${DATA}x/$NONE', '/data//datax/$NONE'],
  ['link/../x', '/real/x'],
  ['/srv/../etc', '/etc'],
])('the path %s is resolved to an absolute path on the host', async (written, absolute) => {
  const { host } = scriptedHost({ name: 'paths', params: {}, hosts: { node001: { answers } }, expect: {} });
  expect(await absolutePath(written, host)).toBe(absolute);
});

test('the home directory of a user that is created during the run can be resolved afterwards', async () => {
  const node001 = { answers: { ...answers, 'getent passwd ann': { code: 2, stdout: '' } } };
  const { host } = scriptedHost({ name: 'paths', params: {}, hosts: { node001 }, expect: {} });
  expect(await absolutePath('~ann/x', host)).toBe('/srv/~ann/x');
  node001.answers['getent passwd ann'] = { code: 0, stdout: 'ann:x:5:5::/home/ann:/bin/sh\n' };
  expect(await absolutePath('~ann/x', host)).toBe('/home/ann/x');
});
