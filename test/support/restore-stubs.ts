// A host on which the member node001 is restored, for the cases of the modules that do it.
import { SNAPSHOT_SUMS } from '../../src/host/read-command.ts';
import { PUT_IN_PLACE } from '../../src/host/scripts/move-data.ts';
import type { Answer, ModuleCase, ScriptedHost } from '../../src/sdk/testing/module-case.ts';
import { fileStateStub } from './database-stubs.ts';
import { environmentStubs } from './etcd-stubs.ts';
import { SETTINGS_COMMAND, settingsPrinted } from './settings-printed.ts';

export const SPOOL = '/var/lib/etcd';
export const FRESH = `${SPOOL}/.quorate-restore`;
export const WAL_DIR = '/var/lib/etcd-wal';
export const SEGMENT = '0000000000000000-0000000000000000.wal';
export const snapshot = '/cm/shared/backup/etcd/etcd-node001-20260401083000';
export const SHA = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';
export const members = [
  'node001=https://10.141.0.1:2380',
  'node002=https://10.141.0.2:2380',
  'node003=https://10.141.0.3:2380',
];
// As etcdctl 3.4.23 gave them for this token.
export const MEMBER = 'b1c031907e1e9f7b';
export const CLUSTER = '695248fe16fca988';
export const params = { snapshot, name: 'node001', members, token: 'kube-default-restored-1' };

/** A log of this member and cluster, up to an entry. */
export function log(memberId: string, clusterId: string, lastIndex: number): Uint8Array {
  const varint = (n: bigint): number[] => (n < 128n ? [Number(n)] : [Number(n & 127n) | 128, ...varint(n >> 7n)]);
  const record = (type: number, data: readonly number[]): number[] => {
    const body = [8, type, 16, 0, 26, data.length, ...data];
    return [body.length, 0, 0, 0, 0, 0, 0, 0, ...body];
  };
  return Uint8Array.from([
    ...record(1, [8, ...varint(BigInt(`0x${memberId}`)), 16, ...varint(BigInt(`0x${clusterId}`))]),
    ...record(2, [8, 0, 16, 1, 24, lastIndex]),
    ...record(3, [8, 1, 16, 0, 24, lastIndex]),
    ...new Array<number>(16).fill(0),
  ]);
}

export const list = (at: string): string => `ls -A -1 -R -p -- ${at}/`;
export const tree = (at: string): string =>
  `${at}/:\nmember/\n\n${at}/member:\nsnap/\nwal/\n\n${at}/member/snap:\ndb\n\n${at}/member/wal:\n${SEGMENT}\n`;
export const wal = (at: string): string => `${at}/member/wal/${SEGMENT}`;
export const absent = { code: 2, stderr: "ls: cannot access '/x': No such file or directory" };
export const active = 'systemctl show --property=ActiveState -- etcd';
export const sums = `sh -c ${SNAPSHOT_SUMS} sh ${snapshot}`;
export const make = `mkdir -p -m 0700 -- ${SPOOL}`;
export const clean = `rm -rf -- ${FRESH}`;
export const restore = (tool: string): string =>
  `${tool} snapshot restore ${snapshot} --name=node001 --initial-cluster=${members.join(',')} --initial-cluster-token=kube-default-restored-1 --initial-advertise-peer-urls=https://10.141.0.1:2380 --data-dir=${FRESH}`;
export const place = (walDir = ''): string =>
  `sh -c ${PUT_IN_PLACE} sh ${SPOOL} .quorate-restore 20260401T083000Z ${walDir}`;

const defaultStubs: Record<string, string | Answer> = {
  ...environmentStubs('node001'),
  [active]: 'ActiveState=inactive\n',
  [`stat --format=%i -- ${SPOOL}/member/snap/db`]: '1\n',
  'cat /proc/locks': '1: FLOCK  ADVISORY  WRITE 111 00:54:4711 0 EOF\n',
  ...fileStateStub(snapshot),
  [sums]: `20512 ${SHA} ${SHA}\n`,
  [make]: '',
  [clean]: '',
  [restore('/cm/etcdctl')]: '',
  [list(FRESH)]: tree(FRESH),
  [place()]: '',
  [SETTINGS_COMMAND]: settingsPrinted({}),
};

export function on(answers: Record<string, string | Answer>, files: ScriptedHost['files'] = {}): Partial<ModuleCase> {
  return {
    nowMs: Date.UTC(2026, 3, 1, 8, 30),
    hosts: {
      node001: {
        answers: { ...defaultStubs, [`stat -L --format=%a %U:%G -- ${SPOOL}`]: '700 etcd:etcd\n', ...answers },
        files: { [wal(SPOOL)]: log(MEMBER, CLUSTER, 3), [wal(FRESH)]: log(MEMBER, CLUSTER, 3), ...files },
      },
    },
  };
}

export const toMember = `member ${MEMBER} of the new cluster ${CLUSTER}, from ${snapshot}`;

export const MARKER = `${FRESH}/prepared`;
export const markerText = (bump = 0): string =>
  `member ${MEMBER} of the cluster ${CLUSTER}, from ${SHA}, bumped by ${bump}\n`;
/** The listing of a data directory that holds nothing but prepared data. */
export const preparedTree = `${SPOOL}/:\n.quorate-restore/\n\n${tree(FRESH).replace('/:\n', ':\nprepared\n')}`;
