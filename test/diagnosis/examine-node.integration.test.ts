// The script that examines a node, in a real shell, with stubs for systemd and its journal.
import { chmod, mkdir, mkdtemp, readdir, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { certificateFault } from '../../src/facts/certificate.ts';
import type { NodeReport } from '../../src/facts/host/node-report.ts';
import { examinedPaths, readNodeReport } from '../../src/facts/host/read-node-report.ts';
import { EXAMINE_NODE } from '../../src/host/scripts/examine-node.ts';
import { READ_SETTINGS } from '../../src/host/scripts/read-settings.ts';
import { parseSettings } from '../../src/platforms/systemd/read-settings.ts';

const ADDRESS = '10.141.0.3';
/** The beginning of a log that etcd 3.4.23 wrote: a member bd786940e5446229 of the cluster eef6e88516650e5b. */
const WAL = 'BAAAAAAAAIQIBBAAAAAAACAAAAAAAAAACAEQ+MGu0gIaFgipxJGqjqiavL0BENuclLPRkLr77gEOAAAAAAAAggg=';

const folder = await mkdtemp(join(tmpdir(), 'quorate-examine-'));
const at = (name: string): string => join(folder, name);

beforeAll(async () => {
  await mkdir(at('bin'));
  await mkdir(at('data/member/wal'), { recursive: true });
  await writeFile(at('data/member/wal/0000000000000000-0000000000000000.wal'), Buffer.from(WAL, 'base64'));
  // Like systemd 219.
  const journal = `case "$*" in *short-unix* | *--grep*) exit 1 ;; esac
case "$*" in *--unit=a.mount*) exec cat ${at('journal')} ;; esac
case "$*" in --unit*--lines=????) for last; do :; done; tail -n "\${last#*=}" ${at('journal')} ;; esac
date -u '+%b %d %T.000000 node003 systemd[1]: Starting etcd...'`;
  await writeFile(at('journal'), '');
  await writeFile(at('bin/journalctl'), `#!/bin/sh\n${journal}\n`, { mode: 0o755 });
  const make = `
new='-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes'
openssl req -x509 $new -days 900 -keyout ca.key -out ca.pem -subj "/CN=etcd CA"
openssl req -x509 $new -days 900 -keyout wrong.key -out wrong.pem -subj "/CN=wrong"
for name in good other-address; do
  address=${ADDRESS}; [ $name = good ] || address=10.0.0.9
  echo "subjectAltName=IP:$address,DNS:node003" >extension
  openssl req -new $new -keyout $name.key -subj "/CN=node003" |
    openssl x509 -req -CA ca.pem -CAkey ca.key -days 900 -out $name.pem -set_serial 1 -extfile extension
done`;
  await execa('sh', ['-ec', make], { cwd: folder });
});
afterAll(() => rm(folder, { recursive: true }));

async function examine(options: readonly string[]): Promise<NodeReport | undefined> {
  const argv = `argv[]=/cm/etcd ${options.join(' ')} ; ignore_errors=no`;
  return await examineUnit(`LoadState=loaded\nActiveState=active\nExecStart={ path=/cm/etcd ; ${argv} ; status=0/0 }`);
}

/** `unit` is the output of systemctl. The first unit folder has a mask, and the second has etcd's unit file. */
async function examineUnit(unit: string): Promise<NodeReport | undefined> {
  const answers = `case "$*" in
  *UnitPath*) echo UnitPath=${at('masks')} ${at('units')} ;;
  *Id,ActiveState*) printf 'Id=a.mount\\nActiveState=failed\\n\\nId=b.target\\nActiveState=active\\n' ;;
  *) cat <<'END'\n${unit}\nEND\n;;\nesac`;
  await writeFile(at('bin/systemctl'), `#!/bin/sh\n${answers}\n`, { mode: 0o755 });
  const options = { env: { PATH: `${at('bin')}:${process.env.PATH}` }, stripFinalNewline: false };
  const settings = parseSettings((await execa('sh', ['-c', READ_SETTINGS, 'settings', 'etcd'], options)).stdout);
  if (!settings) return undefined;
  const { stdout } = await execa('sh', ['-c', EXAMINE_NODE, 'examine', ...examinedPaths(settings)], options);
  return readNodeReport(stdout, settings)?.report;
}

const certificateOptions = (certificate: string, key = certificate): readonly string[] => [
  `--cert-file=${at(`${certificate}.pem`)}`,
  `--key-file=${at(`${key}.key`)}`,
  '--client-cert-auth',
  '--trusted-ca-file',
  at('ca.pem'),
];

test('examining a node reports its settings, data and disk, and changes nothing', async () => {
  const before = await readdir(folder, { recursive: true });
  const report = await examine(['--name=node003', `--data-dir=${at('data')}`, '--quota-backend-bytes', '16777216']);
  expect(report).toMatchObject({
    unit: { exists: true, state: 'active' },
    recentStarts: 1,
    data: {
      directory: at('data'),
      exists: true,
      writable: true,
      owner: { memberId: 'bd786940e5446229', clusterId: 'eef6e88516650e5b' },
    },
  });
  expect(report?.settings.get('quota-backend-bytes')).toBe('16777216');
  expect(report?.disk.freeBytes).toBeGreaterThan(0);
  expect(report).toHaveProperty('certificate', undefined);
  expect((await readdir(folder, { recursive: true })).length).toBe(before.length + 1);
});

/** As BCM writes it, over several lines. */
const unitFile = (directory: string): string =>
  `[Service]\nExecStart=/cm/etcd \\\n  --name=node003 \\\n  "--data-dir=${directory}" \\\n  --quota-backend-bytes=7\n`;

test('the unit file, settings and data behind a masked unit are still read', async () => {
  await mkdir(at('masks'));
  await mkdir(at('units'));
  await symlink('/dev/null', at('masks/etcd.service'));
  await writeFile(at('units/etcd.service'), unitFile(at('data')));
  const report = await examineUnit('LoadState=masked\nActiveState=inactive\nRequires=a.mount b.target');
  expect(report).toMatchObject({
    unit: { exists: true, masked: true, file: at('units/etcd.service'), failedNeeds: ['a.mount'] },
    data: { directory: at('data'), owner: { memberId: 'bd786940e5446229' } },
  });
  expect(report?.settings.get('quota-backend-bytes')).toBe('7');
});

test('a running unit that conflicts with etcd is found, whichever of the two declares it', async () => {
  for (const property of ['Conflicts', 'ConflictedBy']) {
    const report = await examineUnit(`LoadState=loaded\nActiveState=inactive\n${property}=a.mount b.target`);
    expect(report?.unit).toMatchObject({ rivals: ['b.target'], failedNeeds: [] });
  }
});

test.each([
  ['last two errors', ['mount[6]: cannot open a', 'mount[6]: failed', 'mount[6]: bye'], ['cannot open a', 'failed']],
  [
    'last line, if it has no word for an error',
    ['mount[6]: begin', 'mount[6]: mkdir a: file exists'],
    ['mkdir a: file exists'],
  ],
])('a failed unit that etcd needs is quoted with its %s', async (_, logged, quoted) => {
  const lines = ['mount[5]: an old error', ...logged, 'systemd[1]: a.mount: Mount process exited, status=1'];
  await writeFile(at('journal'), lines.map(line => `Dec 17 02:00:00 node003 ${line}\n`).join(''));
  const report = await examineUnit('LoadState=loaded\nActiveState=inactive\nRequires=a.mount');
  await writeFile(at('journal'), '');
  expect(report?.unit.errorsOfNeeds).toEqual(quoted.map(line => `a.mount logs: ${line}`));
});

test('a long error keeps its end, where Go puts the cause', async () => {
  const error = `error validating peerURLs {${'Members:[] '.repeat(200)}}: member count is unequal`;
  const time = new Date(Date.now() + 60_000).toUTCString().replace(/^\w+, (\d+) (\w+) \d+ (\S+).*/, '$2 $1 $3.000000');
  await writeFile(at('journal'), `${time} node003 etcd[12]: ${error}\n`);
  const report = await examineUnit('LoadState=loaded\nActiveState=failed');
  await writeFile(at('journal'), '');
  expect(report?.lastWords).toMatch(/^error validating peerURLs .* … .*: member count is unequal$/);
});

test('if a drop-in sets another data directory, the data in the former one are found', async () => {
  await writeFile(at('units/data.conf'), `[Service]\nEnvironment=ETCD_DATA_DIR=${at('new')}\n`);
  await writeFile(at('units/limits.conf'), '[Service]\nLimitNOFILE=9\n');
  const report = await examineUnit(
    [
      'LoadState=loaded\nActiveState=failed',
      `FragmentPath=${at('units/etcd.service')}`,
      `DropInPaths=${at('units/limits.conf')} ${at('units/data.conf')}`,
      `ExecStart={ path=/cm/etcd ; argv[]=/cm/etcd --data-dir=${at('new')} ; ignore_errors=no }`,
    ].join('\n'),
  );
  expect(report?.unit.dropIns).toEqual([at('units/data.conf')]);
  expect(report?.traits.get(`drop-in:${at('units/limits.conf')}`)).toBe('LimitNOFILE=9');
  expect(report?.traits.get(`drop-in:${at('units/data.conf')}`)).toBe('Environment=ETCD_DATA_DIR');
  expect(report?.changedMs).toBeCloseTo((await stat(at('units/limits.conf'))).ctimeMs, -1);
  expect(report?.data.directory).toBe(at('new'));
  expect(report?.data.elsewhere.get(at('data'))).toMatchObject({ memberId: 'bd786940e5446229' });
});

test('a missing data directory is reported as missing, with the size of its disk', async () => {
  const report = await examine([`--data-dir=${at('none/of/it')}`]);
  expect(report?.data).toEqual({
    directory: at('none/of/it'),
    exists: false,
    writable: true,
    elsewhere: new Map(),
    writtenMs: 0,
    isFounder: false,
  });
  expect(report?.disk.sizeBytes).toBeGreaterThan(0);
});

test.each([
  ['good', certificateOptions('good'), undefined],
  ['of another authority', certificateOptions('wrong'), 'was issued by CN=wrong, not by CN=etcd CA'],
  ['for another address', certificateOptions('other-address'), `is for 10.0.0.9, node003, not for ${ADDRESS}`],
  ["with another one's key", certificateOptions('good', 'wrong'), 'does not match its private key'],
  ['without a key', certificateOptions('good', 'none'), 'has no private key: its file is missing, empty or cut off'],
])("the node's certificate is read and checked: %s", async (_, options, fault) => {
  const report = await examine(options);
  expect(report?.certificate && certificateFault(report.certificate, [ADDRESS], Date.now())).toBe(fault);
});

test('a missing certificate is reported as null', async () => {
  expect((await examine(certificateOptions('none')))?.certificate).toBeNull();
});

test('the peer certificate is reported separately only if it is another file', async () => {
  const ofPeers = (name: string) => certificateOptions(name).map(word => word.replace(/^--/, '--peer-'));
  expect(await examine([...certificateOptions('good'), ...ofPeers('good')])).toHaveProperty(
    'peerCertificate',
    undefined,
  );
  expect(await examine([...certificateOptions('good'), ...ofPeers('wrong')])).toMatchObject({
    certificate: { file: at('good.pem'), authorityFile: at('ca.pem'), authorityValidToMs: expect.any(Number) },
    peerCertificate: { file: at('wrong.pem'), wanted: 'CN=etcd CA' },
  });
});

test("the node report has the unit's directives for comparison, without values that may be secret", async () => {
  await writeFile(
    at('units/etcd.service'),
    `${unitFile(at('data'))}WorkingDirectory=/srv\nExecStartPre=/bin/login hush\nEnvironment=A=hush\n`,
  );
  const traits = Object.fromEntries((await examine([]))?.traits ?? []);
  expect(traits).toMatchObject({ WorkingDirectory: '/srv', ExecStartPre: '/bin/login' });
  expect(JSON.stringify(traits)).not.toContain('hush');
});

test('the node report has the reason for a crash, despite the stack traces in the log', async () => {
  const time = (await execa('date', ['-u', '-d', '-1min', '+%b %d %T.000000 node003'], { env: { LC_ALL: 'C' } }))
    .stdout;
  const stack = [
    'goroutine 7 [select]:',
    'net/http.(*persistConn).writeLoop(0xc0001c1b00)',
    '\tnet/http/transport.go:2392 +0xf5',
  ];
  const lines = [
    'etcd[9]: ready to serve client requests',
    'etcd[9]: fatal error: out of memory',
    ...Array.from({ length: 700 }, () => stack.map(line => `etcd[9]: ${line}`)).flat(),
    "systemd[1]: etcd.service: Failed with result 'exit-code'.",
  ];
  await writeFile(at('journal'), lines.map(line => `${time} ${line}\n`).join(''));
  onTestFinished(() => writeFile(at('journal'), ''));
  expect(await examine([])).toMatchObject({ lastFailure: 'fatal error: out of memory', recentInterruptions: 1 });
});

test('a database that a restore wrote one folder too deep is found', async () => {
  const db = at('nested/new.etcd/member/snap/db');
  await mkdir(at('nested/new.etcd/member/snap'), { recursive: true });
  await writeFile(db, '');
  const report = await examine([`--data-dir=${at('nested')}`]);
  expect([...report.nearbyDatabases.keys()]).toEqual([db]);
});

test('the node report describes the paths that an error of etcd mentions', async () => {
  await mkdir(at('private/logs'), { recursive: true });
  await chmod(at('private'), 0o700);
  await symlink(at('nowhere'), at('link'));
  const errors = [at('private/logs/etcd.log'), at('link')].map(path => `open ${path}: permission denied`);
  await writeFile(at('journal'), errors.map(error => `Jan 01 00:00:00.000000 node003 etcd[12]: ${error}\n`).join(''));
  const start = `ExecStart={ path=/cm/etcd ; argv[]=/cm/etcd --data-dir=${at('none')} ; ignore_errors=no }`;
  const report = await examineUnit(`LoadState=loaded\nActiveState=failed\n${start}`);
  await writeFile(at('journal'), '');
  expect(report?.namedPaths.get(at('private/logs/etcd.log'))).toMatch(
    /^does not exist; \S+logs is a directory .*, below \S+private, a directory .* mode 700$/,
  );
  expect(report?.namedPaths.get(at('link'))).toContain(`is a link to ${at('nowhere')}, which is missing`);
});

test('if a program hangs, the facts collected before it are kept', async () => {
  await writeFile(at('bin/openssl'), '#!/bin/sh\nexec sleep 60\n', { mode: 0o755 });
  onTestFinished(() => rm(at('bin/openssl')));
  const report = await examine([`--data-dir=${at('data')}`, ...certificateOptions('good')]);
  expect(report?.data.owner?.memberId).toBe('bd786940e5446229');
  expect(report?.certificate).toBeUndefined();
});
