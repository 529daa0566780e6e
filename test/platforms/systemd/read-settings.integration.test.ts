// Runs the script in a real shell, with real files and a real process. Only systemctl is a stub.
import { copyFile, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import {
  certificateForClients,
  describeShadowing,
  effectiveSettings,
  type HostSettings,
} from '../../../src/etcd/model/settings.ts';
import { READ_SETTINGS } from '../../../src/host/scripts/read-settings.ts';
import { parseSettings } from '../../../src/platforms/systemd/read-settings.ts';

let folder = '';
const at = (name: string): string => join(folder, name);
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-settings-'));
});
afterEach(() => rm(folder, { recursive: true }));

/** `loaded`: the properties that systemd shows. Units are looked for in `etc`, then in `lib`. */
async function read(loaded: readonly string[], files: Readonly<Record<string, string>> = {}): Promise<HostSettings> {
  const systemctl = `#!/bin/sh\ncase "$*" in *UnitPath*) echo UnitPath=${at('etc')} ${at('lib')} ;; *) cat ${at('loaded')} ;; esac\n`;
  for (const [name, text] of Object.entries({ ...files, loaded: loaded.join('\n'), 'bin/systemctl': systemctl })) {
    await mkdir(dirname(at(name)), { recursive: true });
    await writeFile(at(name), text, { mode: 0o755 });
  }
  const env = { PATH: `${at('bin')}:${process.env.PATH}` };
  const out = await execa('sh', ['-c', READ_SETTINGS, 'settings', 'etcd'], { env, stripFinalNewline: false });
  expect(out.stderr).toBe('');
  expect(out.stdout).not.toContain('hunter2');
  const settings = parseSettings(out.stdout);
  if (!settings) throw new Error(`cut off: ${out.stdout}`);
  return settings;
}

const stopped = (command: string, ...more: readonly string[]): readonly string[] => [
  'LoadState=loaded',
  'ActiveState=inactive',
  'MainPID=0',
  `ExecStart={ path=/bin/etcd ; argv[]=${command} ; ignore_errors=no ; start_time=[n/a] }`,
  ...more,
];

test('a host without an etcd unit is reported as missing it', async () => {
  const found = await read(['LoadState=not-found', 'ActiveState=inactive']);
  expect(found).toMatchObject({ unit: { load: 'missing', file: undefined }, nextStart: undefined });
});

test('flags are read in every spelling, and the last occurrence wins', async () => {
  const flags = '--name=a -name b --client-cert-auth --quota-backend-bytes -1 --data-dir=/my data --wal-dir /wal/';
  const unit = `[Service]\nExecStart=/bin/etcd \\\n# --name=c \\\n  ${flags.replace('--data-dir=/my data', '"$&"')}\n`;
  const { nextStart } = await read(stopped(`/bin/etcd ${flags}`), { 'lib/etcd.service': unit });
  expect(nextStart).toMatchObject({ program: '/bin/etcd', name: 'b', dataDir: '/my data', walDir: '/wal' });
  expect(nextStart?.values.get('client-cert-auth')).toEqual({
    value: 'true',
    form: 'flag',
    file: at('lib/etcd.service'),
  });
  expect(nextStart?.values.get('quota-backend-bytes')?.value).toBe('-1');
});

