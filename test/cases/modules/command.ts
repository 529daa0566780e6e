import type { Risk } from '../../../src/core/guard.ts';
import { PATTERN_MATCHES } from '../../../src/host/read-command.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const access = {};
const onNode003 = (effect: 'stop' | 'restart' | 'wipe'): Risk => ({
  kind: 'service',
  effect,
  hosts: ['node003'],
  together: false,
  access,
});

/** A command that succeeds silently, and its expected risks. */
function risking(name: string, argv: readonly string[], risks: readonly Risk[]): ModuleCase {
  const text = argv.join(' ');
  return {
    name: `declares the right risks for: ${name}`,
    params: { argv: [...argv] },
    hosts: { node003: { answers: { [text]: '' } } },
    expect: {
      risks,
      repeat: risks.every(({ kind }) => kind === 'start') ? 'safe' : 'never',
      runs: [`node003: ${text}`],
    },
  };
}

const opaque = (command: string): Risk => ({ kind: 'opaque', command });

export const cases: readonly ModuleCase[] = [
  {
    name: 'handles output with a million blank lines',
    params: { cmd: 'blank' },
    hosts: { node001: { answers: { blank: `${'\n'.repeat(1_000_000)}x\n` } } },
    expect: { runs: ['node001: blank'], repeat: 'never', result: { rc: 0, stderr: '' } },
  },
  {
    name: 'the line is split as a shell does, and what Ansible expands is expanded',
    params: { cmd: `logger "two words" 'a "b"' c\\ d $HOME ~/x * $NONE` },
    hosts: {
      node001: {
        answers: {
          'printenv HOME': '/root\n',
          'printenv NONE': { code: 1 },
          'logger two words a "b" c d /root /root/x * $NONE': { stdout: 'one\ntwo\n\n', durationMs: 61_002 },
        },
      },
    },
    expect: {
      repeat: 'safe',
      runs: ['node001: logger two words a "b" c d /root /root/x * $NONE'],
      result: {
        cmd: ['logger', 'two words', 'a "b"', 'c d', '$HOME', '~/x', '*', '$NONE'],
        rc: 0,
        stdout: 'one\ntwo',
        stdout_lines: ['one', 'two'],
        stderr: '',
        stderr_lines: [],
        start: '2026-01-01 00:00:00.000000',
        end: '2026-01-01 00:01:01.002000',
        delta: '0:01:01.002000',
        msg: '',
      },
    },
  },
  {
    name: 'does not expand argv with `expand_argument_vars: no`, and converts numbers to strings',
    params: { argv: ['echo', '$HOME', 5], expand_argument_vars: 'no', strip_empty_ends: false },
    hosts: { node001: { answers: { 'echo $HOME 5': 'x\n\n' } } },
    expect: {
      runs: ['node001: echo $HOME 5'],
      result: { cmd: ['echo', '$HOME', '5'], stdout: 'x\n\n', stdout_lines: ['x'] },
    },
  },
  {
    name: "expands a variable from the task's environment",
    params: { cmd: 'echo ${NAME}s', environment: { NAME: 'word' } },
    hosts: { node001: { answers: { 'echo words': '' } } },
    expect: { runs: ['node001: echo words'] },
  },
  {
    name: 'leaves the variables in `sh -c` for the shell to expand',
    params: { argv: ['/bin/sh', '-c', 'echo $TOKEN'], environment: { TOKEN: 'hunter2' } },
    secrets: ['hunter2'],
    hosts: { node001: { answers: { '/bin/sh -c echo $TOKEN': '' } } },
    expect: { runs: ['node001: /bin/sh -c echo $TOKEN'] },
  },
  {
    name: 'a secret does not become an argument',
    params: { cmd: 'curl -u ann:$TOKEN localhost', environment: { TOKEN: 'hunter2' } },
    secrets: ['hunter2'],
    expect: { failure: { code: 'invalid-value', message: /^ann:\$TOKEN is a secret/, hint: /`shell`/ } },
  },
  {
    name: 'fails with "cannot be run" if the interpreter of a script is missing',
    params: { cmd: './script' },
    hosts: {
      node001: {
        answers: {
          './script': { code: 127, stderr: 'setsid: failed to execute ./script: No such file or directory\n' },
        },
      },
    },
    expect: {
      runs: ['node001: ./script'],
      failure: { code: 'command-failed', message: /^\.\/script cannot be run: No such file or directory$/ },
    },
  },
  {
    name: 'fails with "cannot be run" if the program does not exist',
    params: { cmd: 'no-such-command' },
    hosts: {
      node001: {
        answers: {
          'no-such-command': {
            code: 127,
            stderr: "timeout: failed to run command 'no-such-command': No such file or directory\n",
          },
        },
      },
    },
    expect: {
      runs: ['node001: no-such-command'],
      failure: { code: 'command-failed', message: /^no-such-command cannot be run: No such file or directory$/ },
      result: {
        rc: 2,
        stderr: '',
        stderr_lines: [],
        changed: false,
        msg: 'no-such-command cannot be run: No such file or directory',
      },
    },
  },
  {
    name: 'passes `stdin` with a final newline, and runs in `chdir`',
    params: { argv: ['patch'], stdin: 'text', chdir: '/srv' },
    hosts: { node001: { answers: { 'patch (in /srv) <<< text\n': '' } } },
    expect: { runs: ['node001: patch (in /srv) <<< text\n'], repeat: 'never' },
  },
  {
    name: 'passes `stdin` unchanged with `stdin_add_newline: false`',
    params: { argv: ['patch'], stdin: 'text', stdin_add_newline: false },
    hosts: { node001: { answers: { 'patch <<< text': '' } } },
    expect: { runs: ['node001: patch <<< text'] },
  },
  {
    name: 'fails on a non-zero exit code, and keeps the output',
    params: { argv: ['mount', '/srv'] },
    hosts: { node001: { answers: { 'mount /srv': { code: 32, stdout: 'x\n', stderr: 'mount: /srv: not there.\n' } } } },
    expect: {
      runs: ['node001: mount /srv'],
      failure: { code: 'command-failed', message: /^mount ended with status 32: mount: \/srv: not there\.$/ },
      result: { rc: 32, stdout: 'x', stderr_lines: ['mount: /srv: not there.'], msg: 'non-zero return code' },
    },
  },
  {
    name: 'says how to load the environment module if etcdctl is not on the PATH',
    params: { cmd: 'etcdctl check perf' },
    hosts: { node001: { answers: { 'etcdctl check perf': { code: 127, stderr: 'No such file or directory' } } } },
    expect: {
      runs: ['node001: etcdctl check perf'],
      failure: { code: 'command-failed', hint: /bash, -lc, "module load etcd\/kube-default && etcdctl check perf"/ },
    },
  },
  {
    name: 'is skipped if the path in `creates` exists',
    params: { argv: ['tar', '-xf', 'a.tar'], creates: '/opt/a' },
    hosts: { node001: { answers: { 'test -e /opt/a': '' } } },
    expect: {
      result: {
        rc: 0,
        stdout: 'skipped, since /opt/a exists',
        msg: "Did not run command since '/opt/a' exists",
        start: null,
        delta: null,
      },
    },
  },
  {
    name: 'is skipped if a glob in `creates` matches',
    params: { cmd: 'mkfs /dev/sdb1', creates: '/srv/*.done' },
    hosts: { node001: { answers: { [`sh -c ${PATTERN_MATCHES} sh /srv/*.done`]: '' } } },
    expect: { result: { stdout: 'skipped, since /srv/*.done exists' } },
  },
  {
    name: 'expands ~ in `creates`',
    params: { cmd: 'mkfs /dev/sdb1', creates: '~/formatted' },
    hosts: { node001: { answers: { 'printenv HOME': '/root\n', 'test -e /root/formatted': '' } } },
    expect: { result: { stdout: 'skipped, since ~/formatted exists' } },
  },
  {
    name: 'relative paths begin in the working directory',
    params: { cmd: 'make', chdir: '~/src/../build', creates: 'out' },
    hosts: {
      node001: {
        answers: {
          'printenv HOME': '/root\n',
          'readlink -n -m -- /root/src/..': '/srv',
          'test -e /srv/build/out': '',
        },
      },
    },
    expect: { result: { stdout: 'skipped, since out exists' } },
  },
  {
    name: 'runs if the path in `creates` does not exist',
    params: { argv: ['tar', '-xf', 'a.tar'], creates: '/opt/a' },
    hosts: { node001: { answers: { 'test -e /opt/a': { code: 1 }, 'tar -xf a.tar': '' } } },
    expect: { runs: ['node001: tar -xf a.tar'], risks: [opaque('tar -xf a.tar')] },
  },
  {
    name: 'is skipped if the path in `removes` does not exist',
    params: { argv: ['unlink', '/run/x'], removes: '/run/x' },
    hosts: { node001: { answers: { 'test -e /run/x': { code: 1 } } } },
    expect: { result: { stdout: 'skipped, since /run/x does not exist' } },
  },
  {
    name: 'is safe to repeat with `repeatable: true`',
    params: { cmd: 'curl -d x http://localhost/', repeatable: true },
    hosts: { node001: { answers: { 'curl -d x http://localhost/': 'ok' } } },
    expect: { repeat: 'safe', runs: ['node001: curl -d x http://localhost/'] },
  },
  {
    name: 'rejects a task with neither `cmd` nor `argv`',
    params: { chdir: '/srv' },
    expect: {
      lint: [{ at: [], severity: 'error', message: 'command needs `cmd` or `argv`' }],
      failure: { code: 'missing-parameter', message: /cmd or argv/ },
    },
  },
  {
    name: 'lint rejects `cmd` together with `argv`',
    params: { cmd: 'true', argv: ['true'] },
    expect: { lint: [{ at: ['argv'], severity: 'error' }] },
  },
  {
    name: 'rejects an unclosed quote',
    params: { cmd: "echo 'a" },
    expect: {
      lint: [{ at: ['cmd'], message: "the command line cannot be split: the quote ' at column 6 is not closed" }],
      failure: { code: 'invalid-value' },
    },
  },
  {
    name: 'lint warns about a shell operator',
    params: { cmd: 'cat /etc/hosts | wc -l' },
    expect: { lint: [{ severity: 'warning', message: 'no shell runs, so `|` is passed to cat as an argument' }] },
  },
  { name: 'lint accepts a quoted shell operator', params: { cmd: 'grep \'|\' "a ; b"' }, expect: { lint: [] } },
  { name: 'lint rejects an empty command', params: { cmd: '  ' }, expect: { lint: [{ severity: 'error' }] } },

  risking('a read-only command', ['etcdctl', 'member', 'list'], []),
  risking('a harmless program', ['mkdir', '-p', '/cm/shared/backup/etcd'], []),
  risking('a program that is not known', ['/opt/site/prepare', 'node003'], [opaque('/opt/site/prepare node003')]),
  risking(
    'a learner is added',
    ['etcdctl', 'member', 'add', 'node003', '--learner', '--peer-urls=https://10.141.0.3:2380'],
    [
      {
        kind: 'membership',
        change: 'add-learner',
        member: { name: 'node003', peerUrl: 'https://10.141.0.3:2380' },
        access,
      },
    ],
  ),
  risking(
    'a voter is added, the flag with its value apart',
    ['etcdctl', 'member', 'add', 'node003', '--peer-urls', 'https://10.141.0.3:2380'],
    [
      {
        kind: 'membership',
        change: 'add-voter',
        member: { name: 'node003', peerUrl: 'https://10.141.0.3:2380' },
        access,
      },
    ],
  ),
  risking(
    'a member is removed through endpoints of its own',
    [
      '/usr/bin/etcdctl',
      '--endpoints',
      'https://a:1,https://b:1',
      '--cacert=/ca',
      'member',
      'remove',
      'bd786940e5446229',
    ],
    [
      {
        kind: 'membership',
        change: 'remove',
        member: { id: 'bd786940e5446229' },
        access: { endpoints: ['https://a:1', 'https://b:1'], cacert: '/ca' },
      },
    ],
  ),
  risking(
    'a learner is promoted',
    ['etcdctl', 'member', 'promote', '690ed538336601f4'],
    [{ kind: 'membership', change: 'promote', member: { id: '690ed538336601f4' }, access }],
  ),
  risking('etcdctl that writes', ['etcdctl', 'put', 'a', 'b'], [opaque('etcdctl put a b')]),
  risking('etcd is stopped', ['systemctl', 'stop', 'etcd'], [onNode003('stop')]),
  risking('etcd is stopped by a pattern', ['systemctl', 'stop', 'etcd*'], [onNode003('stop')]),
  risking('etcd is disabled now', ['systemctl', 'disable', '--now', 'etcd.service'], [onNode003('stop')]),
  risking('etcd is restarted', ['systemctl', 'restart', 'etcd.service'], [onNode003('restart')]),
  risking('etcd is started', ['systemctl', 'start', 'etcd'], [{ kind: 'start', hosts: ['node003'] }]),
  risking('another unit is restarted', ['systemctl', 'restart', 'kubelet'], [opaque('systemctl restart kubelet')]),
  risking('`hostname` with an argument', ['hostname', 'node004'], [opaque('hostname node004')]),
  risking('the time is set', ['date', '-s', '12:00'], [opaque('date -s 12:00')]),
  risking('etcd is killed', ['pkill', '-9', 'etcd'], [onNode003('stop')]),
  risking('the host is restarted', ['systemctl', 'reboot'], [{ ...onNode003('restart'), reboots: true }]),
  risking('the host is switched off', ['shutdown', '-h', 'now'], [{ ...onNode003('stop'), disconnects: true }]),
  risking(
    'the host is shut down and comes back',
    ['shutdown', '-r', 'now'],
    [{ ...onNode003('restart'), reboots: true }],
  ),
  risking('the data directory is removed', ['rm', '-rf', '/var/lib/etcd/member'], [onNode003('wipe')]),
  risking('a glob removes the data directory', ['rm', '-rf', '/var/lib/*'], [onNode003('wipe')]),
  risking(
    'a sibling of the data directory is removed',
    ['rm', '-rf', '/var/lib/etcd.old'],
    [opaque('rm -rf /var/lib/etcd.old')],
  ),
  risking('the data directory is moved', ['mv', '/var/lib/etcd/member', '/root/'], [onNode003('wipe')]),
  risking(
    'a stop behind wrappers whose options have values',
    ['sudo', '-n', 'timeout', '-k', '5', '30', 'systemctl', 'stop', 'etcd'],
    [onNode003('stop')],
  ),
  risking('a stop behind env', ['env', 'A=b', 'sudo', 'systemctl', 'stop', 'etcd'], [onNode003('stop')]),
  risking('a stop behind timeout', ['timeout', '30', 'systemctl', 'stop', 'etcd'], [onNode003('stop')]),
  risking(
    'a script with a known and an unknown command',
    ['bash', '-lc', 'module load etcd && etcdctl member remove bd786940e5446229; /opt/x'],
    [
      { kind: 'membership', change: 'remove', member: { id: 'bd786940e5446229' }, access },
      opaque("bash -lc 'module load etcd && etcdctl member remove bd786940e5446229; /opt/x'"),
    ],
  ),
];
