import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { type EtcdOnHost, SETTINGS_COMMAND, settingsPrinted } from '../../support/settings-printed.ts';

const on = (etcd: EtcdOnHost) => ({ node001: { answers: { [SETTINGS_COMMAND]: settingsPrinted(etcd) } } });

export const cases: readonly ModuleCase[] = [
  {
    name: 'recognizes options in any spelling, and lists the missing ones',
    params: { options: ['--data-dir /data', '--debug', '--quota-backend-bytes=8', '--snapshot-count=5'] },
    hosts: on({
      flags: ['--name=one', '--debug=true', '--quota-backend-bytes=80'],
      variables: ['ETCD_DATA_DIR=/data'],
    }),
    expect: {
      result: {
        ...{ running: true, name: 'one', data_dir: '/data', wal_dir: '' },
        missing: ['--quota-backend-bytes=8', '--snapshot-count=5'],
      },
    },
  },
  {
    name: 'returns the separate log directory of a stopped member',
    params: {},
    hosts: on({ state: 'inactive', flags: ['--data-dir=/data', '--wal-dir=/wal'] }),
    expect: { result: { running: false, wal_dir: '/wal' } },
  },
  {
    name: 'returns empty settings on a host without etcd',
    params: {},
    hosts: on({}),
    expect: { result: { running: false, data_dir: '', wal_dir: '' } },
  },
];