test('an environment file wins over Environment=, and the value of a flag is reported before both', async () => {
  const environment = 'Environment=ETCD_NAME=unit ETCD_DATA_DIR=/unit ETCD_WAL_DIR=/unit-wal';
  const { nextStart } = await read(
    stopped('/bin/etcd $OPTIONS', environment, `EnvironmentFiles=${at('conf/*.conf')} (ignore_errors=yes)`),
    {
      'lib/etcd.service': `[Service]\n${environment}\nEnvironmentFile=-${at('conf/*.conf')}\nExecStart=/bin/etcd $OPTIONS`,
      'conf/cm-etcd.conf': [
        '#ETCD_FORCE_NEW_CLUSTER=true',
        'ETCD_NAME=file',
        "ETCD_DATA_DIR='/file'",
        'ETCD_ROOT_PASSWORD=hunter2',
        'ETCD_CERT_FILE=',
        '== end',
        'OPTIONS="--name=flag \\\n --initial-advertise-peer-urls=https://a:1,https://b:2"',
      ].join('\n'),
    },
  );
  expect(Object.fromEntries(nextStart?.values ?? [])).toEqual({
    name: { value: 'flag', form: 'flag', file: at('conf/cm-etcd.conf') },
    'initial-advertise-peer-urls': { value: 'https://a:1,https://b:2', form: 'flag', file: at('conf/cm-etcd.conf') },
    'data-dir': { value: '/file', form: 'variable', file: at('conf/cm-etcd.conf') },
    'wal-dir': { value: '/unit-wal', form: 'variable', file: at('lib/etcd.service') },
  });
  expect(nextStart?.peerUrls).toEqual(['https://a:1', 'https://b:2']);
});

test.each([
  ['a flag', () => stopped(`/bin/etcd --name=ignored --wal-dir=/ignored --config-file ${at('etcd.yml')}`)],
  ['a variable', () => stopped('/bin/etcd --name=ignored', `Environment=ETCD_CONFIG_FILE=${at('etcd.yml')}`)],
])('a configuration file that %s names replaces everything else', async (_, loaded) => {
  const config = 'name: one\nforce-new-cluster: yes\nwal-dir:\n';
  // etcd ignores a setting for TLS outside of its two sections.
  const tls = 'peer-transport-security:\n  cert-file: /peer.pem\ncert-file: /ignored.pem\n';
  const { nextStart } = await read([...loaded(), 'WorkingDirectory=/srv'], { 'etcd.yml': config + tls });
  expect(nextStart).toMatchObject({
    name: 'one',
    dataDir: '/srv/one.etcd',
    walDir: '/srv/one.etcd/member/wal',
    peerCertificate: { cert: '/peer.pem' },
    serverCertificate: { cert: undefined },
  });
  expect(nextStart?.values.get('force-new-cluster')).toEqual({
    value: 'true',
    form: 'config-file',
    file: at('etcd.yml'),
  });
});

test('drop-ins apply in the order of their names, and may differ from what systemd has loaded', async () => {
  const { nextStart, afterReload } = await read(stopped('/bin/etcd', 'Environment=ETCD_FORCE_NEW_CLUSTER=true'), {
    'lib/etcd.service': '[Service]\nEnvironment=ETCD_DEBUG=1\nExecStart=/bin/etcd',
    'lib/etcd.service.d/10-reset.conf': '[Service]\nEnvironment=\nExecStart=\nExecStart=/bin/etcd --name=%H',
    'lib/etcd.service.d/20-data.conf': '[Service]\nEnvironment=ETCD_WAL_DIR=/hidden',
    'etc/etcd.service.d/20-data.conf': '[Service]\nEnvironment="ETCD_DATA_DIR=/new data"',
  });
  expect([...(nextStart?.values ?? [])]).toEqual([
    ['force-new-cluster', { value: 'true', form: 'variable', file: undefined }],
  ]);
  expect(Object.fromEntries(afterReload?.values ?? [])).toEqual({
    name: { value: hostname(), form: 'flag', file: at('lib/etcd.service.d/10-reset.conf') },
    'data-dir': { value: '/new data', form: 'variable', file: at('etc/etcd.service.d/20-data.conf') },
  });
});

test('an environment file is read as systemd reads it', async () => {
  const lines = ['ETCD_A=one,\\', 'two', 'ETCD_B="one,\\', "two\" 'three'", 'ETCD_C=a"b" \\$c  ', '; ETCD_D=no'];
  const { nextStart } = await read(stopped('/bin/etcd', `EnvironmentFiles=${at('env')} (ignore_errors=no)`), {
    env: lines.join('\n'),
  });
  expect([...(nextStart?.values ?? [])].map(([name, { value }]) => [name, value])).toEqual([
    ['a', 'one,two'],
    ['b', 'one,twothree'],
    ['c', 'a"b" $c'],
  ]);
});

