import type { Risk } from '../../../src/core/guard.ts';
import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const SHOW = (unit: string): string => `systemctl show -- ${unit}`;

const FIND_DROP_INS = `find -L ${['/etc', '/run', '/usr/local/lib', '/usr/lib', '/lib']
  .flatMap(folder => ['x.service', 'service'].map(name => `${folder}/systemd/system/${name}.d`))
  .join(' ')} -maxdepth 1 -name *.conf -printf %s %p\\n`;

interface Shown {
  readonly id?: string;
  readonly dropIns?: string;
  readonly file?: string;
  readonly invocation?: string;
  readonly outdated?: boolean;
  readonly exec?: string;
}

function shown(
  active: string,
  { file = 'enabled', invocation = 'a1', outdated = false, exec = '/bin/x', id = '', dropIns = '' }: Shown = {},
) {
  const running = active === 'active';
  const lines = [
    `MainPID=${running ? 42 : 0}`,
    `Id=${id}`,
    `DropInPaths=${dropIns}`,
    'LoadState=loaded',
    `ActiveState=${active}`,
    `SubState=${running ? 'running' : 'dead'}`,
    `UnitFileState=${file}`,
    `InvocationID=${invocation}`,
    `NeedDaemonReload=${outdated ? 'yes' : 'no'}`,
    `ExecStart={ path=${exec} ; argv[]=${exec} --flag ; ignore_errors=no }`,
  ];
  return { stdout: `${lines.join('\n')}\n` };
}

const on = (unit: string, answers: Record<string, string | Answer>, ...looks: readonly { stdout: string }[]) => {
  const [first = { stdout: '' }, ...later] = looks;
  return { node001: { answers: { [SHOW(unit)]: { ...first, later }, ...answers } } };
};
const access = { module: 'etcd/kube-default' };
const risk = (effect: 'stop' | 'restart'): Risk => ({
  kind: 'service',
  effect,
  hosts: ['node001'],
  together: false,
  access,
});

