import { describe, expect, test } from 'vitest';
import { Failure } from '../../../src/core/failure.ts';
import type { Machine, Scope } from '../../../src/core/template.ts';
import { Unknown } from '../../../src/core/value.ts';
import { lookups } from '../../../src/language/runtime/lookups/all.ts';
import { lookupPaths } from '../../../src/language/runtime/lookups/lookup-paths.ts';
import { compileExpression } from '../../../src/language/templates/template.ts';
import { markSpan, mustCompile, scopeOf } from '../../support/expression.ts';
import { machineWith } from '../../support/machine.ts';

/** Files beside the playbook, which is called `test`. */
const files: Readonly<Record<string, string>> = {
  'files/key.pub': '  ssh-ed25519 AAAA\n\n',
  'files/one.yml': 'one',
  'templates/members.j2': '[{% for x in [1, 2] %}{{ x + a }},{% endfor %}]',
  'templates/empty.j2': '',
  'templates/hello.j2': 'hello {{ name }}\n',
  'files/cluster.ini': '[etcd]\nport = 2379\n; a comment\nhost=node001\n',
  'files/racks.csv': 'node001,r1,7\n"node,2",r2,8\n',
  'files/notes.csv': 'node001,"first line\r\nsecond line",7\r\nnode002,5" disk\n',
  'files/quotes.csv': 'a,"rack 1" north,"""x"" y"\nb,"two\r\nlines"\nc,"open,1\nd,2\n',
  'files/token.txt': '$ANSIBLE_VAULT;1.1;AES256\n3132\n',
  'templates/token.j2': '$ANSIBLE_VAULT;1.1;AES256\n3132\n',
  'files/names and numbers.csv': 'the "first" one;1\n',
  'credentials/old': 'kept salt=abcdefgh\n',
};
const saved: Record<string, string> = {};
const machine: Machine = machineWith({
  env: name => (name === 'HOME' ? '/root' : undefined),
  text: paths => files[paths.find(path => Object.hasOwn(files, path)) ?? ''],
  look: path =>
    Object.hasOwn(files, path)
      ? { path: `/site/${path}`, kind: 'file', isLink: false, isMount: false, realPath: `/site/${path}` }
      : undefined,
  openVault: text => (text.includes('3132') ? 'an opened text' : undefined),
  glob: pattern => (pattern === 'files/*.yml' ? ['/site/files/one.yml'] : []),
  save: (path, text) => {
    saved[path] = text;
  },
});
const variables = {
  name: 'HOME',
  a: 1,
  b: null,
  groups: { all: ['n1', 'n2', 'web1'], etcd: ['n1', 'n2'] },
  later: new Unknown('the result of 6.2'),
};
const scope: Scope = { ...scopeOf(variables), names: () => Object.keys(variables), machine };

const rendered = (text: string, at = scope) => mustCompile(compileExpression, text).render(at);

