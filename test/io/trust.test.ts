import { expect, test } from 'vitest';
import { type Ownership, type Trust, whyDistrusted } from '../../src/io/trust.ts';

/** `alice:alice 755`, `root:ops 1777`, `mallory:mallory 777 -> /etc`: as `ls` and `stat` show it. */
type Layout = Readonly<Record<string, string>>;

const ids: Readonly<Record<string, number>> = {
  root: 0,
  alice: 1000,
  mallory: 1001,
  nobody: 65534,
  ops: 50,
  users: 100,
};

function trustOf(user: string, layout: Layout): Trust {
  const all: Layout = { '/': 'root:root 755', '/tmp': 'root:root 1777', '/home': 'root:root 755', ...layout };
  const uid = ids[user] ?? -1;
  return {
    uid,
    look: path => {
      const [, owner = '', group = '', mode = '', link] =
        /^(\w+):(\w+) (\d+)(?: -> (.*))?$/.exec(all[path] ?? '') ?? [];
      if (owner === '') return undefined;
      const found: Ownership = { uid: ids[owner] ?? -1, gid: ids[group] ?? -1, mode: Number.parseInt(mode, 8) };
      return link === undefined ? found : { ...found, link };
    },
    isOwnGroup: gid => uid !== 0 && gid === uid,
  };
}

const home = { '/home/alice': 'alice:alice 755', '/home/alice/site': 'alice:alice 755' };
const shared = { '/srv': 'root:root 755', '/srv/site': 'root:ops 2775' };

test.each<[string, user: string, path: string, Layout]>([
  [
    'a file of her own',
    'alice',
    '/home/alice/site/quorate.yml',
    { ...home, '/home/alice/site/quorate.yml': 'alice:alice 644' },
  ],
  ['a file of root', 'alice', '/etc/quorate.yml', { '/etc': 'root:root 755', '/etc/quorate.yml': 'root:root 644' }],
  [
    'what her own group may write',
    'alice',
    '/home/alice/site/quorate.yml',
    {
      '/home/alice': 'alice:alice 775',
      '/home/alice/site': 'alice:alice 775',
      '/home/alice/site/quorate.yml': 'alice:alice 664',
    },
  ],
  [
    'her own folder in /tmp',
    'alice',
    '/tmp/site/quorate.yml',
    { '/tmp/site': 'alice:alice 700', '/tmp/site/quorate.yml': 'alice:alice 644' },
  ],
  ['her own file in /tmp itself', 'alice', '/tmp/quorate.yml', { '/tmp/quorate.yml': 'alice:alice 644' }],
  [
    'what is reached by her own link',
    'alice',
    '/home/alice/link/quorate.yml',
    { ...home, '/home/alice/link': 'alice:alice 777 -> site', '/home/alice/site/quorate.yml': 'alice:alice 644' },
  ],
  ['what is not there, in a good place', 'alice', '/home/alice/state/runs', home],
])('a path is trusted: %s', (_, user, path, layout) => {
  expect(whyDistrusted(path, 'private', trustOf(user, layout))).toBeUndefined();
});