test("UnsetEnvironment, systemd's own variables and the drop-ins of an alias are taken into account", async () => {
  const directives = [
    'Environment=ETCD_A=1 ETCD_B=1 ETCD_C=1',
    'UnsetEnvironment=ETCD_A ETCD_B=1 ETCD_C=2',
    'StateDirectory=etcd',
  ];
  const command = `/bin/etcd --data-dir=\${STATE_DIRECTORY}`;
  const found = await read(stopped(command, 'Names=etcd.service etcd2.service', ...directives), {
    'lib/etcd.service': ['[Service]', `ExecStart=${command}`, ...directives].join('\n'),
    'etc/etcd2.service.d/alias.conf': '[Service]\nEnvironment=ETCD_NAME=alias',
  });
  expect([...(found.nextStart?.values.keys() ?? [])]).toEqual(['c', 'data-dir']);
  expect([...(found.afterReload?.values.keys() ?? [])]).toEqual(['c', 'name', 'data-dir']);
  expect([found.nextStart?.dataDir, found.afterReload?.dataDir]).toEqual(['/var/lib/etcd', '/var/lib/etcd']);
  expect(found.files.map(({ path }) => path)).toContain(at('etc/etcd2.service.d/alias.conf'));
});

test.each([
  ['--name=a', 'ETCD_NAME=b', 'both --name and ETCD_NAME are set'],
  ['--name=a', 'ETCD_NAME=', 'both --name and ETCD_NAME are set'],
  ['--name=a', 'ETCD_DATA_DIR=/b', undefined],
  ['--name=a --config-file=/none.yml', 'ETCD_NAME=b', undefined],
])('the flags %s are checked for a conflict with the variable %s', async (flags, variable, why) => {
  const found = await read(stopped(`/bin/etcd ${flags}`, `Environment=${variable}`));
  expect(describeShadowing(found)?.split(',')[0]).toBe(why);
});

test.each([
  ['--peer-trusted-ca-file=/ca', '/peer'],
  ['--peer-trusted-ca-file=/ca --peer-client-cert-file=/peer-client', '/peer-client'],
  ['--peer-trusted-ca-file=/other --peer-client-cert-file=/peer-client', '/server'],
  ['--peer-trusted-ca-file=/other --client-cert-file=/client', '/client'],
])('with %s, etcdctl presents %s', async (flags, cert) => {
  const { nextStart } = await read(
    stopped(`/bin/etcd --trusted-ca-file=/ca --cert-file=/server --peer-cert-file=/peer ${flags}`),
  );
  expect(nextStart && certificateForClients(nextStart)).toMatchObject({ cert, authority: '/ca' });
});

test.each([
  ['#!/bin/bash\n/usr/bin/docker run \\\n  --net=host quay.io/coreos/etcd /usr/local/bin/etcd "$@"', true],
  ['#!/bin/sh\n# not with docker run any more\nexec /opt/etcd "$@"', false],
])('the program %j is checked for being a container launcher', async (script, isContainer) => {
  const start = `ExecStart={ path=${at('etcd')} ; argv[]=${at('etcd')} ; ignore_errors=no }`;
  const found = await read(['LoadState=loaded', start], { etcd: script });
  expect(found.containerLauncher).toBe(isContainer ? at('etcd') : undefined);
});

