import { PORT_TEXT } from '../../../src/host/read-command.ts';
import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const PORT = 'timeout 5 bash -c echo connecting; exec 3<>"/dev/tcp/$1/$2" port 127.0.0.1 2379';
const FILE = 'stat -L --format=%f %a %U %G %u %g %s %i %d %h %X %Y %Z -- /run/x';
const there = '81a4 644 root root 0 0 5 12 34 1 100 200 300\n';
const gone = { code: 1, stderr: "stat: cannot statx '/run/x': No such file or directory\n" };
const closed = { code: 1, stderr: 'Connection refused' };
const on = (answers: Record<string, string | Answer>, files: Record<string, string> = {}) => ({
  node001: { answers, files },
});

export const cases: readonly ModuleCase[] = [
  {
    name: 'returns at once if the port is open',
    params: { port: 2379 },
    hosts: on({ [PORT]: '' }),
    expect: { result: { state: 'started', elapsed: 0, match_groups: [] }, sleptMs: 0 },
  },
  {
    name: 'waits for a port to open, honouring `delay` and `sleep`',
    params: { port: 2379, delay: 3, sleep: 2 },
    hosts: on({ [PORT]: { ...closed, later: [closed, { code: 0 }] } }),
    expect: {
      result: { elapsed: 7 },
      sleptMs: 7000,
      progress: [/^waiting until port 2379 of 127.0.0.1 is open$/],
    },
  },
  {
    name: 'waits for a port to close',
    params: { port: 2379, state: 'stopped' },
    hosts: on({ [PORT]: { code: 0, later: [closed] } }),
    expect: { result: { state: 'stopped', elapsed: 1 } },
  },
  {
    name: 'times out on a closed port without sleeping past the timeout',
    params: { port: 2379, timeout: 3, sleep: 2 },
    hosts: on({ [PORT]: closed }),
    expect: {
      failure: {
        code: 'timed-out',
        message: /^timed out on node001 after 3 s, waiting until port 2379 of 127.0.0.1 is open$/,
      },
      sleptMs: 3000,
    },
  },
  {
    name: 'checks once with `timeout: 0`, and fails with `msg`',
    params: { port: 2379, timeout: 0, msg: 'etcd is not there' },
    hosts: on({ [PORT]: closed }),
    expect: { failure: { code: 'timed-out', message: /^etcd is not there$/ }, sleptMs: 0 },
  },
  {
    name: 'waits for a file to appear',
    params: { path: '/run/x' },
    hosts: on({ [FILE]: { ...gone, later: [{ stdout: there }] } }),
    expect: { result: { state: 'started', elapsed: 1 } },
  },
  {
    name: 'waits for a file to disappear',
    params: { path: '/run/x', state: 'absent' },
    hosts: on({ [FILE]: { stdout: there, later: [gone] } }),
    expect: { result: { state: 'absent', elapsed: 1 } },
  },
  {
    name: 'matches search_regex line by line, and returns its groups',
    params: { path: '/var/log/x', search_regex: '^ready (\\w+) (?<who>\\w+)$' },
    hosts: on({}, { '/var/log/x': 'not ready yet\nready at node001\n' }),
    expect: { result: { match_groups: ['at', 'node001'], match_groupdict: { who: 'node001' } } },
  },
  {
    name: 'a missing file satisfies `state: absent` with search_regex',
    params: { path: '/var/log/x', search_regex: 'ready', state: 'absent' },
    hosts: on({}),
    expect: { result: { state: 'absent' } },
  },
  {
    name: 'times out if search_regex never matches',
    params: { path: '/var/log/x', search_regex: 'ready', timeout: 1 },
    hosts: on({}, { '/var/log/x': 'no' }),
    expect: { failure: { code: 'timed-out', message: /after 1 s, waiting until \/var\/log\/x contains ready/ } },
  },
  {
    name: 'fails if permission to read the path is denied',
    params: { path: '/run/x' },
    hosts: on({ [FILE]: { code: 1, stderr: 'stat: Permission denied' } }),
    expect: { failure: { code: 'task-failed', message: /Permission denied/ } },
  },
  {
    name: 'only sleeps if there is neither a port nor a path',
    params: { timeout: '3' },
    expect: { result: { state: 'started', elapsed: 3, port: null, path: null }, sleptMs: 3000 },
  },
  {
    name: 'matches a Python pattern against the banner of a port',
    params: { port: 2379, search_regex: '(?i)openssh_(?P<version>[\\d.]+)' },
    hosts: on({
      [`timeout 5 bash -c ${PORT_TEXT} port 127.0.0.1 2379`]: { code: 1, later: [{ stdout: 'SSH-2.0-OpenSSH_9.2\n' }] },
    }),
    expect: {
      result: { elapsed: 1, match_groupdict: { version: '9.2' }, search_regex: '(?i)openssh_(?P<version>[\\d.]+)' },
    },
  },
  {
    name: 'a port counts as drained if only excluded hosts are connected',
    params: { port: 2379, state: 'drained', exclude_hosts: '10.141.0.2' },
    hosts: on(
      {},
      {
        '/proc/net/tcp': [
          '  sl  local_address rem_address   st',
          '   0: 0100007F:094B 00000000:0000 0A',
          '   1: 0100008D:094B 02008D0A:A001 01',
          '   2: 0100008D:0016 0300008D:A001 01',
        ].join('\n'),
      },
    ),
    expect: { result: { state: 'drained', elapsed: 0 } },
  },
  {
    name: 'a port with an active connection does not count as drained',
    params: { port: 2379, state: 'drained', timeout: 0 },
    hosts: on({}, { '/proc/net/tcp': 'head\n   1: 0100008D:094B 02008D0A:A001 01' }),
    expect: { failure: { code: 'timed-out', message: /waiting until port 2379 has no active connections/ } },
  },
  { name: 'both', params: { port: 1, path: '/x' }, expect: { lint: [{ at: ['path'] }] } },
  {
    name: 'lint rejects search_regex without a path or a port',
    params: { search_regex: 'x' },
    expect: { lint: [{ at: [] }] },
  },
  {
    name: 'lint rejects `state: drained` without a port',
    params: { state: 'drained' },
    expect: { lint: [{ at: [] }] },
  },
  {
    name: 'lint rejects an invalid regular expression',
    params: { path: '/x', search_regex: '(' },
    expect: { lint: [{ message: '( is not a regular expression' }] },
  },
];
