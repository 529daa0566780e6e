import { expect, test } from 'vitest';
import { actions } from '../../src/modules/ansible/actions.ts';
import { ansibleModule } from '../../src/modules/ansible/ansible-module.ts';
import { knownModules } from '../../src/modules/ansible/known-modules.ts';
import { scriptedHost } from '../../src/sdk/testing/scripted-host.ts';

const MANAGERS = ['/usr/bin/apt-get', '/usr/bin/dnf5', '/usr/bin/dnf', '/usr/bin/yum', '/usr/bin/zypper', '/sbin/apk'];

/** A host with these programs, and no others. */
function hostWith(...programs: readonly string[]) {
  const answers = [...MANAGERS, '/usr/bin/pacman'].map(path => [
    `test -e ${path}`,
    { code: programs.includes(path) ? 0 : 1 },
  ]);
  return scriptedHost({
    name: '',
    params: {},
    hosts: { node001: { answers: Object.fromEntries(answers) } },
    expect: {},
  }).host;
}

test.each([
  ['package', { name: 'a' }, '/usr/bin/apt-get', 'apt'],
  ['package', { name: 'a' }, '/usr/bin/zypper', 'community.general.zypper'],
  ['package', { name: 'a', use: 'dnf4' }, '/usr/bin/apt-get', 'dnf'],
  ['yum', { name: 'a' }, '/usr/bin/dnf', 'dnf'],
  ['dnf', { name: 'a', use_backend: 'auto' }, '/usr/bin/dnf5', 'dnf5'],
])('the action %s with %j, on a host that has %s, chooses the module %s', async (name, params, program, module) => {
  const work = await actions[`ansible.builtin.${name}`]?.choose?.(params, hostWith(program));
  expect(work).toEqual({ module, params: { name: 'a' } });
});

const node001 = { name: 'node001', connection: 'ssh', address: '10.141.0.1', vars: {} } as const;
const SUDO = { become: { user: 'root', flags: [] } };
test.each([
  [
    'push to a host',
    { ...node001, user: 'admin', port: 2222, ...SUDO },
    { src: 'a/', dest: '/b', use_ssh_args: true },
    {
      ...{ mode: 'push', src: '/site/a/', dest: 'admin@10.141.0.1:/b', verify_host: true, dest_port: 2222 },
      rsync_path: 'sudo -n -u root rsync',
    },
    'localhost',
  ],
  [
    'pull from an IPv6 address, with another port',
    { ...node001, address: 'fd00::1', port: 22 },
    { src: 'a', dest: 'b', mode: 'pull', dest_port: 23, verify_host: false },
    { mode: 'pull', src: '[fd00::1]:a', dest: '/site/b', dest_port: 23, verify_host: false },
    'localhost',
  ],
  [
    'push from another host, with the user of its configuration',
    { ...node001, name: 'node002', user: 'admin', isDelegated: true, ...SUDO },
    { src: '/a', dest: '/b', set_remote_user: false, rsync_path: 'rsync' },
    { mode: 'push', src: '/a', dest: '10.141.0.1:/b', set_remote_user: false, rsync_path: 'rsync' },
    'node001',
  ],
  [
    'a copy on the host itself',
    { ...node001, isDelegated: true, ...SUDO },
    { src: '/a', dest: '/b' },
    { mode: 'push', src: '/a', dest: '/b' },
    undefined,
  ],
  [
    'a copy on this machine',
    { ...node001, connection: 'local' },
    { src: '/a', dest: 'b' },
    { mode: 'push', src: '/a', dest: '/site/b' },
    undefined,
  ],
  [
    'from another host to this machine',
    { ...node001, name: 'localhost', connection: 'local', address: 'localhost', isDelegated: true },
    { src: '/a', dest: '/b' },
    { mode: 'push', src: '/a', dest: 'localhost:/b', _substitute_controller: true },
    'node001',
  ],
  [
    'a server of rsync',
    node001,
    { src: '/a', dest: 'rsync://backup/b' },
    { mode: 'push', src: '/a', dest: 'rsync://backup/b', verify_host: true },
    'localhost',
  ],
] as const)(
  '`synchronize` chooses the host and the parameters for rsync: %s',
  async (_, taskHost, given, params, on) => {
    const localPath = (path: string) => (path.startsWith('/') ? path : `/site/${path}`);
    const probe = { ...hostWith(), name: 'node001', taskHost, localPath };
    const module = 'ansible.posix.synchronize';
    expect(await actions[module]?.choose?.(given, probe)).toEqual({ module, params, ...(on ? { on } : {}) });
  },
);

