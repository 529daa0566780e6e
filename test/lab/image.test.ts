import { expect, test } from 'vitest';
import { isUbuntu, sourcesMovedTo } from '../../src/lab/image/etcd.ts';
import { imageChanges } from '../../src/lab/image/files.ts';
import { containedArgv, mmdebstrapArgv, reachOptions, recipeHash, sourcesOfSuite } from '../../src/lab/image/recipe.ts';

test('the image is made from the machine’s own sources for its suite, whatever mirror they name', () => {
  const files = [
    { path: '/etc/apt/sources.list', text: '# deb https://one.example/debian bookworm main\n' },
    {
      path: '/etc/apt/sources.list.d/site.list',
      text: 'deb [arch=amd64] https://two.example/debian bookworm-updates main\n',
    },
    {
      path: '/etc/apt/sources.list.d/debian.sources',
      text: 'Types: deb\nURIs: https://three.example\nSuites: bookworm\n',
    },
    {
      path: '/etc/apt/sources.list.d/other.sources',
      text: 'Types: deb\nURIs: https://four.example\nSuites: nodistro\n',
    },
  ];
  const sources = sourcesOfSuite(files, 'bookworm');
  expect(sources).toEqual(['/etc/apt/sources.list.d/site.list', '/etc/apt/sources.list.d/debian.sources']);
  const argv = mmdebstrapArgv({
    suite: 'bookworm',
    target: '/target',
    sources,
    aptOptions: ['Acquire::http::Proxy "http://proxy.example";'],
  });
  expect(argv.slice(-4)).toEqual(['bookworm', '/target', ...sources]);
  expect(argv).toContain('--aptopt=Acquire::http::Proxy "http://proxy.example";');
});

test('mmdebstrap is isolated so that it leaves nothing behind', () => {
  expect(containedArgv(['mmdebstrap', 'x'])).toEqual([
    ...['env', 'PATH=/usr/sbin:/usr/bin:/sbin:/bin'],
    ...['unshare', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc', '--', 'mmdebstrap', 'x'],
  ]);
});

test('each Debian suite gets its own image', () => {
  expect(recipeHash('bookworm')).toMatch(/^[0-9a-f]{12}$/);
  expect(recipeHash('bookworm')).toBe(recipeHash('bookworm'));
  expect(recipeHash('trixie')).not.toBe(recipeHash('bookworm'));
});

test('the image moves etcd out of /usr/bin, and masks the unit from Debian', () => {
  const changes = imageChanges('3.4.23');
  expect(changes).toContainEqual({ move: '/usr/bin/etcdctl', to: '/cm/local/apps/etcd/3.4.23/bin/etcdctl' });
  expect(changes).toContainEqual({ link: '/etc/systemd/system/etcd.service', to: '/dev/null' });
});

test('the image build gets only the apt settings that are needed to reach a mirror', () => {
  const dump = [
    'Acquire "";',
    'Acquire::http "";',
    'Acquire::Check-Valid-Until "false";',
    'Acquire::http::Proxy "http://proxy.example:3128";',
    'Acquire::https::two.example::CAInfo "/etc/ssl/site.pem";',
    'Acquire::http::Proxy-Auto-Detect "";',
    'Acquire::Languages "de";',
  ].join('\n');
  expect(reachOptions(dump)).toEqual([
    'Acquire::Check-Valid-Until "false";',
    'Acquire::http::Proxy "http://proxy.example:3128";',
    'Acquire::https::two.example::CAInfo "/etc/ssl/site.pem";',
  ]);
});

test('the apt sources for another etcd keep the mirror and keys, in deb822 and one-line format', () => {
  const stanzas = [
    '# a remark',
    'Types: deb deb-src',
    'URIs: https://one.example/debian',
    'Suites: bookworm bookworm-updates',
    'Components: main',
    'Signed-By: /keys/one.gpg',
    '',
    'Types: deb',
    'URIs: https://one.example/security',
    'Suites: bookworm-security',
    'Components: main',
    '',
  ].join('\n');
  expect(sourcesMovedTo([{ path: '/debian.sources', text: stanzas }], 'bookworm', 'trixie')).toBe(
    'Types: deb\nURIs: https://one.example/debian\nSuites: trixie\nComponents: main\nSigned-By: /keys/one.gpg\n',
  );
  const lines = [
    '# deb https://no.example bookworm main',
    'deb [arch=amd64 signed-by=/keys/two.gpg] https://two.example/debian bookworm main contrib',
    'deb https://two.example/debian bookworm-updates main',
  ].join('\n');
  expect(sourcesMovedTo([{ path: '/etc/apt/sources.list', text: lines }], 'bookworm', 'trixie')).toBe(
    'Types: deb\nURIs: https://two.example/debian\nSuites: trixie\nComponents: main contrib\nSigned-By: /keys/two.gpg\n',
  );
  expect(sourcesMovedTo([{ path: '/x.list', text: 'deb https://three.example sid main' }], 'bookworm', 'trixie')).toBe(
    '',
  );
});

test.each([
  ['ID=ubuntu\nID_LIKE=debian\n', true],
  ['ID=linuxmint\nID_LIKE="ubuntu debian"\n', true],
  ['ID=debian\n', false],
  ['ID=raspbian\nID_LIKE=debian\n', false],
])("a system with the os-release %j has Ubuntu's mirrors: %s", (osRelease, expected) => {
  expect(isUbuntu(osRelease)).toBe(expected);
});

test("an image with etcd 3.5 has etcdutl beside etcd's other programs, and one with 3.4 does not look for it", () => {
  const moved = (version: string) => imageChanges(version).flatMap(change => ('move' in change ? change.move : []));
  expect(moved('3.5.16')).toContain('/usr/bin/etcdutl');
  expect(moved('3.4.23')).toEqual(['/usr/bin/etcd', '/usr/bin/etcdctl']);
});