// The values that ansible-core 2.20 returns for the same files.
test.each([
  ["lookup('env', 'HOME')", '/root'],
  ["lookup('env', name)", '/root'],
  ["lookup('ansible.builtin.env', 'HOME')", '/root'],
  ["lookup('env', 'X')", ''],
  ["lookup('env', 'X', default='y')", 'y'],
  ["lookup('env', 'X') | default('y', true)", 'y'],
  ["lookup('file', 'key.pub')", '  ssh-ed25519 AAAA'],
  ["lookup('file', 'key.pub', rstrip=false, lstrip=true)", 'ssh-ed25519 AAAA\n\n'],
  ["lookup('file', 'gone', default=none)", null],
  ["lookup('file', 'gone', errors='ignore')", null],
  ["query('file', 'gone', errors='ignore')", []],
  ["lookup('file', 'token.txt')", 'an opened text'],
  ["lookup('unvault', 'token.txt')", 'an opened text'],
  ["lookup('template', 'token.j2')", 'an opened text'],
  ["lookup('file', 'one.yml', 'key.pub')", 'one,  ssh-ed25519 AAAA'],
  ["lookup('vars', 'a') + 1", 2],
  ["lookup('vars', 'b')", null],
  ["lookup('vars', 'na' ~ 'me')", 'HOME'],
  ["lookup('vars', 'zz', default=7)", 7],
  ["query('env', 'HOME', 'X', default='')", ['/root', '']],
  ["q('vars', 'a', 'b')", [1, null]],
  ["query('vars')", []],
  ["query('varnames', '^[ab]$')", ['a', 'b']],
  ["query('inventory_hostnames', 'all:!etcd')", ['web1']],
  ["query('inventory_hostnames', 'n*')", ['n1', 'n2']],
  ["query('inventory_hostnames', '?1')", ['n1']],
  ["lookup('pipe', 'date')", 'output of date'],
  ["query('lines', 'ls')", ['output of ls']],
  ["lookup('url', 'http://a', split_lines=false)", 'text at http://a\n'],
  ["lookup('template', 'members.j2')", '[2,3,]'],
  ["lookup('template', 'empty.j2')", ''],
  ["lookup('template', 'members.j2', convert_data=false)", '[2,3,]'],
  ["lookup('template', 'hello.j2', template_vars={'name': 'you'})", 'hello you\n'],
  ["lookup('first_found', ['gone.yml', 'one.yml'])", '/site/files/one.yml'],
  ["lookup('first_found', {'files': ['gone.yml', 'one.yml'], 'paths': ['x', 'files']})", '/site/files/one.yml'],
  ["query('first_found', ['gone.yml'], skip=true)", []],
  ["query('first_found', ['gone.yml'], errors='ignore')", []],
  ["query('fileglob', '*.yml')", ['/site/files/one.yml']],
  ["lookup('ini', 'port', section='etcd', file='cluster.ini')", '2379'],
  ["lookup('ini', 'port section=etcd file=cluster.ini')", '2379'],
  ["lookup('ini', 'gone', section='etcd', file='cluster.ini', default='d')", 'd'],
  ["query('ini', '.*', section='etcd', file='cluster.ini', re=true)", ['2379', 'node001']],
  ["lookup('csvfile', 'node001 file=racks.csv delimiter=, col=2')", '7'],
  ["lookup('csvfile', 'node001 file=notes.csv delimiter=, col=2')", '7'],
  ["lookup('csvfile', 'node002 file=notes.csv delimiter=,')", '5" disk'],
  ["lookup('csvfile', 'a file=quotes.csv delimiter=,')", 'rack 1 north'],
  ["lookup('csvfile', 'a file=quotes.csv delimiter=, col=-1')", '"x" y'],
  ["lookup('csvfile', 'b file=quotes.csv delimiter=,')", 'two\nlines'],
  ["lookup('csvfile', 'c file=quotes.csv delimiter=,')", 'open,1\nd,2\n'],
  ["lookup('csvfile', 'r2', file='racks.csv', delimiter=',', keycol=1, col=0)", 'node,2'],
  ["lookup('csvfile', '7 file=racks.csv delimiter=, keycol=2')", 'r1'],
  ["lookup('csvfile', 'node,2', file='racks.csv', delimiter=',')", 'r2'],
  ["lookup('csvfile', 'gone file=racks.csv delimiter=, default=\"no rack\"')", 'no rack'],
  ["lookup('password', 'credentials/old encrypt=')", 'kept'],
  ["lookup('password', '/dev/null', seed='a', chars=['digits'], length=5)", '48199'],
  ["lookup('password', 'credentials/old')", 'kept'],
  ["lookup('dict', {'a': 1})", { key: 'a', value: 1 }],
  ["query('dict', {'a': 1, 'b': 2}) | length", 2],
  ["query('list', [1, 2], 3)", [[1, 2], 3]],
  [
    "query('indexed_items', ['a', 'b'])",
    [
      [0, 'a'],
      [1, 'b'],
    ],
  ],
  [
    "query('nested', ['a', 'b'], [1])",
    [
      ['a', 1],
      ['b', 1],
    ],
  ],
  [
    "query('together', ['a', 'b'], [1])",
    [
      ['a', 1],
      ['b', null],
    ],
  ],
  [
    "query('subelements', [{'n': 'a', 'k': [1, 2]}], 'k')",
    [
      [{ n: 'a' }, 1],
      [{ n: 'a' }, 2],
    ],
  ],
  ["query('flattened', [1, [2]], 3)", [1, 2, 3]],
  ["query('sequence', 'start=1 end=3 format=node%03d')", ['node001', 'node002', 'node003']],
  ["query('sequence', '1-5/2:n%02d')", ['n01', 'n03', 'n05']],
  ["query('sequence', 'start=10 end=0 stride=-5')", ['10', '5', '0']],
  ["query('sequence', count=2)", ['1', '2']],
])('%s returns the expected value', (text, wanted) => expect(rendered(text)).toEqual(wanted));

test('the `password` lookup stores a new password in its file beside the playbook', () => {
  rendered("lookup('password', 'credentials/in-role length=4')", { ...scopeOf({ playbook_dir: '/site' }), machine });
  expect(Object.keys(saved)).toContain('/site/credentials/in-role');
  expect(rendered("lookup('password', 'credentials/new length=4 chars=digits')")).toMatch(/^\d{4}$/);
  expect(saved['credentials/new']).toMatch(/^\d{4}\n$/);
});

