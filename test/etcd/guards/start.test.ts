import { expect, test } from 'vitest';
import type { Risk } from '../../../src/core/guard.ts';
import { startRefusals } from '../../../src/etcd/guards/start.ts';
import type { ScriptedHost } from '../../../src/sdk/testing/module-case.ts';
import { scriptedHost } from '../../../src/sdk/testing/scripted-host.ts';
import {
  dataCommand,
  dataPrinted,
  type EtcdOnHost,
  SETTINGS_COMMAND,
  settingsPrinted,
  UNIT_FILE,
} from '../../support/settings-printed.ts';

const ALL = '--initial-cluster=one=https://10.141.0.1:2380,three=https://10.141.0.3:2380';
const ALONE = ['--data-dir=/data', '--initial-cluster=three=https://10.141.0.3:2380'];

const start: Risk = { kind: 'start', hosts: ['node003'] };
const restart = { kind: 'service', effect: 'restart', hosts: ['node003'], together: false, access: {} } as const;
const byBcm = (...options: string[]) => ({ roleOptions: { node003: options } });
const newRole = { kind: 'configuration', overlay: 'kube-default-etcd', starts: ['node003'] } as const;

function host(etcd: EtcdOnHost, hasData = true): ScriptedHost {
  const data = dataPrinted(hasData ? { memberId: 'a1', clusterId: 'c1' } : undefined);
  const directories = ['/data', '/default.etcd', '/var/lib/etcd'];
  const answers = directories.map(directory => [dataCommand(directory), data]);
  return { answers: { [SETTINGS_COMMAND]: settingsPrinted(etcd), ...Object.fromEntries(answers) } };
}
const inDropIn = (value: string) => host({ flags: [ALL], variables: [`ETCD_FORCE_NEW_CLUSTER=${value}`] });
const inUnit = host({ flags: [ALL, '--force-new-cluster'] });

async function refusalsOn(
  risk: Risk,
  node003: ScriptedHost,
  node001 = host({ flags: [ALL, '--initial-advertise-peer-urls=https://10.141.0.1:2380'] }),
) {
  const scene = {
    name: '',
    params: {},
    hosts: { node001, node003 },
    groups: { etcd: ['node001', 'node003'] },
    expect: {},
  };
  return await startRefusals({ risk }, { probe: scriptedHost(scene).host });
}

test.each<[string, Risk, ScriptedHost, string]>([
  ['a start', start, inDropIn('true'), `ETCD_FORCE_NEW_CLUSTER in ${UNIT_FILE}.d/recovery.conf`],
  ['a restart', restart, inUnit, `--force-new-cluster in ${UNIT_FILE}`],
  ['a start on hosts that are not named', { ...start, hosts: [], anyHost: true }, inDropIn('1'), 'recovery.conf'],
  ['a new role, because BCM leaves drop-ins alone', { ...newRole, ...byBcm() }, inDropIn('true'), 'recovery.conf'],
  ['a role with the option', { ...newRole, ...byBcm('--force-new-cluster') }, host({}), 'its role has the option'],
  ['a member that would begin alone and with nothing', start, host({ flags: ALONE }, false), 'has data on node001'],
  ['a member without data whose settings name the others', start, host({ flags: [ALL] }, false), 'has data on node001'],
])('the guard against bootstrapping a new cluster refuses: %s', async (_, risk, node003, cause) => {
  expect(await refusalsOn(risk, node003)).toEqual([
    {
      name: 'new-cluster',
      reason: expect.stringContaining(cause),
      note: expect.stringMatching(/--allow new-cluster$/),
      choices: expect.any(Array),
    },
  ]);
});

test.each<[string, Risk, ScriptedHost, ScriptedHost?]>([
  ['the setting is false', start, inDropIn('false')],
  ['a stop', { ...restart, effect: 'stop' }, inUnit],
  ['a defragmentation', { ...restart, keepsProcess: true }, inUnit],
  ['the option is taken out of the role', { ...restart, ...byBcm() }, inUnit],
  ['a member that has its data', start, host({ flags: ALONE })],
  ['the first start of a new installation', start, host({ flags: ALONE }, false), host({}, false)],
  ['a member without data that joins', start, host({ flags: [ALL, '--initial-cluster-state=existing'] }, false)],
])('the guard against bootstrapping a new cluster permits: %s', async (_, risk, node003, node001) => {
  expect(await refusalsOn(risk, node003, node001)).toEqual([]);
});

test('the guard against bootstrapping a new cluster does not treat unreadable settings as harmless', async () => {
  expect(await refusalsOn(start, { answers: { [SETTINGS_COMMAND]: { code: 127 } } })).toMatchObject([
    { name: 'unseen' },
  ]);
});

test.each([
  ['the unit that BCM replaces', { flags: ['--data-dir=/data'] }, []],
  ['a drop-in, which stays', { flags: [], variables: ['ETCD_DATA_DIR=/data'] }, ['new-cluster']],
])(
  'the start guard judges the data directory that will be in effect, if an empty one is named by %s',
  async (_, etcd, refusals) => {
    const restored = { [dataCommand('/var/lib/etcd')]: dataPrinted({ memberId: 'a3', clusterId: 'c1' }) };
    const hosts = {
      node001: host({ flags: [ALL, '--initial-advertise-peer-urls=https://10.141.0.1:2380'] }),
      node003: { answers: { ...host(etcd, false).answers, ...restored } },
    };
    const scene = scriptedHost({ name: '', params: {}, hosts, groups: { etcd: Object.keys(hosts) }, expect: {} });
    const dataPathsOn = async () => ({ dataDir: '/var/lib/etcd', walDir: '/var/lib/etcd/member/wal' });
    const found = await startRefusals({ risk: { ...newRole, ...byBcm() } }, { probe: { ...scene.host, dataPathsOn } });
    expect(found.map(({ name }) => name)).toEqual(refusals);
  },
);
