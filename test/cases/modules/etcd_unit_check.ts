import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { examinationStubs } from '../../support/examination-stubs.ts';

/** The beginning of a log of a member of the cluster eef6e88516650e5b. */
const WAL = Buffer.from(
  'BAAAAAAAAIQIBBAAAAAAACAAAAAAAAAACAEQ+MGu0gIaFgipxJGqjqiavL0BENuclLPRkLr77gEOAAAAAAAAggg=',
  'base64',
).toString('hex');
const DISTRIBUTION = '/lib/systemd/system/etcd.service';
const MASKED = ['LoadState=masked', 'ActiveState=inactive'];

const node = (found: Parameters<typeof examinationStubs>[0]) => ({
  node003: { answers: examinationStubs(found) },
});

const refused = (
  name: string,
  found: Parameters<typeof examinationStubs>[0],
  message: RegExp,
  hint: RegExp,
): ModuleCase => ({
  name,
  params: {},
  hosts: node(found),
  expect: { failure: { code: 'task-failed', message, hint } },
});

/** The stubs of a node that times out before it has read etcd's log. */
const answersOfBusyNode = Object.fromEntries(
  Object.entries(examinationStubs({})).map(([command, output]) => [
    command,
    output.replace(/^.*delivered-log[\s\S]*/m, ''),
  ]),
);

export const cases: readonly ModuleCase[] = [
  {
    name: 'a node that is too busy to deliver its log is named as that',
    params: {},
    hosts: { node003: { answers: answersOfBusyNode } },
    expect: { failure: { code: 'unknown-state', message: /did not deliver its log in time/, hint: /load/ } },
  },
  {
    name: 'returns the unit file and data directory of a stopped member',
    params: { cluster_id: 'eef6e88516650e5b' },
    hosts: node({ data: [`wal=${WAL}`] }),
    expect: { result: { masked: false, file: '/etc/systemd/system/etcd.service', data_dir: '/var/lib/etcd' } },
  },
  {
    name: 'reports a masked unit with the file behind the mask',
    params: {},
    hosts: node({ unit: [...MASKED, 'file=/usr/lib/systemd/system/etcd.service'], data: [`wal=${WAL}`] }),
    expect: { result: { masked: true, file: '/usr/lib/systemd/system/etcd.service' } },
  },
  {
    name: 'accepts a member without data',
    params: {},
    hosts: node({}),
    expect: { result: { masked: false } },
  },
  refused(
    "fails if a mask has replaced BCM's unit",
    { unit: [...MASKED, `file=${DISTRIBUTION}`], elsewhere: `/data/etcd=${WAL}` },
    /missing on node003.*\/lib\/systemd\/system\/etcd\.service would not find them/,
    /ssh node003 systemctl restart cmd/,
  ),
  refused(
    'fails if the unit is masked and there are no data',
    { unit: [...MASKED, `file=${DISTRIBUTION}`] },
    /^etcd on node003 is masked, and \/var\/lib\/etcd does not contain the data of a member$/,
    /quorate status/,
  ),
  refused(
    'fails if the unit is missing',
    { unit: ['LoadState=not-found'], data: [`wal=${WAL}`] },
    /is missing on node003/,
    /restart cmd/,
  ),
  refused(
    'fails if a drop-in sets another data directory',
    {
      unit: ['LoadState=loaded', 'file=/etc/systemd/system/etcd.service', 'drop-in=/run/a b.conf'],
      elsewhere: `/data/etcd=${WAL}`,
    },
    /its data are in \/data\/etcd, because of \/run\/a b\.conf$/,
    /^to disable that file: ssh node003 .*a b\.conf\.off.*daemon-reload/,
  ),
  refused(
    'fails if the data directory is not mounted',
    { data: ['unmounted=/var/lib/etcd'] },
    /because \/var\/lib\/etcd is not mounted$/,
    /^If mounting it fails.*: ssh node003 mount \/var\/lib\/etcd$/,
  ),
];