export const cases: readonly ModuleCase[] = [
  {
    name: 'changes nothing if the unit is running and enabled',
    params: { name: 'kubelet', state: 'started', enabled: true },
    hosts: on('kubelet', {}, shown('active')),
    expect: {
      changes: 'same',
      result: {
        ...{ name: 'kubelet', state: 'started', sub_state: 'running', enabled: true, main_pid: 42 },
        status: { ActiveState: 'active', LoadState: 'loaded', UnitFileState: 'enabled' },
      },
    },
  },
  {
    name: 'unmasks a unit before it starts it',
    params: { name: 'x', state: 'started', masked: false },
    hosts: on(
      'x',
      { 'systemctl unmask -- x': '', 'systemctl start -- x': '' },
      shown('inactive', { file: 'masked' }),
      shown('active'),
    ),
    expect: {
      changes: [
        { what: 'x: mask', before: 'masked', after: 'none' },
        { what: 'x', before: 'inactive', after: 'started' },
      ],
      risks: [{ kind: 'unit', hosts: ['node001'] }],
      runs: ['node001: systemctl unmask -- x', 'node001: systemctl start -- x'],
    },
  },
  {
    name: 'removes a runtime mask with --runtime',
    params: { name: 'x', masked: false },
    hosts: on(
      'x',
      { 'systemctl unmask --runtime -- x': '' },
      shown('inactive', { file: 'masked-runtime' }),
      shown('inactive'),
    ),
    expect: {
      changes: [{ what: 'x: mask', before: 'masked', after: 'none' }],
      risks: [],
      runs: ['node001: systemctl unmask --runtime -- x'],
    },
  },
  {
    name: 'reloads the unit files, enables and starts, in that order',
    params: { name: 'x', state: 'started', enabled: true, daemon_reload: true },
    hosts: on(
      'x',
      { 'systemctl daemon-reload': '', 'systemctl enable -- x': '', 'systemctl start -- x': '' },
      shown('failed', { file: 'disabled', outdated: true }),
      shown('active'),
    ),
    expect: {
      byHand: ['daemon-reload', 'enable -- x', 'start -- x'].map(words => ({
        host: 'node001',
        command: `systemctl ${words}`,
      })),
      changes: [
        { what: 'x: unit files', after: 'reloaded' },
        { what: 'x: start at boot', before: 'disabled', after: 'enabled' },
        { what: 'x', before: 'failed', after: 'started' },
      ],
      risks: [{ kind: 'unit', hosts: ['node001'] }],
      runs: ['node001: systemctl daemon-reload', 'node001: systemctl enable -- x', 'node001: systemctl start -- x'],
    },
  },
  {
    name: 'reloads for a new drop-in directory that systemd has not noticed',
    params: { name: 'x', daemon_reload: true },
    hosts: on(
      'x',
      { [FIND_DROP_INS]: '12 /etc/systemd/system/x.service.d/a.conf\n', 'systemctl daemon-reload': '' },
      shown('active', { id: 'x.service' }),
      shown('active', { id: 'x.service', dropIns: '/etc/systemd/system/x.service.d/a.conf' }),
    ),
    expect: {
      changes: [{ what: 'x: unit files', after: 'reloaded' }],
      runs: ['node001: systemctl daemon-reload'],
    },
  },
  {
    name: 'does not reload for a drop-in that an empty one hides, or for /lib in place of /usr/lib',
    params: { name: 'x', daemon_reload: true },
    hosts: on(
      'x',
      {
        [FIND_DROP_INS]: [
          '0 /etc/systemd/system/x.service.d/a',
          '9 /usr/lib/systemd/system/x.service.d/a',
          '9 /usr/lib/systemd/system/service.d/b',
        ]
          .map(line => `${line}.conf\n`)
          .join(''),
      },
      shown('active', { id: 'x.service', dropIns: '/lib/systemd/system/service.d/b.conf' }),
    ),
    expect: { changes: 'same' },
  },
  {
    name: 'etcd is started without a risk for the quorum',
    params: { name: 'etcd', state: 'started' },
    hosts: on('etcd', { 'systemctl start -- etcd': '' }, shown('inactive'), shown('active')),
    expect: {
      changes: [{ what: 'etcd', before: 'inactive', after: 'started' }],
      risks: [{ kind: 'start', hosts: ['node001'] }],
      runs: ['node001: systemctl start -- etcd'],
    },
  },
  {
    name: 'in check mode, a unit counts as running after an assumed restart or start',
    params: { name: 'etcd', state: 'started' },
    hosts: on('etcd', {}, shown('active')),
    assumed: [risk('stop'), { kind: 'start', hosts: ['node001'] }, risk('restart')],
    expect: { changes: 'same' },
  },
  {
    name: 'stopping etcd is guarded, and disabling it is not',
    params: { name: 'etcd.service', state: 'stopped', enabled: false },
    hosts: on(
      'etcd.service',
      { 'systemctl disable -- etcd.service': '', 'systemctl stop -- etcd.service': '' },
      shown('active'),
      shown('inactive', { file: 'disabled' }),
    ),
    expect: {
      changes: [
        { what: 'etcd.service: start at boot', before: 'enabled', after: 'disabled' },
        { what: 'etcd.service', before: 'active', after: 'stopped' },
      ],
      risks: [risk('stop')],
      runs: ['node001: systemctl disable -- etcd.service', 'node001: systemctl stop -- etcd.service'],
    },
  },
  {
    name: 'the restart of any unit that runs etcd is guarded, and ends with a new invocation ID',
    params: { name: 'store', state: 'restarted' },
    hosts: on(
      'store',
      { 'systemctl restart -- store': '' },
      shown('active', { exec: '/usr/bin/etcd' }),
      shown('active', { exec: '/usr/bin/etcd' }),
      shown('active', { exec: '/usr/bin/etcd', invocation: 'b2' }),
    ),
    expect: {
      changes: [{ what: 'store', before: 'active', after: 'restarted' }],
      risks: [risk('restart')],
      runs: ['node001: systemctl restart -- store'],
      sleptMs: 1000,
    },
  },
  {
    name: 'systemd before 232 has no invocation IDs: another main process shows the restart',
    params: { name: 'x', state: 'restarted' },
    hosts: on(
      'x',
      { 'systemctl restart -- x': '' },
      ...[42, 42, 43].map(pid => ({ stdout: `LoadState=loaded\nActiveState=active\nExecMainPID=${pid}\n` })),
    ),
    expect: {
      changes: [{ what: 'x', before: 'active', after: 'restarted' }],
      runs: ['node001: systemctl restart -- x'],
      sleptMs: 1000,
    },
  },
  {
    name: 'a unit that runs etcd-backup is not guarded as etcd',
    params: { name: 'backup', state: 'stopped' },
    hosts: on(
      'backup',
      { 'systemctl stop -- backup': '' },
      shown('active', { exec: '/usr/bin/etcd-backup' }),
      shown('inactive'),
    ),
    expect: {
      changes: [{ what: 'backup', before: 'active', after: 'stopped' }],
      risks: [{ kind: 'unit', hosts: ['node001'] }],
      runs: ['node001: systemctl stop -- backup'],
    },
  },
  {
    name: 'restarting a stopped etcd is declared as a start',
    params: { name: 'etcd', state: 'restarted' },
    hosts: on(
      'etcd',
      { 'systemctl reset-failed -- etcd': '', 'systemctl restart -- etcd': '' },
      shown('failed'),
      shown('active', { invocation: 'b2' }),
    ),
    expect: {
      changes: [{ what: 'etcd', before: 'failed', after: 'restarted' }],
      risks: [{ kind: 'start', hosts: ['node001'] }],
      runs: ['node001: systemctl reset-failed -- etcd', 'node001: systemctl restart -- etcd'],
    },
  },
  {
    name: 'reloads a running unit',
    params: { name: 'x', state: 'reloaded' },
    hosts: on('x', { 'systemctl reload -- x': '' }, shown('active')),
    expect: {
      changes: [{ what: 'x', before: 'active', after: 'reloaded' }],
      runs: ['node001: systemctl reload -- x'],
    },
  },
  {
    name: 'fails with a journalctl hint if the unit does not start',
    params: { name: 'x', state: 'started' },
    hosts: on('x', { 'systemctl start -- x': { code: 1, stderr: 'Job for x.service failed\nSee …' } }, shown('failed')),
    expect: {
      changes: [{ what: 'x', before: 'failed', after: 'started' }],
      runs: ['node001: systemctl start -- x'],
      failure: { code: 'command-failed', message: /Job for x.service failed$/, hint: /journalctl -u x/ },
    },
  },
  {
    name: 'fails with not-settled if the unit stays inactive after its start',
    params: { name: 'x', state: 'started' },
    hosts: on('x', { 'systemctl start -- x': '' }, shown('inactive')),
    expect: {
      changes: [{ what: 'x', before: 'inactive', after: 'started' }],
      runs: ['node001: systemctl start -- x'],
      failure: { code: 'not-settled' },
    },
  },
  {
    name: 'a static unit cannot be disabled, and that is no error',
    params: { unit: 'x', enabled: 'no' },
    hosts: on('x', {}, shown('active', { file: 'static' })),
    expect: { changes: 'same', result: { enabled: true } },
  },
  {
    name: 'fails for a unit that does not exist',
    params: { name: 'x', state: 'stopped' },
    hosts: on('x', {}, { stdout: 'LoadState=not-found\nActiveState=inactive\n' }),
    expect: { failure: { code: 'task-failed', message: /there is no unit x on node001/ } },
  },
  {
    name: 'runs daemon-reload without a unit name',
    params: { 'daemon-reload': true },
    hosts: { node001: { answers: { 'systemctl daemon-reload': '' } } },
    expect: {
      changes: [{ what: 'unit files', after: 'reloaded' }],
      risks: [],
      runs: ['node001: systemctl daemon-reload'],
      result: { name: '' },
    },
  },
  {
    name: 'passes --user with `scope: user`',
    params: { name: 'x', scope: 'user', enabled: true, force: true },
    hosts: {
      node001: {
        answers: {
          [SHOW('x').replace('show', '--user show')]: {
            ...shown('inactive', { file: 'disabled' }),
            later: [shown('inactive')],
          },
          'systemctl --user enable --force -- x': '',
        },
      },
    },
    expect: {
      changes: [{ what: 'x: start at boot', before: 'disabled', after: 'enabled' }],
      runs: ['node001: systemctl --user enable --force -- x'],
    },
  },
  {
    name: 'lint rejects a state without a unit name',
    params: { state: 'started' },
    expect: { lint: [{ at: [], message: 'the task does not say which unit' }] },
  },
  {
    name: 'lint rejects a task without any action',
    params: {},
    expect: { lint: [{ at: [], message: 'the task does not say what to do with the unit' }] },
  },
];