test('the settings of a masked unit that starts etcd through a shell are read', async () => {
  await mkdir(at('etc'));
  await symlink('/dev/null', at('etc/etcd.service'));
  const start = 'ExecStart=/bin/bash -c "GOMAXPROCS=$(nproc) /usr/bin/etcd --name=\\"$' + '{NAME}\\""';
  const found = await read(['LoadState=masked', 'ActiveState=inactive'], {
    'lib/etcd.service': `[Service]\nEnvironmentFile=-${at('default/%p')}\n${start}`,
    'default/etcd': 'NAME=one',
  });
  expect(found).toMatchObject({
    unit: { load: 'masked', file: at('lib/etcd.service') },
    nextStart: { program: '/usr/bin/etcd', name: 'one' },
  });
});

test('a running etcd keeps the settings with which it was started', async () => {
  await copyFile('/bin/sh', at('etcd'));
  const etcd = execa(at('etcd'), ['-c', 'echo started; read line', '--name=old'], {
    env: { ETCD_DATA_DIR: 'data' },
    cwd: folder,
    reject: false,
  });
  await new Promise(resolve => etcd.stdout.once('data', resolve));
  const found = await read([`MainPID=${etcd.pid}`, ...stopped('/bin/etcd --name=new').toSpliced(2, 1)]).finally(() =>
    etcd.kill(),
  );
  expect(effectiveSettings(found)).toMatchObject({ name: 'old', dataDir: at('data') });
  expect(found.nextStart?.name).toBe('new');
});

/** Reads the settings while a program called etcd runs with each list of flags. `loaded` gets their process IDs. */
async function readWhileRunning(
  flags: readonly (readonly string[])[],
  loaded: (pids: readonly (number | undefined)[]) => readonly string[],
): Promise<HostSettings> {
  await copyFile('/bin/sh', at('etcd'));
  const processes = flags.map(own => execa(at('etcd'), ['-c', 'echo started; read line', ...own], { reject: false }));
  await Promise.all(processes.map(({ stdout }) => new Promise(resolve => stdout.once('data', resolve))));
  try {
    return await read(loaded(processes.map(({ pid }) => pid)));
  } finally {
    for (const running of processes) running.kill();
  }
}

/** Other tests may run an etcd on this machine at the same time. */
const otherNames = ({ others }: HostSettings): readonly string[] =>
  others.filter(({ dataDir }) => dataDir.startsWith(folder)).map(({ name }) => name);

const member = (name: string): readonly string[] => [`--name=${name}`, `--data-dir=${at(name)}`];

test('a second etcd of the host is not taken for the stopped member', async () => {
  const found = await readWhileRunning([member('events')], () => stopped(`/bin/etcd ${member('main').join(' ')}`));
  expect(found.running).toBeUndefined();
  expect(effectiveSettings(found)?.name).toBe('main');
  expect(otherNames(found)).toEqual(['events']);
});

test("the unit's process is the member, whichever was started first", async () => {
  const found = await readWhileRunning([member('events'), member('main')], ([, pid]) => [
    `MainPID=${pid}`,
    ...stopped('/bin/etcd').toSpliced(2, 1),
  ]);
  expect(found.running?.name).toBe('main');
  expect(otherNames(found)).toEqual(['events']);
});

test("an etcd that was started by hand with the unit's data directory is the member", async () => {
  const found = await readWhileRunning([member('events'), member('main')], () =>
    stopped(`/bin/etcd --data-dir=${at('main')}`),
  );
  expect(found.running?.name).toBe('main');
  expect(otherNames(found)).toEqual(['events']);
});

test('without a unit, the etcd on the usual port is the member', () => {
  const printed = (pid: number, port: number): string =>
    `== arguments ${pid}\n|etcd\n|--name=on-${port}\n== environment \n|ETCD_ADVERTISE_CLIENT_URLS=http://a:${port}\n`;
  const found = parseSettings(`== loaded \n|LoadState=not-found\n${printed(1, 2383)}${printed(2, 2379)}== end\n`);
  expect(found).toMatchObject({ running: { name: 'on-2379' }, others: [{ name: 'on-2383' }] });
});

test('output that is cut off is not taken for a host without etcd', () => {
  expect(parseSettings('== loaded\n|LoadState=loaded\n')).toBeUndefined();
});
