import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { lostSettings, withEtcdServers } from '../../../src/platforms/kubernetes/manifest.ts';

const manifest = (options: readonly string[], more: object = {}): string =>
  stringify({ spec: { containers: [{ command: ['kube-apiserver', ...options], ...more }] } });

test.each<[string, string, string, readonly string[]]>([
  ['another list of etcd servers', manifest(['--etcd-servers=a']), manifest(['--etcd-servers=a,b']), []],
  ['another order, and a new option', manifest(['--a=1', '--b']), manifest(['--b', '--c=3', '--a=1']), []],
  ['a value as the next word', manifest(['--a', '1']), manifest([], { args: ['--a=1'] }), []],
  ['an option that is gone', manifest(['--a=1', '--oidc-client-id=secret']), manifest(['--a=1']), ['--oidc-client-id']],
  ['another value', manifest(['--a=1,2']), manifest(['--a=1']), ['--a']],
  ['one of an option that is repeated', manifest(['--a=1', '--a=2']), manifest(['--a=2']), ['--a']],
  [
    'a variable and a mount',
    manifest([], { env: [{ name: 'NO_PROXY', value: '*' }], volumeMounts: [{ mountPath: '/etc/audit' }] }),
    manifest([]),
    ['the variable NO_PROXY', 'the mount /etc/audit'],
  ],
  ['a manifest that cannot be read', manifest(['--a=1']), 'spec: [', ['--a']],
])('lostSettings lists the settings that a new manifest has dropped: %s', (_, before, after, lost) =>
  expect(lostSettings(before, after)).toEqual(lost),
);

test('only the list of etcd servers is replaced in a manifest, also if it is quoted', () => {
  const text = (list: string) => `# ours\n- "--etcd-servers=${list}"\n- --etcd-servers-overrides=/events#https://c\n`;
  expect(withEtcdServers(text('https://a'), ['https://a', 'https://b'])).toBe(text('https://a,https://b'));
});
