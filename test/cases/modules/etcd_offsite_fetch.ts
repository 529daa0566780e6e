import { LIST_COPIES } from '../../../src/host/scripts/snapshots.ts';
import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';

const LIST = `sh -c ${LIST_COPIES} sh offsite:etcd  *`;
const params = { snapshot: 'offsite:etcd', offsite_key: '/root/key', directory: '/backups' };
const [OLDER, NEWER] = ['etcd-etcd-20260101000000-node001', 'etcd-etcd-20260102000000-node002'];

const sideFile = (name: string, identity: string, revision = 9) =>
  `name=${name}.tar.gz.age\nidentity=${identity}\ncluster_id=7\nrevision=${revision}\n`;
const remoteWith = (sideFiles: string, more = {}) => ({
  headnode: {
    answers: { [LIST]: `70 ${OLDER}.tar.gz.age\n80 ${NEWER}.tar.gz.age\n== side files\n${sideFiles}`, ...more },
  },
});
const fetched = (name: string) => ({ [`test -f /backups/offsite/${name}`]: '' });

export const cases: readonly ModuleCase[] = [
  {
    name: 'an ordinary snapshot stays where it is',
    params: { ...params, snapshot: '/backups/etcd-node001-20260101000000' },
    expect: { repeat: 'safe', risks: [], runs: [], result: { path: '/backups/etcd-node001-20260101000000' } },
  },
  {
    name: 'a remote means its newest copy, which is fetched only once',
    params,
    hosts: remoteWith(sideFile(OLDER, 'a') + sideFile(NEWER, 'a'), fetched(NEWER)),
    expect: { runs: [], result: { path: `/backups/offsite/${NEWER}` } },
  },
  {
    name: 'chooses the newer copy if the cluster got its identity key between two copies',
    params,
    hosts: remoteWith(sideFile(OLDER, '') + sideFile(NEWER, 'a'), fetched(NEWER)),
    expect: { runs: [], result: { path: `/backups/offsite/${NEWER}` } },
  },
  {
    name: 'a copy without a side file may be incomplete, so it is not chosen',
    params,
    hosts: remoteWith(sideFile(OLDER, 'a'), fetched(OLDER)),
    expect: { runs: [], result: { path: `/backups/offsite/${OLDER}` } },
  },
  {
    name: 'the later copy of a cluster that has started empty is passed over',
    params,
    hosts: remoteWith(sideFile(OLDER, 'a', 5_000_000) + sideFile(NEWER, '', 240), fetched(OLDER)),
    expect: { runs: [], result: { path: `/backups/offsite/${OLDER}` } },
  },
  {
    name: 'a remote with copies of two clusters is ambiguous',
    params,
    hosts: remoteWith(sideFile(OLDER, 'a') + sideFile(NEWER, 'b')),
    expect: { failure: { code: 'task-failed', message: /several clusters/, hint: /--remote offsite:etcd/ } },
  },
];
