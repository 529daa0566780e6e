import { PATTERN_MATCHES } from '../../../src/host/read-command.ts';
import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { AUTHORITY, EXPIRED, MEMBER } from '../../support/certificates.ts';
import { SETTINGS_COMMAND, settingsPrinted } from '../../support/settings-printed.ts';

const DIRECTORY = '/var/lib/etcd';
const roomFor = (path: string) => `df --output=avail --block-size=1M -- ${path}`;
const room = (mb: number) => ({ [roomFor(DIRECTORY)]: `Avail\n${mb}\n` });
const program = (path: string, code: number) => ({ [`sh -c ${PATTERN_MATCHES} sh ${path}`]: { code } });
const installed = program('/cm/local/apps/etcd/current/bin/etcd', 0);
const unit = (state: string) => ({
  [SETTINGS_COMMAND]: settingsPrinted({
    state,
    flags: ['--peer-cert-file=/etc/member.pem'],
    variables: ['ETCD_PEER_TRUSTED_CA_FILE=/etc/ca.pem'],
  }),
});
const data = (there: boolean): Record<string, Answer> =>
  Object.fromEntries(['wal', 'snap/db'].map(part => [`test -s ${DIRECTORY}/member/${part}`, { code: there ? 0 : 1 }]));
const log = (text: string) => ({ 'journalctl --unit=etcd --output=cat --lines=1500 --no-pager': text });

const params = { peer_url: 'https://10.141.0.4:2380' };
const nowMs = Date.UTC(2030, 0, 1);

/** A node whose etcd is in this state and would be started with this certificate. */
function node(state: string, answers: Readonly<Record<string, string | Answer>>, member = MEMBER) {
  return {
    node004: {
      answers: { ...room(4000), ...installed, ...unit(state), ...answers },
      files: { '/etc/member.pem': member, '/etc/ca.pem': AUTHORITY },
    },
  };
}

const refused = (name: string, member: string, message: RegExp, more: Partial<ModuleCase> = {}): ModuleCase => ({
  ...{ name, params, nowMs, hosts: node('failed', {}, member), ...more },
  expect: {
    failure: { code: 'task-failed', message, hint: /^to renew it: quorate run renew-certificate -e node=node004$/ },
  },
});

export const cases: readonly ModuleCase[] = [
  {
    name: 'accepts a new node whose data directory does not exist yet',
    params: { ...params, data_dir: '/data/etcd' },
    hosts: {
      node004: {
        answers: {
          [roomFor('/data/etcd')]: { code: 1 },
          [roomFor('/data')]: 'Avail\n4000\n',
          [SETTINGS_COMMAND]: settingsPrinted({}),
          ...installed,
          'test -s /data/etcd/member/wal': { code: 1 },
        },
      },
    },
    expect: { result: { state: 'inactive', free_mb: 4000, startable: false } },
  },
  {
    name: 'fails on a node without the package cm-etcd',
    params,
    hosts: node('inactive', {
      ...program('/cm/local/apps/etcd/current/bin/etcd', 1),
      ...program('/cm/local/apps/etcd/*/bin/etcd', 1),
      ...program('/cm/local/apps/etcd/bin/etcd', 1),
      [SETTINGS_COMMAND]: settingsPrinted({}),
    }),
    expect: {
      failure: { code: 'task-failed', message: /node004 lacks the package cm-etcd/, hint: /imageupdate -w -n node004/ },
    },
  },
  {
    name: 'fails if the client certificate has expired',
    ...{ params, nowMs },
    hosts: node(
      'failed',
      { [SETTINGS_COMMAND]: settingsPrinted({ state: 'failed', flags: ['--cert-file=/etc/member.pem'] }) },
      EXPIRED,
    ),
    expect: { failure: { code: 'task-failed', message: /expired/ } },
  },
  {
    name: 'a member that was stopped cleanly is startable',
    ...{ params, nowMs, hosts: node('inactive', { ...data(true), ...log('received signal; shutting down\n') }) },
    expect: { result: { state: 'inactive', startable: true } },
  },
  {
    name: 'a stopped member is startable although it has logged a cluster ID mismatch',
    ...{ params, nowMs },
    hosts: node('inactive', { ...data(true), ...log('request cluster ID mismatch\nreceived signal; shutting down\n') }),
    expect: { result: { startable: true } },
  },
  {
    name: 'a member whose etcd is just creating its data is not startable',
    ...{ params, nowMs },
    hosts: node('inactive', {
      [SETTINGS_COMMAND]: {
        stdout: unit('inactive')[SETTINGS_COMMAND],
        later: [{ stdout: unit('activating')[SETTINGS_COMMAND] }],
      },
      ...data(true),
      ...log(''),
    }),
    expect: { result: { startable: false } },
  },
  {
    name: 'a member that failed on a full disk is startable once there is room',
    ...{ params, nowMs, hosts: node('failed', { ...data(true), ...log('write: no space left on device\n') }) },
    expect: { result: { startable: true } },
  },
  {
    name: 'a member that failed for an unknown reason is not startable',
    ...{ params, nowMs, hosts: node('failed', { ...data(true), ...log('exit status 1\n') }) },
    expect: { result: { startable: false } },
  },
  {
    name: 'a member with a damaged log is not startable',
    ...{ params, nowMs, hosts: node('failed', { ...data(true), ...log('panic: wal: crc mismatch\n') }) },
    expect: { result: { state: 'failed', startable: false } },
  },
  {
    name: 'a member is startable if its log was damaged only before its last start',
    ...{ params, nowMs },
    hosts: node('inactive', {
      ...data(true),
      ...log('panic: wal: crc mismatch\nStarting etcd.service...\nreceived signal; shutting down\n'),
    }),
    expect: { result: { startable: true } },
  },
  {
    name: 'fails if the disk has too little room for the database',
    params: { ...params, db_size: 100 * 2 ** 20 },
    hosts: { node004: { answers: room(60) } },
    expect: {
      failure: {
        code: 'task-failed',
        message: /^node004 has 60 MB free for \/var\/lib\/etcd, but needs 328 MB$/,
        hint: /df -h/,
      },
    },
  },
  {
    ...refused('of another etcd cluster, the command that helps names it', EXPIRED, /expired on 20/),
    params: { ...params, etcd_cluster: 'second' },
    expect: {
      failure: {
        code: 'task-failed',
        message: /expired on 20/,
        hint: /renew-certificate -e node=node004 -e etcd_cluster=second$/,
      },
    },
  },
  {
    name: 'fails if the node has a certificate from another etcd cluster',
    ...{ params, nowMs, hosts: { node004: { ...node('failed', {}).node004, files: { '/etc/member.pem': MEMBER } } } },
    expect: {
      failure: {
        code: 'task-failed',
        message: /is from another etcd cluster: \/etc\/ca\.pem does not exist$/,
        hint: /ssh node004 mv --backup=numbered \/etc\/member\.pem \/etc\/member\.pem\.old$/,
      },
    },
  },
  refused('fails for an expired certificate', EXPIRED, /expired on 20/),
  refused(
    'fails for a certificate that cannot be parsed',
    EXPIRED.replace(/[A-Za-z]{9}/, 'AAAAAAAAA'),
    /cannot be read$/,
  ),
  refused('fails for a certificate of another node', MEMBER, /not for 10\.141\.0\.5$/, {
    params: { peer_url: 'https://10.141.0.5:2380' },
  }),
  refused(
    'fails if the CA certificate is used as that of the member',
    AUTHORITY,
    /has no subject alternative names, so it is not valid for 10\.141\.0\.4$/,
  ),
];