test('a new password is random even if the random bytes are a view into a larger buffer', () => {
  const pool = Buffer.from(Array.from({ length: 64 }, (_, i) => i * 3));
  let at = 0;
  const secretBytes = (count: number) => {
    at += count;
    return pool.subarray(at - count, at);
  };
  const made = rendered("lookup('password', '/dev/null length=12')", {
    ...scope,
    machine: { ...machine, secretBytes },
  });
  expect(new Set(String(made)).size).toBeGreaterThan(6);
});

test.each([
  ['start=0 junk=3', "unrecognized arguments to with_sequence: ['junk']"],
  ['start=A end=3', "can't parse start=A as integer"],
  ['1-B/2', "can't parse end=B as integer"],
  ['start=1', 'must specify count or end in with_sequence'],
  ['start=1 end=4 count=2', "can't specify both count and end in with_sequence"],
  ['start=1 end=0', 'to count backwards make stride negative'],
  ['start=1 end=4 stride=-2', "to count forward don't make stride negative"],
  ['start=1 end=4 format=d', 'bad formatting string: d'],
])('a sequence %s fails as in Ansible', (term, message) => {
  expect(() => rendered(`query('sequence', '${term}')`)).toThrow(message);
});

test('random values are the same in a resume, and differ between runs and hosts', () => {
  const choose = (seed: string, host: string) =>
    rendered("1000000 | random ~ lookup('random_choice', range(99999))", {
      ...scopeOf({ inventory_hostname: host }),
      machine: { ...machine, seed },
    });
  expect(choose('a', 'n1')).toBe(choose('a', 'n1'));
  expect(new Set([choose('a', 'n1'), choose('a', 'n2'), choose('b', 'n1')]).size).toBe(3);
});

describe('a lookup is unknown without access to the control machine', () => {
  const machineLookups = lookups.filter(({ usesMachine }) => usesMachine).map(({ name }) => `lookup('${name}', 'x')`);
  test.each([
    ...machineLookups,
    '3 | random',
    "'a' | password_hash",
    "'%Y' | strftime",
    "'*' | fileglob",
    "'~' | expanduser",
    "'/etc' is exists",
    "'/etc' is directory",
    'now()',
  ])('%s', text => expect(rendered(text, scopeOf({}))).toBeInstanceOf(Unknown));
});

test.each(["lookup('env', later)", "lookup(later, 'x')", "lookup('vars', 'later')"])(
  '%s evaluates to an unknown value',
  text => {
    expect(rendered(text)).toBeInstanceOf(Unknown);
  },
);

describe('a failing lookup reports its position', () => {
  test.each([
    ["«lookup('file', 'gone')» ~ ''", 'there is no file gone on this machine'],
    ["«lookup('vars', name)» ~ ''", '`HOME` is not defined'],
    ["«lookup('vars', a)»", 'an integer is no name of a variable'],
    ["«lookup('first_found', ['a', 'b'])» ~ ''", 'none of these files is there: a, b'],
  ])('%s', (withMark, message) => {
    const text = withMark.replace(/[«»]/g, '');
    try {
      rendered(text);
      expect.unreachable();
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      expect(error.message).toContain(message);
      expect(markSpan(text, error.span)).toBe(withMark);
    }
  });
});

test('a lookup searches for a relative path beside the calling file, and then beside the playbook', () => {
  const paths = (name: string, from: string, playbookDir?: string) =>
    lookupPaths(name, { from, scope: scopeOf(playbookDir === undefined ? {} : { playbook_dir: playbookDir }) });
  expect(paths('/etc/a', 'site.yml')).toEqual(['/etc/a']);
  expect(paths('a', 'site.yml')).toEqual(['files/a', 'a']);
  expect(paths('a', 'x/templates/t.j2')).toEqual(['x/files/a', 'x/a', 'x/templates/files/a', 'x/templates/a']);
  expect(paths('a', 'x/t.yml', '/site')).toEqual(['x/files/a', 'x/a', '/site/files/a', '/site/a']);
});

test.each(['lines', 'url'])('if %s finds no text, `query` returns no item, and `lookup` an empty string', name => {
  const silent = { ...scope, machine: machineWith({ run: () => '', fetch: () => '' }) };
  expect(rendered(`[query('${name}', 'x'), lookup('${name}', 'x')]`, silent)).toEqual([[], '']);
});