test.each<[string, user: string, path: string, Layout, why: RegExp]>([
  [
    'a file of a stranger in /tmp',
    'alice',
    '/tmp/quorate.yml',
    { '/tmp/quorate.yml': 'mallory:mallory 644' },
    /^\/tmp\/quorate.yml belongs to another user \(uid 1001\)/,
  ],
  [
    'a file of a user, for root',
    'root',
    '/home/alice/site/quorate.yml',
    { ...home, '/home/alice/site/quorate.yml': 'alice:alice 644' },
    /\/home\/alice belongs/,
  ],
  [
    'a file of root in the folder of a stranger, who may put another one there',
    'alice',
    '/tmp/x/quorate.yml',
    { '/tmp/x': 'mallory:mallory 755', '/tmp/x/quorate.yml': 'root:root 644' },
    /\/tmp\/x belongs/,
  ],
  [
    'the same, further up',
    'alice',
    '/tmp/x/y/quorate.yml',
    { '/tmp/x': 'mallory:mallory 755', '/tmp/x/y': 'alice:alice 755', '/tmp/x/y/quorate.yml': 'alice:alice 644' },
    /\/tmp\/x belongs/,
  ],
  [
    'what everybody may write',
    'alice',
    '/home/alice/site/quorate.yml',
    { ...home, '/home/alice/site/quorate.yml': 'alice:alice 666' },
    /everybody may write to .*quorate.yml \(mode 666\)/,
  ],
  [
    'what a group may write',
    'alice',
    '/home/alice/site/quorate.yml',
    { ...home, '/home/alice/site/quorate.yml': 'alice:users 664' },
    /the group 100 may write/,
  ],
  [
    'what the group of root may write, for root',
    'root',
    '/etc/quorate.yml',
    { '/etc': 'root:root 755', '/etc/quorate.yml': 'root:root 664' },
    /the group 0 may write/,
  ],
  [
    'a file in a folder that everybody may write to, and is not sticky',
    'root',
    '/var/open/quorate.yml',
    { '/var': 'root:root 755', '/var/open': 'root:root 777', '/var/open/quorate.yml': 'root:root 644' },
    /everybody may write to \/var\/open/,
  ],
  [
    'a file in a folder that a group shares',
    'alice',
    '/srv/site/quorate.yml',
    { ...shared, '/srv/site/quorate.yml': 'alice:ops 644' },
    /the group 50 may write to \/srv\/site \(mode 2775\)/,
  ],
  [
    'a private folder that is sticky, and open to everybody',
    'alice',
    '/tmp/modules',
    { '/tmp/modules': 'alice:alice 1777' },
    /everybody may write/,
  ],
  [
    'the link of a stranger to a good file',
    'alice',
    '/tmp/quorate.yml',
    {
      ...home,
      '/tmp/quorate.yml': 'mallory:mallory 777 -> /home/alice/site/x.yml',
      '/home/alice/site/x.yml': 'alice:alice 644',
    },
    /the link \/tmp\/quorate.yml belongs/,
  ],
  [
    'her own link to the file of a stranger',
    'alice',
    '/home/alice/modules',
    { ...home, '/home/alice/modules': 'alice:alice 777 -> ../../tmp/theirs', '/tmp/theirs': 'mallory:mallory 755' },
    /\/tmp\/theirs belongs/,
  ],
  [
    'her own link through the folder of a stranger',
    'alice',
    '/home/alice/modules/apt.ts',
    {
      ...home,
      '/home/alice/modules': 'alice:alice 777 -> /tmp/x/y',
      '/tmp/x': 'mallory:mallory 755',
      '/tmp/x/y': 'alice:alice 755',
      '/tmp/x/y/apt.ts': 'alice:alice 644',
    },
    /\/tmp\/x belongs/,
  ],
  [
    'links that lead in a circle',
    'alice',
    '/home/alice/a',
    { ...home, '/home/alice/a': 'alice:alice 777 -> b', '/home/alice/b': 'alice:alice 777 -> a' },
    /from link to link/,
  ],
  [
    'what is not there, where a stranger may put it',
    'alice',
    '/tmp/x/state',
    { '/tmp/x': 'mallory:mallory 755' },
    /\/tmp\/x belongs/,
  ],
  ['a root folder of nobody, as in a sandbox', 'alice', '/x', { '/': 'nobody:nobody 755' }, /^\/ belongs/],
])('a path is not trusted: %s', (_, user, path, layout, why) => {
  expect(whyDistrusted(path, 'private', trustOf(user, layout))).toMatch(why);
});

test('users can trust their own files in a shared folder that has the sticky bit', () => {
  const layout = {
    '/srv': 'root:root 755',
    '/srv/state': 'root:ops 3775',
    '/srv/state/a': 'alice:alice 700',
    '/srv/state/m': 'mallory:mallory 700',
  };
  const trust = trustOf('alice', layout);
  expect(whyDistrusted('/srv/state', 'folder', trust)).toBeUndefined();
  expect(whyDistrusted('/srv/state', 'private', trust)).toMatch(/the group 50/);
  expect(whyDistrusted('/srv/state/a', 'private', trust)).toBeUndefined();
  expect(whyDistrusted('/srv/state/m', 'private', trust)).toMatch(/uid 1001/);
});