test('the `dnf` action fails on a host that has only apt', async () => {
  const choice = actions['ansible.builtin.dnf']?.choose?.({ name: 'a' }, hostWith('/usr/bin/apt-get'));
  await expect(choice).rejects.toMatchObject({ message: 'node001 has no package manager for this module' });
});

test.each([
  [{ src: 'a.tgz', dest: '/a' }, { src: 'a.tgz' }],
  [{ src: '/a.tgz', dest: '/a', remote_src: 'yes' }, {}],
  [{ src: '/a.tgz', dest: '/a', copy: false }, {}],
  [{ src: '/a.tgz', dest: '/a', copy: 'no' }, {}],
  [{ src: 'https://a/a.tgz', dest: '/a' }, {}],
])('unarchive with %j needs the local files %j', (params, files) => {
  expect(ansibleModule({ name: 'unarchive' }).localFiles?.(params)).toEqual(files);
});

test('unarchive gets `remote_src` for its former parameter `copy`', async () => {
  const work = await actions['ansible.builtin.unarchive']?.choose?.(
    { src: 'https://a/a.tgz', copy: false },
    hostWith(),
  );
  expect(work?.params).toEqual({ src: 'https://a/a.tgz', remote_src: true });
});

test.each([
  [{}, undefined],
  [{ creates: '/usr/bin/zypper' }, undefined],
  [{ creates: '/usr/bin/dnf' }, { changed: false, skipped: true, msg: 'skipped, since /usr/bin/dnf exists' }],
])('unarchive with %j is skipped only if the path in `creates` exists', async (params, result) => {
  expect(await actions['ansible.builtin.unarchive']?.done?.(params, hostWith('/usr/bin/dnf'))).toEqual(result);
});

const form = { a: 'text', photo: { filename: 'b.png' }, note: { filename: 'c.txt', content: 'c' } };
test.each([
  ['uri', { url: 'http://a', src: 'a.json' }, { src: 'a.json' }],
  ['uri', { url: 'http://a', body: form, body_format: 'form-multipart' }, { 'body/photo/filename': 'b.png' }],
  ['uri', { url: 'http://a', body: form, body_format: 'form-multipart', remote_src: true }, {}],
  ['uri', { url: 'http://a', body: form, body_format: 'json' }, {}],
  ['assemble', { src: 'parts', dest: '/a' }, {}],
  ['assemble', { src: 'parts', dest: '/a', remote_src: false }, { src: 'parts' }],
])('%s with %j needs the local files %j', (name, params, files) => {
  expect(ansibleModule({ name }).localFiles?.(params)).toEqual(files);
});

test.each([
  [{ name: 'etcd-server' }, true],
  [{ name: 'etcd-server', update_cache: false }, true],
  [{ name: 'etcd-server', state: 'latest', update_cache: 'yes' }, false],
  [{ upgrade: 'dist', cache_valid_time: 3600 }, false],
])('apt with %j has an unknown effect, and whether its check mode is trusted is %s', (params, isTrusted) => {
  const module = ansibleModule({ name: 'apt', traits: knownModules['ansible.builtin.apt'] });
  expect(module.risks(params, 'node001', new Map())).toEqual([{ kind: 'opaque', command: 'apt' }]);
  expect(module.foreseesExactly(params)).toBe(isTrusted);
});
